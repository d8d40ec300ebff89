// Sorts the files of `tradeswarm record` by market, so that a backtest can take whole folders of them.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { parseBinanceLine } from "../../connectors/binance/frame.ts";
import { UserError } from "../../core/errors.ts";
import { fileSource, inspectInput } from "../../store/import/input-file.ts";
import { pushLines, readHead } from "../../store/import/line-reader.ts";
import { overlapError } from "./recording-files.ts";
import { dataFilesAt } from "../folders/folder-choice.ts";
import { exchangeOf } from "./recorded-venues.ts";
import { splitVenuePath } from "../folders/venue-files.ts";

const RAW_FILE = /\.raw(?:\.gz)?$/;

interface RawFile {
  readonly path: string;
  /** Undefined where its first lines do not tell, as in a file of snapshots. */
  readonly market: { readonly exchange: string; readonly symbol: string } | undefined;
}

interface DepthPeriod {
  readonly path: string;
  readonly firstSeconds: number;
  readonly lastSeconds: number;
}

/**
 * Replaces the raw recordings among the values of `--data` by one dataset for each market.
 * @param runsFolder gives the folder in which they are kept
 * @throws {UserError}
 */
export async function withRawImported(data: readonly string[], runsFolder: () => string): Promise<string[]> {
  const sources: (string | { readonly prefix: string; readonly key: string; readonly paths: string[] })[] = [];
  const unsorted: string[] = [];
  for (const text of data) {
    const { venue, path: given } = splitVenuePath(text);
    const files = await rawFilesAt(given, venue);
    const prefix = venue === undefined ? "" : `${venue}=`;
    if (files.length === 0) sources.push(text);
    for (const { path, market } of files) {
      const key = `${prefix}${market?.exchange} ${market?.symbol}`;
      const known = sources.filter((each) => typeof each !== "string").find((each) => each.key === key);
      if (market === undefined) unsorted.push(path);
      else if (known === undefined) sources.push({ prefix, key, paths: [path] });
      else known.paths.push(path);
    }
  }
  const markets = sources.filter((each) => typeof each !== "string");
  if (markets.length === 1) markets[0].paths.push(...unsorted);
  else if (unsorted.length > 0 && markets.length === 0) sources.push({ prefix: "", key: "", paths: unsorted });
  else if (unsorted.length > 0)
    throw new UserError(`--data: nothing in the first lines of ${unsorted[0]} tells its market: leave it out`);

  if (markets.length + unsorted.length === 0) return [...data];
  // Loaded late, because the importers take a while to load.
  const { importRawData } = await import("./raw-data.ts");
  const imported: string[] = [];
  for (const each of sources)
    imported.push(
      typeof each === "string" ? each : each.prefix + (await importRawData(each.paths, runsFolder(), checkInTurn)),
    );
  return imported;
}

/** Spot before futures. Of a folder with the recordings of several venues, a named venue takes its own. */
async function rawFilesAt(given: string, venue: string | undefined): Promise<RawFile[]> {
  const files: RawFile[] = [];
  for (const path of rawPathsAt(given)) files.push({ path, market: await marketOf(path) });
  const byExchange = Map.groupBy(files, ({ market }) => market?.exchange ?? "");
  if (venue === undefined || byExchange.size < 2)
    return [...byExchange.keys()].sort().flatMap((name) => byExchange.get(name) ?? []);
  const own = byExchange.get(venue);
  if (own === undefined) throw new UserError(`--data: ${given} has recordings of several venues, and none of ${venue}`);
  return own;
}

/** A folder that has other data too is read for that. */
function rawPathsAt(given: string): string[] {
  const stats = statSync(given, { throwIfNoEntry: false });
  if (stats === undefined && RAW_FILE.test(given)) throw new UserError(`there is no file ${given}`);
  if (stats?.isDirectory() !== true) return RAW_FILE.test(given) ? [given] : [];
  if (!dataFilesAt(given).every((path) => RAW_FILE.test(path))) return [];
  const names = readdirSync(given).filter((name) => RAW_FILE.test(name) && !name.startsWith("."));
  return names.sort().map((name) => join(given, name));
}

async function marketOf(path: string): Promise<RawFile["market"]> {
  for (const line of await readHead(fileSource(inspectInput(path)))) {
    const frame = parseBinanceLine(line);
    if ("code" in frame || frame.type === "other" || frame.type === "snapshot") continue;
    const { symbol } = frame;
    return { exchange: exchangeOf({ venue: `binance-${frame.market}`, symbol }), symbol };
  }
  return undefined;
}

/** Trades and quotes may have files of their own, so only the book's frames count. @throws {UserError} */
async function checkInTurn(paths: readonly string[]): Promise<void> {
  if (paths.length < 2) return;
  const periods: DepthPeriod[] = [];
  for (const path of paths) periods.push(await depthPeriodOf(path));
  const sorted = periods.filter(({ firstSeconds }) => firstSeconds > 0).sort((a, b) => a.firstSeconds - b.firstSeconds);
  for (const [at, later] of sorted.slice(1).entries()) {
    const earlier = sorted[at];
    if (later.firstSeconds >= earlier.lastSeconds) continue;
    const toSeconds = Math.min(earlier.lastSeconds, later.lastSeconds);
    throw overlapError([earlier.path, later.path], 1_000 * later.firstSeconds, 1_000 * toSeconds);
  }
}

async function depthPeriodOf(path: string): Promise<DepthPeriod> {
  let first = "";
  let last = "";
  const onLine = (text: string): void => {
    if (!text.includes('"depthUpdate"') || !text.endsWith("}")) return;
    first ||= text;
    last = text;
  };
  await pushLines(fileSource(inspectInput(path)), { onLine, onOverlongLine: () => undefined }, {});
  return { path, firstSeconds: secondsOf(first), lastSeconds: secondsOf(last) };
}

/** 0 for a line that is no frame. */
function secondsOf(line: string): number {
  const frame = parseBinanceLine(line);
  return "receiveSeconds" in frame ? frame.receiveSeconds : 0;
}
