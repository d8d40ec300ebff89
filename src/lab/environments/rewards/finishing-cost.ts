import type { Leftover } from "../../../agents/tasks/task.ts";
import { assert } from "../../../core/assert.ts";
import type { Lots } from "../../../core/units.ts";
import type { FeeSchedule } from "../../../market/fees.ts";
import { ratesOf } from "../../../market/fees.ts";

export interface PricedLots {
  readonly priceTicks: number;
  readonly lots: Lots;
}

/** A market as the order that finishes a task would meet it. */
export interface FinishingTerms {
  /** Other traders' orders on the opposite side, best first. */
  readonly resting: readonly PricedLots[];
  readonly fees: FeeSchedule;
  readonly tickLotUnits: number;
  /** The size of one order, for fees by order. */
  readonly orderLots: Lots;
}

type Rest = Pick<Leftover, "side" | "lots" | "midTicks" | "touchTicks" | "lastFillTicks">;

/** Spread, impact and fees of trading the rest at the market, against its value at the mid. In ticks times lots. */
export function finishingCost(rest: Rest, terms: FinishingTerms): number {
  assert(rest.lots > 0 && terms.orderLots > 0, "there are lots to trade, and an order can hold some");
  const fills = sweep(rest, terms.resting);
  const priceCost = fills.reduce((sum, { priceTicks, lots }) => sum + lots * Math.abs(priceTicks - rest.midTicks), 0);
  return priceCost + feeUnitsOf(fills, Math.ceil(rest.lots / terms.orderLots), terms) / terms.tickLotUnits;
}

function sweep(rest: Rest, resting: readonly PricedLots[]): PricedLots[] {
  const worseOf = rest.side === "buy" ? Math.max : Math.min;
  const fills: PricedLots[] = [];
  let leftLots = rest.lots;
  let priceTicks = rest.touchTicks;
  for (const order of resting) {
    const lots = Math.min(leftLots, order.lots);
    priceTicks = worseOf(priceTicks, order.priceTicks);
    fills.push({ priceTicks, lots });
    leftLots -= lots;
    if (leftLots === 0) return fills;
  }
  // The learner may have emptied the book itself, and the last quote with two sides is then out of date.
  const edgeTicks = worseOf(priceTicks, rest.lastFillTicks ?? priceTicks);
  // Lots beyond the book are taken to lie evenly over the same distance from the mid once more.
  const beyondTicks = Math.max(0, edgeTicks + (edgeTicks - rest.midTicks) / 2);
  return [...fills, { priceTicks: beyondTicks, lots: leftLots }];
}

/** At the dearest tier, and without a rebate, since these lots were never traded. */
function feeUnitsOf(fills: readonly PricedLots[], orders: number, { fees, tickLotUnits }: FinishingTerms): number {
  const rate = Math.max(0, ...ratesOf(fees).map(({ takerMillionths }) => takerMillionths)) / 1e6;
  const tradeUnitsMin = rate > 0 ? (fees.minimumUnits ?? 0) : 0;
  const { lotUnits = 0, orderUnits = 0, orderUnitsMin = 0 } = fees.fixed ?? {};
  let units = orders * orderUnits;
  for (const { priceTicks, lots } of fills)
    units += Math.max(tradeUnitsMin, priceTicks * lots * tickLotUnits * rate) + lots * lotUnits;
  // Each order after the first can split one fill into two trades.
  const trades = fills.length + orders - 1;
  return Math.max(units, orders * orderUnitsMin, trades * tradeUnitsMin);
}
