import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import type { Workplace } from "../e2e/command-line.ts";
import { importRawData } from "../../src/data/recordings/raw-data.ts";

export const RAW_BOOKS = "market/binance-raw-l2";

/** The start of the recordings of BTCUSDT, as temporary datasets. */
export async function firstMinute(folder: string, place: Workplace): Promise<[spot: string, usdm: string]> {
  const cut = (market: string): Promise<string> => {
    const text = gunzipSync(readFileSync(join(folder, `${market}_btcusdt_20240808.raw.gz`))).toString();
    const raw = place.file(place.write(`${market}.raw`, text.slice(0, text.indexOf("\n1723161315") + 1)));
    return importRawData([raw], place.file("runs"));
  };
  return [await cut("spot"), await cut("usdm")];
}
