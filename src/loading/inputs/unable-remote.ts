import type { AgentFactory } from "../../agents/port.ts";
import { remoteOf } from "../../agents/strategy/remote/remote-protocol.ts";
import { UserError } from "../../core/errors.ts";
import { instrumentsOf, marketsOf } from "../../world/markets.ts";
import { venueNameOf } from "../../world/scenario/groups.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { whyUnable } from "../../world/unable-strategy.ts";
import { declaringAtOnce, makeOnTrial } from "./bar-desks.ts";

/**
 * A strategy in Python declares itself only once its run has begun, so it is checked here. An agent that only talks needs
 * neither bars nor orders. @throws {UserError} if one could never place an order, or get a bar
 */
export function refuseUnableRemote(scenario: Scenario, factories: ReadonlyMap<string, AgentFactory>): void {
  for (const spec of scenario.agents) {
    const create = factories.get(spec.file);
    const remote = remoteOf(create);
    if (create === undefined || remote === undefined) continue;
    const venues = spec.venues ?? [venueNameOf(scenario, spec)];
    const markets = marketsOf(scenario, instrumentsOf(scenario), () => 0).filter(({ venue }) => venues.includes(venue));
    const problem = whyUnable(spec.file, markets, { scenario, isWholeMarket: true });
    if (problem === undefined) continue;
    try {
      makeOnTrial(scenario, spec, declaringAtOnce(create));
    } finally {
      remote.close();
    }
    if (!remote.onlyTalks()) throw new UserError(problem);
  }
}
