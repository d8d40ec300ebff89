import { hash } from "node:crypto";
import { extname, parse, resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import type { Services } from "../../kernel/outside.ts";
import { loadFreshModule } from "../../runs/inputs/agent-modules.ts";
import { symbolOfName } from "../data/bar-columns.ts";
import type { BarOptions } from "../data/bars.ts";
import { openBars } from "../data/bars.ts";
import type { SpooledBars } from "../data/spooled-bars.ts";
import { defectSentences } from "./describe-backtest.ts";
import type { BacktestOptions } from "./run-backtest.ts";
import { openBook } from "./layers/recorded-book.ts";
import { dataFiles } from "../data/read-files.ts";
import { openFundingOf } from "./funding-by-symbol.ts";

/** The files of a backtest, and how to read them. */
export interface BacktestSources {
  readonly agent: string;
  readonly data: readonly string[];
  readonly funding?: string | undefined;
  readonly reading: Omit<BarOptions, "signal" | "onProgress">;
  /** Whether to load the order book too, if the data has one. */
  readonly readsBook?: boolean;
}

export type BacktestInputs = Pick<BacktestOptions, "agent" | "book" | "funding"> & {
  readonly bars: SpooledBars;
  readonly others: readonly SpooledBars[];
  /** Of all instruments' data. */
  readonly sha256: string;
  readonly services: Services;
  readonly name: string;
  /** What the user should know before the run. */
  readonly warnings: readonly string[];
};

/** Loads the agent first, because a mistake there shows sooner than one in a long file. @throws {UserError} */
export async function loadInputs(
  sources: BacktestSources,
  onProgress?: BarOptions["onProgress"],
): Promise<BacktestInputs> {
  if (!/^\.[cm]?[jt]s$/.test(extname(sources.agent)))
    throw new UserError(`expected an agent's .ts or .js file, found ${sources.agent}`);
  const timers = timersPending();
  const { create: agent, services } = await loadFreshModule(resolve(sources.agent));
  const warnings =
    timersPending() > timers
      ? [
          `${sources.agent} starts a timer at its top level. A backtest does not wait for it, and takes no orders from it: use agent.setTimer`,
        ]
      : [];
  const { timeZone, dateOrder } = sources.reading;
  const series = await openData(sources.data, { ...sources.reading, onProgress }, warnings);
  const symbols = series.map(({ symbol }) => symbol);
  const funding =
    sources.funding === undefined ? undefined : await openFundingOf(sources.funding, symbols, { timeZone, dateOrder });
  const [bars, ...others] = series;
  if (series.every(({ count }) => count < 2))
    throw new UserError(
      `${sources.data[0]}: expected at least 2 ${bars.kind}, one to decide on and one to trade in, found 1`,
    );
  return {
    name: parse(sources.agent).name,
    agent,
    services,
    bars,
    others,
    sha256: others.length === 0 ? bars.sha256 : hash("sha256", series.map(({ sha256 }) => sha256).join("")),
    warnings: [
      ...warnings,
      ...defectSentences(series),
      ...(funding?.defects ?? []).map(({ sentence }) => `funding: ${sentence}`),
    ],
    funding,
    book: sources.readsBook === true ? openBook(sources.data) : undefined,
  };
}

/** A folder whose files make no single series is taken file by file. */
async function openData(paths: readonly string[], options: BarOptions, warnings: string[]): Promise<SpooledBars[]> {
  const files = dataFiles(paths);
  if (files.length === paths.length) return openInstruments(paths, options, warnings);
  const whole = await openInstruments(paths, options, warnings).catch(() => undefined);
  const isSound = whole?.every(({ defects }) => defects.every(({ kind }) => kind !== "conflict")) === true;
  return isSound ? whole : openInstruments(files, options, warnings);
}

/** Paths that contradict each other, or cover one period with different rows, are grouped by their symbols. */
async function openInstruments(
  paths: readonly string[],
  options: BarOptions,
  warnings: string[],
): Promise<SpooledBars[]> {
  const joining = openBars(paths, options);
  const joined = await joining.catch(() => undefined);
  const sharesRows = joined?.defects.some(({ kind }) => kind === "duplicate") === true;
  const hasOneName = new Set(paths.map((path) => symbolOfName(path))).size === 1;
  if (paths.length === 1 || sharesRows || (joined !== undefined && hasOneName)) return [await joining];
  const parts: SpooledBars[] = [];
  for (const path of paths) parts.push(await openBars(path, { ...options, fromMs: undefined, toMs: undefined }));
  const groups = Map.groupBy(paths, (_, at) => parts[at].symbol);
  const overlaps = parts.some((a) => parts.some((b) => a !== b && a.firstMs < b.lastMs && b.firstMs < a.lastMs));
  if (groups.size === 1 || !overlaps) return [await joining];
  const series: SpooledBars[] = [];
  const { fromMs = -Infinity, toMs = Infinity } = options;
  for (const [symbol, group] of groups) {
    const own = parts.filter((part) => part.symbol === symbol);
    if (own.every(({ firstMs, lastMs }) => firstMs >= toMs || lastMs < fromMs))
      warnings.push(`${symbol} has no bars in the period, and is left out`);
    else
      series.push(
        own.length === 1 && fromMs === -Infinity && toMs === Infinity ? own[0] : await openBars(group, options),
      );
  }
  // That names the period which the data covers.
  return series.length > 0 ? series : [await openBars(paths[0], options)];
}

function timersPending(): number {
  return process.getActiveResourcesInfo().filter((kind) => kind === "Timeout" || kind === "Immediate").length;
}
