import type { Lots } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { Orders } from "../execution/orders.ts";
import { stopOf } from "../model/exits.ts";
import { closableUnder } from "../model/market-rules.ts";
import type { OrderPlan, OrderRecord } from "../model/order-record.ts";
import { isTaking } from "../risk/exit-price.ts";
import { sellsOwnCoinsOnly } from "../risk/risk-desk.ts";
import type { RiskEngine } from "../risk/risk-engine.ts";
import { stopPlanOf } from "./order-plan.ts";
import { openLotsOf } from "./yielding-orders.ts";

/** Binance limits a market's stops, often to five. Entries must leave some to the positions. */
const STOPS_MAX = 3;
/** No fee takes a larger share of a purchase. */
const FEE_SHARE_MAX = 0.01;

/**
 * The stop that a resting purchase takes along to the exchange; undefined if it takes none. Its `qtyLots` are an upper
 * bound, because the exchange sizes it by what the purchase has received after the fee.
 */
export function carriedStopOf(entry: OrderPlan, orders: Orders, risk: RiskEngine): OrderPlan | undefined {
  const { desk } = risk;
  const { number, agent, market, side, qtyLots, limitTicks, exits } = entry;
  const rules = desk.rules[market];
  if (rules?.carriesStops !== true || exits === undefined || limitTicks === undefined) return undefined;
  if (desk.hedges.of(agent, market) !== undefined) return undefined;

  const opensLong = side === Side.buy && sellsOwnCoinsOnly(desk, market) && desk.exposure.held(agent, market) >= 0;
  const rests = entry.timeInForce === TimeInForce.GTC && !isTaking(entry, desk);
  const stops = [...orders.stops].filter(({ plan }) => plan.market === market);
  if (!opensLong || !rests || entry.parent !== undefined || stops.length >= STOPS_MAX) return undefined;

  const triggerTicks = stopOf(side, limitTicks, exits);
  if (triggerTicks === undefined || triggerTicks >= limitTicks) return undefined;
  const { tickLotUnits } = desk.listing.markets[market].listed;
  if (closableUnder(rules, afterFee(qtyLots), triggerTicks * tickLotUnits) === 0) return undefined;

  const part = { number, leg: exits.profitTicks === undefined ? 0 : 1 };
  const plan = stopPlanOf({ agent, market, side: Side.sell, qtyLots, stop: { triggerTicks }, part }, risk);
  return { ...plan, carriedBy: number };
}

/** The lots that these stops are sure to hold. For a carried stop, that is less than its plan says. */
export function leastLotsOf(stops: readonly OrderRecord[]): Lots {
  let lots: Lots = 0;
  for (const stop of stops) {
    const mostLots = openLotsOf([stop]);
    lots += stop.plan.carriedBy === undefined ? mostLots : afterFee(mostLots);
  }
  return lots;
}

function afterFee(lots: Lots): Lots {
  return Math.floor(lots * (1 - FEE_SHARE_MAX));
}
