import type { Market } from "./market.ts";

type Named = Pick<Market, "symbol" | "venue">;

/** A market's symbol. Where another venue has the same one, it is written with the venue, as in `BTCUSDT@binance`. */
export function marketName({ symbol, venue }: Named, among: readonly Named[]): string {
  const isAmbiguous = among.some((other) => other.symbol === symbol && other.venue !== venue);
  return isAmbiguous ? fullName({ symbol, venue }) : symbol;
}

export function fullName({ symbol, venue }: Named): string {
  return `${symbol}@${venue.toLowerCase()}`;
}

/** The venue is in lower case, and undefined for a bare symbol. */
export function splitMarketName(name: string): { readonly symbol: string; readonly venue: string | undefined } {
  const at = name.lastIndexOf("@");
  if (at <= 0) return { symbol: name, venue: undefined };
  return { symbol: name.slice(0, at), venue: name.slice(at + 1).toLowerCase() };
}
