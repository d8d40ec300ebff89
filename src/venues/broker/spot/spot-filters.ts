import { ONE, times } from "../amount.ts";
import { refuse } from "../api-error.ts";
import { peggedTicks } from "./peg.ts";
import type { SpotOrder } from "./spot-account.ts";

/** The filters that are the same for every symbol. */
export const SpotLimit = {
  notional: 900_000_000_000_000n,
  icebergParts: 100,
  trailBpsMin: 10,
  trailBpsMax: 2_000,
  algoOrders: 5,
  lists: 20,
  amendments: 10,
} as const;

/** Gives a pegged order the price that the book has now, and applies the filters to it. */
export function applyPeg(order: SpotOrder, now: number): void {
  if (order.peg === undefined) return;
  order.ticks =
    peggedTicks(order, order.peg) || refuse(-2010, "Order book liquidity is too low for this pegged order.");
  checkValue(order, now);
}

export function checkValue(order: SpotOrder, now: number): void {
  const { market } = order;
  const average = market.averagePrice(now);
  const price = market.price(order.ticks) || average;
  if (average > 0n && (price * ONE > average * market.band.up || price * ONE < average * market.band.down))
    failFilter("PERCENT_PRICE_BY_SIDE");
  const notional = order.quoteOrderQty || times(price, market.qty(order.lots));
  if (notional < market.minNotional || (order.ticks > 0 && notional > SpotLimit.notional)) failFilter("NOTIONAL");
}

export function failFilter(filter: string): never {
  refuse(-1013, `Filter failure: ${filter}`);
}
