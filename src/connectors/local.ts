import { UserError } from "../core/errors.ts";
import { didYouMean } from "../core/suggestion.ts";

/** Our own exchange, as a scenario names it. It speaks Binance's protocols. */
export const LOCAL_EXCHANGES: readonly string[] = ["local", "local-usdm"];

/** No secret: the exchange listens on loopback alone, and holds play money. */
export const LOCAL_KEYS = { key: "rehearsalKey", secret: "rehearsalSecret" } as const;

/** Coinbase's protocols ask for a passphrase too. At our own exchange it is the end of the key's secret. */
export function passphraseOf(secret: string): string {
  return secret.slice(-12);
}

/** Its coins, and their opening prices in USDT. */
export const LOCAL_PRICES: ReadonlyMap<string, number> = new Map(
  Object.entries({ BTCUSDT: 60_000, ETHUSDT: 3_000, BNBUSDT: 600, SOLUSDT: 150, XRPUSDT: 2, ADAUSDT: 0.5 }),
);

export function isLocal({ exchange = "" }: { readonly exchange?: string | undefined }): boolean {
  return LOCAL_EXCHANGES.includes(exchange);
}

/** A venue's `keys` in a rehearsal. No scenario can say it, since a prefix is written in capitals. */
export const STAND_IN_KEYS = "stand-in";

export function hasPlayMoney(venue: {
  readonly exchange?: string | undefined;
  readonly keys?: string | undefined;
}): boolean {
  return isLocal(venue) || venue.keys === STAND_IN_KEYS;
}

/** @throws {UserError} if the local exchange does not list the symbol */
export function localPriceOf(symbol: string): number {
  const [price, listed] = [LOCAL_PRICES.get(symbol), [...LOCAL_PRICES.keys()]];
  if (price !== undefined) return price;
  throw new UserError(`${symbol}: the local exchange lists ${listed.join(", ")}${didYouMean(symbol, listed)}`);
}

/** The header by which its answers say that its prices are made up. */
export const MADE_UP_HEADER = "x-made-up-prices";

/** The event of the frame by which a raw recording says that it was made at our own exchange. */
export const MADE_UP_EVENT = "madeUp";
