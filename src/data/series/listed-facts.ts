// What the files of a series say about its exchange: by what a download has stored, or else by their names.
import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import { namesPerpetual } from "../../core/symbol-spelling.ts";
import { type ListedTerms, listedTermsSchema } from "../../model/listed-terms.ts";
import { kindOfName } from "../../model/venue-kind.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { downloadOf, isKnownExchange } from "../folders/venue-files.ts";
import type { Reading } from "../formats/readings.ts";

/** As in BTCUSDT_perp_1h.csv, or in Freqtrade's BTC_USDT_USDT-1h-futures.feather. */
const PERPETUAL_NAME = /[-_](?:perp(?:etual)?|usdm)(?:[-_.]|$)|USD[TC]-\w+-futures\./i;
const SPOT_NAME = /[-_]spot(?:[-_.]|$)/i;
const FREQTRADE_NAME = /^[A-Z\d]+(?:_[A-Z\d]+)+-\d+[smhdwM](?:-futures)?\./;

/** Where the terms of a file are kept if its format has no footer. */
export function termsPathOf(path: string): string {
  return `${path}.terms`;
}

/** Undefined where nothing tells. Of several files, the last one counts. @throws {UserError} if stored terms are damaged */
export function listedTermsOf({ places, stored, listed, symbol }: Reading): ListedTerms | undefined {
  const place = places.at(-1) ?? "";
  const isPerpetual = namesPerpetual(symbol) || PERPETUAL_NAME.test(basename(place));
  const terms: ListedTerms = {
    ...((isPerpetual || SPOT_NAME.test(basename(place))) && { isPerpetual }),
    ...listedAt(downloadOf(place)?.venue ?? freqtradeExchangeOf(place, isPerpetual)),
    ...(listed ?? stored.findLast((facts) => facts.listed !== undefined)?.listed ?? termsBeside(place)),
  };
  return Object.keys(terms).length === 0 ? undefined : terms;
}

/** What the name of an exchange says. Any other name says nothing. */
export function listedAt(exchange: string | undefined): ListedTerms | undefined {
  if (exchange === undefined || !isKnownExchange(exchange)) return undefined;
  return { exchange, isPerpetual: kindOfName(exchange) === "contract" };
}

/** What a file holds, if Freqtrade has named it. */
export function tradingModeOfFile(path: string): "spot" | "futures" | undefined {
  if (!FREQTRADE_NAME.test(basename(path))) return undefined;
  return basename(path).includes("-futures.") ? "futures" : "spot";
}

/** Freqtrade keeps a folder for each exchange, with its perpetuals in `futures`. */
function freqtradeExchangeOf(path: string, isPerpetual: boolean): string | undefined {
  if (tradingModeOfFile(path) === undefined) return undefined;
  const folder = basename(dirname(resolve(path)).replace(/[/\\]futures$/, ""));
  if (!isKnownExchange(folder)) return undefined;
  return isPerpetual ? `${folder}-${folder === "binance" ? "usdm" : "perp"}` : folder;
}

function termsBeside(place: string): ListedTerms | undefined {
  const path = termsPathOf(place);
  if (!existsSync(path)) return undefined;
  try {
    return listedTermsSchema.parse(JSON.parse(boundedFile(path, BytesMax.note).toString()));
  } catch {
    throw new UserError(`${path}: expected the terms that data download has written: delete it, and download again`);
  }
}
