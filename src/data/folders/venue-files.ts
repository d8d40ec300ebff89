// The venue of a file of market data, as the user states it or as `data download` has named the file.
import { existsSync } from "node:fs";
import { basename, join, parse } from "node:path";
import { USUAL_EXCHANGES } from "../../connectors/connector.ts";

const AT_VENUE = /^([a-z][\w-]*)=(.+)$/is;
const DOWNLOAD_NAME = /^([^a-z]+)-([a-z][a-z\d-]*)-(\d+[a-z]+|trades|aggTrades|fundingRate)\.parquet$/;
const OTHER_NAMES = new Map([
  ["spot", "binance"],
  ["usdm", "binance-usdm"],
  ["binance-spot", "binance"],
]);

export interface Download {
  readonly symbol: string;
  readonly venue: string;
  readonly isFunding: boolean;
}

/** Parts `binance=spot.csv`. A path that exists, such as `year=2024`, names no venue. */
export function splitVenuePath(text: string): { readonly venue: string | undefined; readonly path: string } {
  const parts = AT_VENUE.exec(text);
  if (parts === null || existsSync(text)) return { venue: undefined, path: text };
  return { venue: parts[1].toLowerCase(), path: parts[2] };
}

export function isKnownExchange(venue: string): boolean {
  return USUAL_EXCHANGES.includes(venue) || venue.endsWith("-perp");
}

/** BTCUSDT of BTCUSDT-spot-1h.parquet, whichever exchange the name has. */
export function symbolOfDownload(path: string): string | undefined {
  return DOWNLOAD_NAME.exec(basename(path))?.[1];
}

/** Reads a name such as BTCUSDT-usdm-1h.parquet. Only known exchanges count, or BTCUSDT-train-1h would name one. */
export function downloadOf(path: string): Download | undefined {
  const parts = DOWNLOAD_NAME.exec(basename(path));
  if (parts === null) return undefined;
  const [, symbol, written, content] = parts;
  const venue = OTHER_NAMES.get(written) ?? written;
  if (!isKnownExchange(venue)) return undefined;
  return { symbol, venue, isFunding: content === "fundingRate" };
}

/** Where a download puts the funding rates that belong to a file of prices. */
export function ratesPathOf(path: string): string {
  const { dir, name, ext } = parse(path);
  const stem = downloadOf(path) === undefined ? name : name.replace(/-[^-]+$/, "");
  return join(dir, `${stem}-fundingRate${ext}`);
}
