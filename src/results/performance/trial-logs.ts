// The files of `runs/.trials/`: a log `NAME.ndjson` with a line for each trial, and `NAME.symbols.json` with its market.
import { appendFileSync, existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { mirrorPath, storeUrlOf, writerSuffix } from "../../store/s3/store-paths.ts";
import { readRunJson } from "../kinds/run-files.ts";
import { marketsOfEarlierLogs } from "./earlier-trial-logs.ts";
import { isSameMarket, shortHash, TRIED_MARKET, type TriedMarket } from "./tried-market.ts";
import { writeAtomically } from "../../store/write-atomically.ts";

const NAME_LENGTH = 16;
const UNKNOWN: TriedMarket = { symbols: [], closes: [] };

/** Where a run counts among the trials. */
export interface TrialLog {
  readonly runs: string;
  readonly market: TriedMarket;
  readonly period: Readonly<Record<"startMs" | "endMs", number>>;
  /** The same for all variants among which overfitting is measured. */
  readonly strategy: string;
  /** The SHA-256 of the data files, after which releases up to 0.4.0 named a log. */
  readonly data: string;
}

/** The lines of all logs of the same market. */
export function linesOfMarket(log: TrialLog): string[] {
  const markets = marketsOfLogs(log);
  const names = [...markets].flatMap(([name, market]) => (isSameMarket(log.market, market) ? name : []));
  return [...new Set([...names, shortHash(log.data), ownName(log)])].flatMap((name) => linesOf(log, name));
}

export function linesOfOwnLog(log: TrialLog): string[] {
  return linesOf(log, ownName(log));
}

export function appendToLog(log: TrialLog, lines: readonly string[]): void {
  if (lines.length === 0) return;
  const name = ownName(log);
  const folder = folderOf(log);
  writeMarket(log, name, log.market);
  // The line break comes first, so that a line cut short by a kill cannot spoil the next.
  // Nobody can append to an object in a store, so there each command adds a file of its own.
  appendFileSync(join(folder, `${name}${writerSuffix(folder)}.ndjson`), lines.map((line) => `\n${line}`).join(""));
}

/** By name. The market of an earlier release's log is found once, from this run or from the stored ones, and then kept. */
function marketsOfLogs(log: TrialLog): Map<string, TriedMarket> {
  const cwd = readFolderOf(log);
  const names = new Set(logFilesIn(cwd).map((file) => file.slice(0, NAME_LENGTH)));
  const markets = new Map<string, TriedMarket>();
  const lacking = new Map<string, string[]>();
  for (const name of [...names].sort()) {
    const market = readMarket(cwd, name);
    const isUnknown = market === undefined || market.symbols.length + market.closes.length === 0;
    if (isUnknown && name === shortHash(log.data)) writeMarket(log, name, log.market);
    else if (market === undefined) lacking.set(name, linesOf(log, name));
    else markets.set(name, market);
  }
  if (lacking.size === 0) return markets;

  const found = marketsOfEarlierLogs(log.runs, lacking);
  for (const name of lacking.keys()) writeMarket(log, name, found.get(name) ?? UNKNOWN);
  return new Map([...markets, ...found]);
}

function linesOf(log: TrialLog, name: string): string[] {
  const cwd = readFolderOf(log);
  const files = logFilesIn(cwd).filter((file) => file.startsWith(name));
  return files.flatMap((file) => boundedFile(join(cwd, file), BytesMax.state).toString().split("\n"));
}

/** Undefined if the file is missing or damaged. */
function readMarket(folder: string, name: string): TriedMarket | undefined {
  const file = `${name}.symbols.json`;
  try {
    return existsSync(join(folder, file)) ? readRunJson(folder, file, TRIED_MARKET) : undefined;
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

function writeMarket(log: TrialLog, name: string, market: TriedMarket): void {
  mkdirSync(folderOf(log), { recursive: true });
  writeAtomically(join(folderOf(log), `${name}.symbols.json`), `${JSON.stringify(market)}\n`);
}

function ownName({ market }: TrialLog): string {
  return shortHash(JSON.stringify(market));
}

function folderOf({ runs }: TrialLog): string {
  return join(runs, ".trials");
}

/** A store's folder is read from its copy on this machine. */
function readFolderOf(log: TrialLog): string {
  const url = storeUrlOf(folderOf(log));
  return url === undefined ? folderOf(log) : mirrorPath(url);
}

/** In order. `globSync` would cost a short backtest a hundredth of its time. */
function logFilesIn(folder: string): string[] {
  const names = statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true ? readdirSync(folder) : [];
  return names.filter((name) => name.endsWith(".ndjson") && !name.startsWith(".")).sort();
}
