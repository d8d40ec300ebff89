import { CHECKPOINTED_EXECUTION_POLICY, DEFAULT_EXECUTION_POLICY } from "../desk/execution/execution-policy.ts";
import { OrderPath } from "../desk/order-path/order-path.ts";
import type { Portfolio } from "../desk/portfolio/portfolio.ts";
import type { RiskDesk } from "../desk/risk/risk-desk.ts";
import { RiskEngine } from "../desk/risk/risk-engine.ts";
import type { ActorContext } from "../kernel/actor.ts";
import type { DeskDependencies } from "./desk-dependencies.ts";
import type { DeskOptions } from "./desk-options.ts";
import type { VenueAdapter } from "./venue-adapter.ts";

export interface DeskPathDependencies extends DeskDependencies {
  readonly risk: RiskDesk;
  readonly portfolio: Portfolio;
}

/** Sessions with all venues on a desk's account. */
export function openVenues(
  { name, listing, markets, openVenue }: DeskOptions,
  context: () => ActorContext,
): readonly VenueAdapter[] {
  return listing.venues.map((_, venue) => openVenue({ desk: name, venue, listing, markets, context }));
}

/** Joins risk, execution and portfolio to the desk's venues. */
export function openPath(dependencies: DeskPathDependencies): OrderPath {
  const { options, venues, context, timers, observers, write, risk, portfolio } = dependencies;
  const { name, rateLimits, reconciliationPolicy } = options;
  const path: OrderPath = new OrderPath({
    name,
    risk: new RiskEngine(risk),
    portfolio,
    ports: venues.map(({ port }) => port),
    rateLimits,
    executionPolicy: options.journal.keep === undefined ? DEFAULT_EXECUTION_POLICY : CHECKPOINTED_EXECUTION_POLICY,
    reconciliationPolicy,
    isExclusive: options.exclusiveAccount,
    fundingSchedules: options.fundingSchedules,
    host: {
      get nowNs() {
        return context().nowNs;
      },
      write,
      writeAhead: () => options.journal.writeAhead?.(),
      setTimer: (delayNs, tag) => timers.after(delayNs, () => path.onTimer(tag)),
      cancelTimer: (timer) => timers.cancel(timer),
    },
    observers,
  });
  return path;
}
