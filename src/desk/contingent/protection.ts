import { formatOnGrid } from "../../core/decimal.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { nearestOf } from "../model/exit-prices.ts";
import type { ExitPrices } from "../model/exit-prices.ts";
import type { Holder } from "../order-path/closing-orders.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { openLotsOf } from "../order-path/yielding-orders.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { ContingentOrders } from "./contingent-orders.ts";
import { exitsOf, pricesOf } from "./position-exits.ts";
import { HEDGED, QUOTED } from "./resting-stops.ts";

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
  /** The lots whose stop waits at the desk because agents are on both sides of the contract, for a hedge or for quotes. That is no fault. */
  readonly waitingLots: Lots;
  /** Why `stopLots` and `restingLots` differ. */
  readonly problem: string | undefined;
  /** Whether the waiting lots are all of that difference. */
  readonly onlyWaits: boolean;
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
      const isHedged = risk.desk.hedges.of(agent, market) !== undefined;
      const unrestedLots = stopLots - restingLots;
      const isQuoted = !isHedged && contingent.stops.waitsForQuotes({ agent, market });
      const waitingLots =
        isHedged || isQuoted ? unrestedLots : Math.min(unrestedLots, contingent.stops.lotsBeyondNet({ agent, market }));
      const missingLots = unrestedLots - waitingLots;
      const isCovered = missingLots < (restingLots === 0 ? 1 : (rules[market]?.stepLots ?? 1));
      const onlyWaits = isCovered && waitingLots > 0;
      const fault = isCovered ? undefined : contingent.stops.whyNotResting({ agent, market });
      let problem = fault;
      if (onlyWaits) problem = isQuoted ? QUOTED : whyWaiting(risk.desk, { agent, market });
      const resting = stops
        .map((stop) => ({ triggerTicks: stop.plan.stop?.triggerTicks ?? 0, lots: openLotsOf([stop]) }))
        .toSorted((a, b) => Math.sign(lots) * (b.triggerTicks - a.triggerTicks));
      found.push({ agent, market, lots, exits, stopLots, restingLots, resting, waitingLots, problem, onlyWaits });
    }
  }
  return found;
}

function whyWaiting({ roster, exposure, scopes, listing, hedges }: RiskDesk, { agent, market }: Holder): string {
  if (hedges.of(agent, market) !== undefined) return HEDGED;
  const heldLots = exposure.held(agent, market);
  const netLots = exposure.held(scopes.portfolio.row, market);
  const opposite = roster.names
    .filter((_, other) => exposure.held(other, market) * heldLots < 0)
    .map(({ shown }) => shown);
  const who = `${opposite.join(" and ")} ${opposite.length === 1 ? "is" : "are"} on the other side`;
  const net = formatOnGrid(netLots, listing.markets[market].listed.instrument.lot);
  if (netLots === 0) return `${who}, and the account is flat`;
  if (netLots * heldLots < 0) return `${who}, and this stop would enlarge the account's position of ${net}`;
  return `${who}, and stops rest only for the account's position of ${net}, the nearest first`;
}
