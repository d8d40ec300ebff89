import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { DAY_MS, parseFixedInterval, startOfBar } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { openSeries } from "../../data/bars.ts";
import {
  addMissingDays,
  downloadArchive,
  findMultiple,
  monthStart,
  NotInArchive,
  type ArchiveRequest,
} from "../../data/download/binance-archive.ts";
import { JOINED_FILES } from "../../data/series/settle-series.ts";
import { TABLE_FORMATS } from "../../data/series/write-bars.ts";
import { isSwarmFile } from "../../loading/inputs/swarm-file.ts";
import { plural } from "../../core/figure-text.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { isLocal } from "../../connectors/local.ts";
import { nextStep, repeated } from "../shell/next-step.ts";
import { checkOutputName } from "../shell/output-name.ts";
import { createTerminal } from "../shell/terminal.ts";
import { exchangeNamed, specOf, symbolAt, withOfflineHint, type NamedExchange } from "../trade/named-exchange.ts";
import { isStrategyFile } from "../trade/strategy-options.ts";
import { dataTask, type DataAnswer, type DataOptions, type DataTask } from "./data-task.ts";
import { writeCandles, writeFunding } from "./exchange-candles.ts";
import { usualTermsOf } from "../../connectors/usual-terms.ts";
import { BINANCE_ARCHIVE } from "../../data/download/archive-address.ts";
import { ratesPathOf } from "../../data/folders/venue-files.ts";
import type { ListedTerms } from "../../model/listed-terms.ts";
import { termsAt } from "./download-terms.ts";
import { storeDownload } from "./store-download.ts";

const DEFINES_STRATEGY = /export const bars\b|export default defineAgent|^class \w+\((?:tradeswarm\.)?Strategy\)/m;
const READS_BOOKS = /^export const books\b|^ +books = /m;

export type DownloadOptions = DataOptions &
  NamedExchange &
  Pick<ArchiveRequest, "baseUrl" | "market" | "kind" | "interval" | "cache"> & { readonly withPerpetual?: boolean };

/** How long after its end a month may take to appear in the archive. */
const ARCHIVE_DELAY_MS = 7 * DAY_MS;
/** The archive has no list of its symbols. */
const USUAL_SYMBOLS = "BTC ETH BNB SOL XRP ADA DOGE TRX LINK AVAX DOT LTC BCH XLM SHIB UNI ATOM NEAR"
  .split(" ")
  .flatMap((coin) => [`${coin}USDT`, `${coin}USDC`]);

/** `tradeswarm data download` @returns the exit code */
export async function downloadCommand(names: readonly string[], given: DownloadOptions): Promise<number> {
  const { exchange: typed, brokerFile } = exchangeNamed(given.exchange);
  const exchange = typed.toLowerCase();
  const isArchive = /^binance(?:-spot|-usdm)?$/.test(exchange) && given.address === undefined;
  if (!isArchive && (given.kind !== "klines" || given.market !== "spot"))
    throw new UserError(
      "--kind and --market are for Binance's archive. Elsewhere there are candles, and perpetuals have names such as --exchange okx-perp",
    );
  const options = { ...given, exchange, brokerFile, ...(exchange === "binance-usdm" && { market: "usdm" as const }) };
  const { out = "./", withPerpetual = false } = options;
  const parts = withPerpetual ? partsOfCarry(options) : [options];
  const symbols = [...new Set(names.map((name) => symbolAt(exchange, name)))];
  const isFolder = /[/\\]$/.test(out) || (existsSync(out) && statSync(out).isDirectory());
  if (!isFolder && symbols.length > 1)
    throw new UserError(`--out: expected a folder for several symbols, such as data/, found ${out}`);
  if (!isFolder && withPerpetual)
    throw new UserError(`--out: expected a folder for --with-perpetual, such as data/, found ${out}`);
  if (!isFolder) checkOutputName(out, Object.keys(TABLE_FORMATS));
  const downloads = parts.flatMap((part) => {
    const ending = `${isArchive ? part.market : part.exchange}-${part.kind === "klines" ? part.interval : part.kind}.parquet`;
    return symbols.map((symbol) => ({ ...part, symbol, out: isFolder ? join(out, `${symbol}-${ending}`) : out }));
  });
  const termsByPart = new Map<string, ReadonlyMap<string, ListedTerms>>();
  for (const part of isArchive ? [] : parts)
    termsByPart.set(part.exchange, await termsAt(part, symbols).catch(throwWithOfflineHint));
  makeFolder(dirname(downloads[0].out));
  return dataTask(options, async (task) => {
    const answers: DataAnswer[] = [];
    for (const download of downloads) {
      const listed = termsByPart.get(download.exchange)?.get(download.symbol) ?? (await termsBesideArchive(download));
      const source = isArchive ? fromArchive : fromExchange;
      const prices = await source({ ...download, listed }, task).catch(throwWithOfflineHint);
      const hasRates = listed.isPerpetual === true && download.kind !== "fundingRate";
      const rates = hasRates ? await ratesOf({ ...download, listed }, source, task) : undefined;
      if (rates === undefined) answers.push(prices);
      else if (withPerpetual) answers.push(prices, rates);
      else answers.push({ json: { ...prices.json, funding: rates.json }, text: `${prices.text}\n${rates.text}` });
    }
    const paths = downloads.filter(({ kind }) => kind !== "fundingRate").map((download) => download.out);
    const next = paths.length === 0 || options.quiet === true ? [] : [stepAfter(paths, withPerpetual)];
    return {
      json: answers.length === 1 ? answers[0].json : answers.map(({ json }) => json),
      text: [...answers.map(({ text }) => text), ...next].join("\n"),
    };
  });
}

function throwWithOfflineHint(error: unknown): never {
  throw withOfflineHint(error);
}

type Download = DownloadOptions & Record<"symbol" | "out", string> & { readonly listed: ListedTerms };

/**
 * The archive has no terms, so Binance is asked, unless the user reads a mirror. It answers neither in every country nor about
 * delisted symbols, and its usual terms then stand in.
 */
async function termsBesideArchive({ market, symbol, baseUrl, kind }: Omit<Download, "listed">): Promise<ListedTerms> {
  // A dated future's name ends in its last day.
  const isPerpetual = market !== "spot" && !/_\d{6}$/.test(symbol);
  if (market === "coinm") return { isPerpetual };
  const exchange = market === "spot" ? "binance" : "binance-usdm";
  const usual = { exchange, ...usualTermsOf(exchange, /USD[TC]$/.exec(symbol)?.[0]) };
  if (baseUrl !== BINANCE_ARCHIVE || kind === "fundingRate") return { ...usual, isPerpetual };
  const listing = await termsAt({ exchange }, [symbol]).catch(undefinedIfRefused);
  return { ...usual, ...listing?.get(symbol), isPerpetual };
}

/** The prices are stored by now, so rates that cannot be had fail nothing. A backtest then says what they might have cost. */
async function ratesOf(prices: Download, source: typeof fromArchive, task: DataTask): Promise<DataAnswer> {
  const download: Download = { ...prices, kind: "fundingRate", out: ratesPathOf(prices.out) };
  const attempt = (read: typeof source, own: Download, reading = task.reading): Promise<DataAnswer> =>
    read(own, { ...task, reading }).catch((error: unknown) => {
      if (!(error instanceof UserError)) throw error;
      return { json: { error: error.message }, text: `no funding rates were added: ${error.message}` };
    });
  const answer = await attempt(source, download);
  // The archive has a month's rates only after its end.
  const monthMs = monthStart(Date.now() - ARCHIVE_DELAY_MS, 0);
  const { fromMs = 0, toMs = Infinity } = task.reading;
  if (source !== fromArchive || prices.market !== "usdm" || prices.baseUrl !== BINANCE_ARCHIVE || toMs <= monthMs)
    return answer;
  const ofExchange = { ...download, exchange: "binance-usdm", interval: "1h" };
  const latest = await attempt(fromExchange, ofExchange, { ...task.reading, fromMs: Math.max(fromMs, monthMs) });
  return { json: { ...answer.json, ...latest.json }, text: `${answer.text}\n${latest.text}` };
}

function undefinedIfRefused(error: unknown): undefined {
  if (!(error instanceof UserError)) throw error;
  return undefined;
}

/** The coin and its perpetual. @throws {UserError} */
function partsOfCarry(spot: DownloadOptions): DownloadOptions[] {
  const { exchange, address, market, kind } = spot;
  if (!/^(?:binance|binance-spot|local)$/.test(exchange))
    throw new UserError(`--with-perpetual: expected --exchange binance or local, found ${exchange}`);
  if (address !== undefined || market !== "spot" || kind !== "klines")
    throw new UserError("--with-perpetual chooses what is downloaded: leave out --address, --market and --kind");
  const perpetual: DownloadOptions = {
    ...spot,
    exchange: isLocal(spot) ? "local-usdm" : "binance-usdm",
    market: "usdm",
  };
  return [spot, perpetual];
}

async function fromArchive(options: Download, task: DataTask): Promise<DataAnswer> {
  const { symbol } = options;
  const { fromMs = 0, toMs = Infinity, signal } = task.reading;
  const onProgress = (share: number, period: string): void => task.bar.update(share, `downloading ${period}`);
  // Where the coin itself has just been found, its name is not misspelt.
  const hint = options.withPerpetual === true && options.market !== "spot" ? "" : didYouMean(symbol, USUAL_SYMBOLS);
  // To look through years for a misspelt symbol takes minutes.
  const onLateStart = (month: string): void => {
    task.bar.clear();
    createTerminal(options).log(`the archive has no ${symbol} in ${month}, so later months are searched${hint}`);
  };
  const request = { ...options, fromMs, toMs, signal, hint, onProgress, onLateStart };
  const files = await downloadArchive(request).catch(async (error: unknown) => {
    throw (error instanceof NotInArchive ? await otherUnitError(request) : undefined) ?? error;
  });
  const read = (): ReturnType<typeof openSeries> => openSeries(files.paths, { ...task.reading, symbol });
  const asFound = await read();
  const added = await addMissingDays(request, files, asFound);
  const bars = added.length === 0 ? asFound : await read();
  // The archive always comes in many files, so their names tell nothing.
  const assumptions = bars.assumptions.filter((sentence) => !sentence.startsWith(JOINED_FILES));
  const { json, text } = await storeDownload(
    bars,
    { path: options.out, known: { assumptions, listed: options.listed } },
    task,
  );
  const { paths, missing, downloaded } = files;
  const cached = paths.length - downloaded;
  const lines = [
    `${plural(downloaded, "file")} downloaded, ${cached} already in ${options.cache}; all checksums match`,
    ...(added.length === 0 ? [] : [`taken from daily files, since the monthly ones lack them: ${added.join(", ")}`]),
    ...(missing.length === 0 ? [] : [`not in the archive: ${missing.join(", ")}`]),
  ];
  return { json: { ...json, downloaded, cached, missing }, text: [...lines, text].join("\n") };
}

/** Names the contract that stands for many of the coins, if the archive has one. */
async function otherUnitError(request: ArchiveRequest): Promise<UserError | undefined> {
  const found = request.market === "usdm" ? await findMultiple(request) : undefined;
  if (found === undefined) return undefined;
  const { symbol, coins } = found;
  return new UserError(
    `the archive has no perpetual ${request.symbol}. It has ${symbol}, whose prices and quantities are for ${coins.toLocaleString("en-US")} coins: ` +
      `download ${symbol} with --market usdm`,
  );
}

async function fromExchange(options: Download, task: DataTask): Promise<DataAnswer> {
  const { symbol, exchange, interval, cache } = options;
  const intervalMs = parseFixedInterval(interval) ?? NaN;
  if (DAY_MS % intervalMs !== 0 || intervalMs < 1_000)
    throw new UserError(
      `--interval: expected a part of a day such as 5m, 4h or 1d, found ${interval}; data resample makes longer candles`,
    );
  const { fromMs = 0, toMs = Infinity } = task.reading;
  const span = {
    intervalMs,
    fromMs: Math.ceil(fromMs / intervalMs) * intervalMs,
    toMs: Math.min(toMs, startOfBar(Date.now(), intervalMs)),
  };
  if (span.fromMs >= span.toMs) throw new UserError("--from, --to: expected a period with a closed candle");
  makeFolder(cache);
  const folder = mkdtempSync(join(cache, "candles-"));
  try {
    const file = join(folder, `${symbol}.csv`);
    const write = options.kind === "fundingRate" ? writeFunding : writeCandles;
    await write(specOf(options, [symbol]), span, { ...task, file });
    const bars = await openSeries([file], { signal: task.signal, symbol });
    const { json, text } = await storeDownload(bars, { path: options.out, known: { listed: options.listed } }, task);
    if (options.kind === "fundingRate") return { json, text };
    const notes = [
      ...(isLocal(options) ? ["these prices are made up: a result on them says nothing about a real market"] : []),
      ...(bars.firstMs > span.fromMs ? [`${exchange} has no candles before ${timeText(bars.firstMs)}`] : []),
      ...(bars.lastMs + 2 * intervalMs < span.toMs
        ? [`${exchange} has no candles after ${timeText(bars.lastMs)}`]
        : []),
    ];
    return { json: { ...json, notes }, text: [...notes, text].join("\n") };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function makeFolder(path: string): void {
  try {
    mkdirSync(path, { recursive: true });
  } catch (error) {
    throw new UserError(`the folder ${path} cannot be made: ${(error as Error).message}`);
  }
}

/** Backtests the strategy or swarm of the current folder that was changed last, among those that suit the download. */
function stepAfter(paths: readonly string[], hasPair: boolean): string {
  const suits = (source: string): boolean =>
    DEFINES_STRATEGY.test(source) && !READS_BOOKS.test(source) && (hasPair || !source.includes(".hedge("));
  const [strategy] = readdirSync(".", { withFileTypes: true })
    .filter((entry) => entry.isFile() && (isStrategyFile(entry.name) || isSwarmFile(entry.name)))
    .map(({ name }) => ({ name, stats: statSync(name), isSwarm: isSwarmFile(name) }))
    .filter(
      ({ name, stats, isSwarm }) =>
        isSwarm || (stats.size < BytesMax.note && suits(boundedFile(name, BytesMax.note).toString())),
    )
    .toSorted((a, b) => b.stats.mtimeMs - a.stats.mtimeMs || Number(b.isSwarm) - Number(a.isSwarm));
  return nextStep(
    strategy === undefined
      ? ["new", "strategy", "dip"]
      : ["backtest", strategy.name, ...repeated("--data", paths), "--dashboard"],
  );
}
