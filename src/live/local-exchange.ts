import { join } from "node:path";
import { UserError } from "../core/errors.ts";
import { isLocal, LOCAL_KEYS, LOCAL_PRICES } from "../connectors/local.ts";
import { parseScenario } from "../world/scenario/parse.ts";
import { practiceMarket } from "../world/scenario/practice-market.ts";
import type { Scenario } from "../world/scenario/schema.ts";
import type { DeskFolder } from "./desk/desk-folder.ts";

export interface LocalExchange extends Disposable {
  /** With the exchange's address at its local venues. */
  readonly scenario: Scenario;
}

/**
 * Starts the exchange of a desk's `local` venues, unless another process has. Its session is kept in the desk's folder,
 * so that account and stops outlast a restart.
 */
export async function openLocalExchange(scenario: Scenario, folder: DeskFolder): Promise<LocalExchange> {
  const wanted = scenario.venues.filter((venue) => isLocal(venue) && venue.address === undefined);
  if (wanted.length === 0) return { scenario, [Symbol.dispose]: () => undefined };
  folder.create();
  const { url: address, stop } = await joinOrStart(folder.file(".exchange"));
  const venues = scenario.venues.map((venue) => (wanted.includes(venue) ? { ...venue, address } : venue));
  return { scenario: { ...scenario, venues }, [Symbol.dispose]: () => stop?.() };
}

async function joinOrStart(runs: string): Promise<{ readonly url: string; readonly stop?: () => void }> {
  const { listenForCommands, sendCommand } = await import("../exchange/control.ts");
  const file = join(runs, "exchange.json");
  const running = await sendCommand(file, { accounts: [], inject: [] });
  if (running !== undefined) return running;
  const { ExchangeServer } = await import("../exchange/exchange-server.ts");
  const ready = Promise.withResolvers<Awaited<ReturnType<typeof ExchangeServer.start>>>();
  const release = await listenForCommands(file, ready.promise);
  try {
    const server = await ExchangeServer.start({ scenario: localScenario(), file, runs, port: 0 });
    server.keys.accept("default", LOCAL_KEYS);
    ready.resolve(server);
    const stop = (): void => {
      server.stop();
      release();
    };
    return { url: server.url, stop };
  } catch (error) {
    release();
    if (!(error instanceof UserError)) throw error;
    throw new UserError(
      `the local exchange cannot go on, so delete the desk's folder to begin anew: ${error.describe()}`,
    );
  }
}

export function localScenario(): Scenario {
  const terms = { balances: { USDT: 1_000_000 }, madeUpPast: true };
  const fields = {
    version: 1,
    name: "local",
    start: "00:00",
    duration: "2160h",
    sampling: "10m",
    network: { kind: "constant", delay: "1ms" },
    exchange: {
      warmUp: "1m",
      spot: { venue: "SPOT", ...terms },
      usdm: { venue: "USDM", makerBps: 2, takerBps: 5, ...terms },
    },
    ...practiceMarket({ venues: ["SPOT", "USDM"], symbols: [...LOCAL_PRICES.keys()], stepMs: 500 }),
  };
  return parseScenario(JSON.stringify(fields), "the local exchange");
}
