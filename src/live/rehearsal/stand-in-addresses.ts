import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { isLocal, STAND_IN_KEYS } from "../../connectors/local.ts";
import type { Scenario } from "../../world/scenario/schema.ts";

const standInPorts = z.record(z.string(), z.object({ port: z.int(), fixPort: z.int() }));
export type StandInPorts = z.output<typeof standInPorts>;

/**
 * Points every venue at its stand-in. Nothing is left of the real addresses, providers, keys and FIX settings.
 * @param json `StandInPorts` by venue
 */
export function atStandIns(scenario: Scenario, json: string): Scenario {
  const ports = new Map(Object.entries(standInPorts.parse(JSON.parse(json))));
  const venues = scenario.venues.map(({ fix: _fix, testnet: _testnet, providers: _providers, ...venue }) => {
    if (isLocal(venue)) return { ...venue, address: undefined };
    const found = ports.get(venue.name);
    if (found === undefined || venue.wallet !== undefined) throw new UserError(`${venue.name} has no stand-in`);
    const gateway = { host: "127.0.0.1", port: found.fixPort, tls: false };
    return {
      ...venue,
      address: `http://127.0.0.1:${found.port}`,
      keys: STAND_IN_KEYS,
      ...(venue.exchange === "coinbase-exchange" && { fix: gateway, uncheckedKey: true }),
      ...(venue.exchange === "fix" && { fix: { ...gateway, senderCompId: "DESK", targetCompId: "BROKER" } }),
    };
  });
  return { ...scenario, venues };
}
