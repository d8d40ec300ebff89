import type { TrackFill } from "./track-record.ts";

/**
 * Splits the distance between a fill and the last mid. A taker pays half the spread, and the rest is slippage. For a
 * maker all of it is spread, usually earned. Without a two-sided quote both are 0.
 */
export function executionCosts(
  { side, price, qty }: Pick<TrackFill, "side" | "price" | "qty">,
  { bid, ask, isMaker }: { readonly bid: number; readonly ask: number; readonly isMaker: boolean },
): { spread: number; slippage: number } {
  if (bid === 0 || ask === 0) return { spread: 0, slippage: 0 };
  const total = (side === "buy" ? qty : -qty) * (price - (bid + ask) / 2);
  const spread = isMaker ? total : (qty * (ask - bid)) / 2;
  return { spread, slippage: total - spread };
}
