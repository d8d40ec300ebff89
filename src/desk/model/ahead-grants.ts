// An exchange tells an order's number and market, but not its agent. So agents that share a market take its numbers in turns.
import type { AheadGrant } from "./entries/ahead-entry.ts";

/** How many orders may be at the exchanges and not yet on the disk. */
export const ORDERS_AHEAD = 16;

/** After a power cut, each number of the window is asked for in each market. This many requests fit into Binance's limits. */
const LOOKUPS_MAX = 512;

/** By market. */
export function grantsByMarket(grants: readonly AheadGrant[]): ReadonlyMap<number, readonly AheadGrant[]> {
  return Map.groupBy(grants, ({ market }) => market);
}

/** How many order numbers beyond the last one on the disk may be in use. */
export function windowOf(grants: readonly AheadGrant[]): number {
  const agentsMax = Math.max(0, ...Array.from(grantsByMarket(grants).values(), ({ length }) => length));
  return ORDERS_AHEAD * agentsMax;
}

/** Whether a successor could look up all orders of these grants. */
export function areFewEnough(grants: readonly AheadGrant[]): boolean {
  return grantsByMarket(grants).size * windowOf(grants) <= LOOKUPS_MAX;
}

/** Whose an order number is, among the grants of one market. */
export function grantOfNumber(ofMarket: readonly AheadGrant[], number: number): AheadGrant {
  return ofMarket[number % ofMarket.length];
}
