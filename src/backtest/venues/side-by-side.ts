import { pairKey } from "../../core/symbol-spelling.ts";
import type { BarFacts, BarOptions } from "../../data/bar-types.ts";
import { openSeries } from "../../data/bars.ts";
import { dataFilesAt } from "../../data/folders/folder-choice.ts";
import { SEAM_ROWS_PER_FILE } from "../../data/series/settle-series.ts";
import { downloadOf } from "../../data/folders/venue-files.ts";

export type FileAtVenue = Readonly<Record<"venue" | "path", string>>;

/** For each symbol that these files and folders have from several venues, its downloads of prices. */
export function twinDownloads(paths: readonly string[]): FileAtVenue[][] {
  const files = paths.flatMap((path) => dataFilesAt(path));
  const prices = files.flatMap((path) => {
    const download = downloadOf(path);
    return download?.isFunding === false ? { ...download, path } : [];
  });
  const bySymbol = Map.groupBy(prices, ({ symbol }) => pairKey(symbol));
  return [...bySymbol.values()].filter((alike) => alike.some(({ venue }) => venue !== alike[0].venue));
}

/** Whether two venues' downloads of a symbol cover the same time. Periods that follow each other are one series. @throws {UserError} */
export async function hasVenuesSideBySide(paths: readonly string[], options: BarOptions): Promise<boolean> {
  for (const twins of twinDownloads(paths)) {
    const seamRows = SEAM_ROWS_PER_FILE * twins.length;
    const read: { venue: string; bars: BarFacts }[] = [];
    for (const { venue, path } of twins) {
      const bars = await openSeries([path], options);
      if (read.some((other) => other.venue !== venue && overlap(other.bars, bars, seamRows))) return true;
      read.push({ venue, bars });
    }
  }
  return false;
}

function overlap(one: BarFacts, other: BarFacts, seamRows: number): boolean {
  const sharedMs = Math.min(one.lastMs, other.lastMs) - Math.max(one.firstMs, other.firstMs);
  const shorterMs = Math.min(one.lastMs - one.firstMs, other.lastMs - other.firstMs);
  return sharedMs >= Math.min(shorterMs, seamRows * Math.max(one.intervalMs, other.intervalMs));
}
