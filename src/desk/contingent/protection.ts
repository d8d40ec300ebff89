import type { Lots, Ticks } from "../../core/units.ts";
import { nearestOf } from "../model/exit-prices.ts";
import type { ExitPrices } from "../model/exit-prices.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { openLotsOf } from "../order-path/yielding-orders.ts";
import type { ContingentOrders } from "./contingent-orders.ts";
import { exitsOf, pricesOf } from "./position-exits.ts";

/** How an agent's position is protected. */
export interface Protection {
  readonly agent: number;
  readonly market: number;
  /** Negative when short. */
  readonly lots: Lots;
  readonly exits: readonly ExitPrices[];
  /** The lots that have a stop, and those whose stop is known to rest at the venue. */
  readonly stopLots: Lots;
  readonly restingLots: Lots;
  /** The stops that rest, nearest first. */
  readonly resting: readonly { readonly triggerTicks: Ticks; readonly lots: Lots }[];
  /** Why the two amounts differ. */
  readonly problem: string | undefined;
}

/** Of every open position. */
export function protectionOf(contingent: ContingentOrders, { risk, execution }: OrderPath): readonly Protection[] {
  const { roster, listing, exposure, rules } = risk.desk;
  const found: Protection[] = [];
  for (const agent of roster.agents.keys()) {
    for (const market of listing.markets.keys()) {
      const lots = exposure.held(agent, market);
      if (lots === 0) continue;
      const exits = exitsOf(contingent, { agent, market, lots }).map(pricesOf);
      const { stopLots } = nearestOf(exits, lots);
      const stops = execution.orders
        .stopsOf(agent, market)
        .filter(({ isAcknowledged, isUnwanted }) => isAcknowledged && !isUnwanted);
      const restingLots = Math.min(stopLots, openLotsOf(stops));
      const isCovered = stopLots - restingLots < (restingLots === 0 ? 1 : (rules[market]?.stepLots ?? 1));
      const problem = isCovered ? undefined : contingent.stops.whyNotResting({ agent, market });
      const resting = stops
        .map((stop) => ({ triggerTicks: stop.plan.stop?.triggerTicks ?? 0, lots: openLotsOf([stop]) }))
        .toSorted((a, b) => Math.sign(lots) * (b.triggerTicks - a.triggerTicks));
      found.push({ agent, market, lots, exits, stopLots, restingLots, resting, problem });
    }
  }
  return found;
}
