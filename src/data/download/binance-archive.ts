import { existsSync } from "node:fs";
import { join } from "node:path";

import { UserError } from "../../core/errors.ts";
import { DAY_MS } from "../time/bar-time.ts";
import type { Bars } from "../bar-types.ts";
import { downloadChecked } from "./checked-download.ts";

const MARKETS = { spot: "spot", usdm: "futures/um", coinm: "futures/cm" } as const;
const DAILY_INTERVALS = ["1s", "1m", "3m", "5m", "15m", "30m", "1h", "2h", "4h", "6h", "8h", "12h", "1d"];
const INTERVALS = [...DAILY_INTERVALS, "3d", "1w", "1mo"];
const OPENING_MS = Date.UTC(2017, 6);
/** What stands before a coin's name in a contract on so many coins. */
const MULTIPLES = [
  ["1000", 1e3],
  ["1000000", 1e6],
  ["1M", 1e6],
] as const;

export interface ArchiveRequest {
  readonly baseUrl: string;
  readonly market: keyof typeof MARKETS;
  readonly kind: "klines" | "trades" | "aggTrades" | "fundingRate";
  readonly symbol: string;
  /** Of klines. */
  readonly interval: string;
  readonly fromMs: number;
  readonly toMs: number;
  /** Where the zips are kept, in the archive's own layout. */
  readonly cache: string;
  readonly signal?: AbortSignal | undefined;
  /** Ends the message if nothing is found. */
  readonly hint?: string;
  /** Called if the first of several months has no file. */
  readonly onLateStart?: (month: string) => void;
  readonly onProgress?: (share: number, period: string) => void;
}

export interface ArchiveFiles {
  readonly paths: string[];
  /** Days and months that the archive does not have. */
  readonly missing: string[];
  /** How many of the files were not in the cache. */
  downloaded: number;
}

/** The archive has no file at all for a request. */
export class NotInArchive extends UserError {}

/**
 * Fetches a period from Binance's public archive: whole months as monthly files, the rest as daily ones.
 * @throws {UserError} where the archive has none of it, or a file cannot be fetched intact
 */
export async function downloadArchive(request: ArchiveRequest): Promise<ArchiveFiles> {
  check(request);
  const { cache, signal } = request;
  const fromMs = Math.max(OPENING_MS, Math.floor(request.fromMs / DAY_MS) * DAY_MS);
  const toMs = Math.min(request.toMs, Math.floor(Date.now() / DAY_MS) * DAY_MS);
  if (fromMs >= toMs) throw new UserError("--from, --to: expected a period between July 2017 and yesterday");
  const hasDays = hasDailyFiles(request);
  const files: ArchiveFiles = { paths: [], missing: [], downloaded: 0 };
  const take = async (period: string, startMs: number, lengthMs: number): Promise<boolean> => {
    const path = join(cache, archivePath(request, period));
    const onProgress = (share: number): void =>
      request.onProgress?.((startMs + share * lengthMs - fromMs) / (toMs - fromMs), period);
    onProgress(0);
    const outcome = await downloadChecked({ url: urlOf(request, period), path, signal, onProgress });
    if (outcome === "downloaded") files.downloaded++;
    if (outcome !== "missing") files.paths.push(path);
    return outcome !== "missing";
  };
  for (let startMs = monthStart(fromMs, 0); startMs < toMs; startMs = monthStart(startMs, 1)) {
    const [month, endMs] = [dateText(startMs).slice(0, 7), monthStart(startMs, 1)];
    const isWhole =
      !hasDays || (startMs >= fromMs && endMs <= toMs) || existsSync(join(cache, archivePath(request, month)));
    if (isWhole && (await take(month, startMs, endMs - startMs))) continue;
    const found = files.paths.length;
    const missing: string[] = [];
    // A month's file appears up to a week after its last day's.
    for (let dayMs = Math.max(startMs, fromMs); dayMs < (hasDays ? Math.min(endMs, toMs) : 0); dayMs += DAY_MS) {
      if (!(await take(dateText(dayMs), dayMs, DAY_MS))) missing.push(dateText(dayMs));
    }
    if (files.paths.length > found) files.missing.push(...missing);
    else if (isWhole || !(await take(month, startMs, endMs - startMs))) files.missing.push(month);
    if (startMs <= fromMs && endMs < toMs && files.paths.length === 0) request.onLateStart?.(month);
  }
  if (files.paths.length > 0) return files;
  throw new NotInArchive(
    `the archive has no file for this period, such as ${urlOf(request, files.missing[0])}: check the symbol, --market and the dates${request.hint ?? ""}`,
  );
}

/**
 * Some monthly files lack days that have daily files. This adds those to `files`.
 * @param bars what has been read from the files @returns the days that it has added
 */
export async function addMissingDays(request: ArchiveRequest, files: ArchiveFiles, bars: Bars): Promise<string[]> {
  if (!hasDailyFiles(request)) return [];
  const { cache, signal } = request;
  const daysWithRows = new Set<number>();
  for (const { openMs } of bars.chunks()) for (const ms of openMs) daysWithRows.add(Math.floor(ms / DAY_MS));
  const paths = new Set(files.paths);
  const added: string[] = [];
  const toMs = Math.min(request.toMs, Date.now());
  for (let day = Math.ceil(Math.max(OPENING_MS, request.fromMs) / DAY_MS); (day + 1) * DAY_MS <= toMs; day++) {
    const date = dateText(day * DAY_MS);
    const path = join(cache, archivePath(request, date));
    const isFromMonth = paths.has(join(cache, archivePath(request, date.slice(0, 7))));
    if (daysWithRows.has(day) || !isFromMonth) continue;
    const outcome = await downloadChecked({ url: urlOf(request, date), path, signal, onProgress: () => undefined });
    if (outcome === "missing") continue;
    if (outcome === "downloaded") files.downloaded++;
    files.paths.push(path);
    added.push(date);
  }
  return added;
}

/**
 * Binance lists the contracts on cheap coins by the thousand or the million, as in 1000PEPEUSDT.
 * @returns such a contract on the request's coin, if the archive has it at either end of the period
 */
export async function findMultiple(request: ArchiveRequest): Promise<{ symbol: string; coins: number } | undefined> {
  const lastMs = Math.min(request.toMs, Date.now() - DAY_MS) - 1;
  for (const timeMs of [lastMs, Math.max(OPENING_MS, request.fromMs)]) {
    for (const [prefix, coins] of MULTIPLES) {
      const other = { ...request, kind: "klines", symbol: prefix + request.symbol } as const;
      const period = dateText(timeMs).slice(0, hasDailyFiles(other) ? 10 : 7);
      const path = join(request.cache, archivePath(other, period));
      const download = { url: urlOf(other, period), path, signal: request.signal, onProgress: () => undefined };
      if ((await downloadChecked(download)) !== "missing") return { symbol: other.symbol, coins };
    }
  }
  return undefined;
}

function hasDailyFiles({ kind, interval }: ArchiveRequest): boolean {
  return kind === "klines" ? DAILY_INTERVALS.includes(interval) : kind !== "fundingRate";
}

function urlOf(request: ArchiveRequest, period: string): string {
  return `${request.baseUrl.replace(/\/$/, "")}/data/${archivePath(request, period)}`;
}

function check({ symbol, interval, kind, market, baseUrl }: ArchiveRequest): void {
  if (!/^[\p{Lu}\p{Lo}\d_]{2,40}$/u.test(symbol))
    throw new UserError(`expected a symbol such as BTCUSDT, found ${JSON.stringify(symbol)}`);
  if (!INTERVALS.includes(interval))
    throw new UserError(`--interval: expected one of ${INTERVALS.join(", ")}, found ${interval}`);
  if (kind === "fundingRate" && market === "spot")
    throw new UserError("spot markets have no funding: add --market usdm or coinm");
  if (!/^https?:$/.test(URL.parse(baseUrl)?.protocol ?? ""))
    throw new UserError(`--base-url: expected an http or https address, found ${baseUrl}`);
}

function archivePath({ market, kind, symbol, interval }: ArchiveRequest, period: string): string {
  const folder = `${MARKETS[market]}/${period.length > 7 ? "daily" : "monthly"}/${kind}/${symbol}`;
  return kind === "klines"
    ? `${folder}/${interval}/${symbol}-${interval}-${period}.zip`
    : `${folder}/${symbol}-${kind}-${period}.zip`;
}

export function monthStart(ms: number, monthsLater: number): number {
  return Date.UTC(new Date(ms).getUTCFullYear(), new Date(ms).getUTCMonth() + monthsLater);
}

function dateText(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}
