import { NS_PER_DAY, NS_PER_MINUTE, NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import type { RateLimit } from "./send-budget.ts";

/** The `ordersPerSecondMax` of `paper` and `live`, unless the user gives one. */
export const DEFAULT_ORDER_LIMIT: RateLimit = orderLimit(50, NS_PER_SECOND);

const PUBLISHED = new Map<string, readonly RateLimit[]>([
  // The `rateLimits` of GET /api/v3/exchangeInfo.
  ["binance", [orderLimit(100, 10 * NS_PER_SECOND), orderLimit(200_000, NS_PER_DAY)]],
  // The `rateLimits` of GET /fapi/v1/exchangeInfo.
  ["binance-usdm", [orderLimit(300, 10 * NS_PER_SECOND), orderLimit(1_200, NS_PER_MINUTE)]],
  // OKX's API guide v5, "POST / Place order". OKX counts each instrument apart, so for several this is too strict.
  ["okx", [orderLimit(60, 2 * NS_PER_SECOND)]],
  ["okx-perp", [orderLimit(60, 2 * NS_PER_SECOND)]],
]);

/** How many new orders an ordinary account may send. @param venue as `--exchange` names it; an unknown one gets the default */
export function publishedOrderLimits(venue: string): readonly RateLimit[] {
  return PUBLISHED.get(venue) ?? [DEFAULT_ORDER_LIMIT];
}

export function orderLimit(orders: number, windowNs: Nanos): RateLimit {
  return { messages: orders, windowNs, counts: "orders" };
}
