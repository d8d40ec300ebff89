// What the venue and the symbol in a dataset's header say about its market.
import type { DatasetHeader } from "../../store/columnar/dataset-header.ts";
import { isKnownExchange } from "../folders/venue-files.ts";
import { kindOfName } from "../../model/venue-kind.ts";

type Recorded = Pick<DatasetHeader["instrument"], "venue" | "symbol">;

/** The names that Tardis and the import of Binance's frames give, where `--exchange` has another. */
const EXCHANGES = new Map([
  ["binance-spot", "binance"],
  ["binance-futures", "binance-usdm"],
  ["binance-delivery", "binance-coinm"],
  ["bybit-spot", "bybit"],
  ["bybit", "bybit-perp"],
  ["okex", "okx"],
  ["okex-swap", "okx-perp"],
  ["okex-futures", "okx-futures"],
  ["bitmex", "bitmex-perp"],
  ["deribit", "deribit-perp"],
  ["cryptofacilities", "kraken-futures"],
]);

/** By exchange: the symbols of contracts that are worth so many dollars, and settled in the coin. */
const INVERSE = new Map([
  ["binance-coinm", /./],
  ["bybit-perp", /USD(?:[FGHJKMNQUVXZ]\d\d)?$/],
  ["okx-perp", /-USD-/],
  ["okx-futures", /-USD-/],
  ["bitmex-perp", /^XBT(?:USD|EUR|[FGHJKMNQUVXZ]\d\d)$/],
  ["deribit-perp", /^[A-Z]+-(?:PERPETUAL|\d+[A-Z]{3}\d\d)$/],
  ["kraken-futures", /^[PF]I_/],
  ["huobi-dm", /./],
  ["huobi-dm-swap", /./],
]);

/** As `--exchange` and options by venue name it. */
export function exchangeOf({ venue }: Recorded): string {
  return EXCHANGES.get(venue) ?? venue.toLowerCase().replaceAll(/\W/g, "-");
}

export function isInverse(recorded: Recorded): boolean {
  return INVERSE.get(exchangeOf(recorded))?.test(recorded.symbol.toUpperCase()) === true;
}

/** A recording may name any venue, so an unknown one does not count. */
export function isKnownSpotExchange(exchange: string): boolean {
  return isKnownExchange(exchange) && kindOfName(exchange) === "spot";
}
