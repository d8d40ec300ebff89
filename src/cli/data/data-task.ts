import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { intervalText, timeText } from "../../data/time/bar-time.ts";
import type { BarFacts, BarOptions, Overrules } from "../../data/bar-types.ts";
import { holidayNotes } from "../../data/checks/data-findings.ts";
import { parseColumns } from "../../data/columns/named-columns.ts";
import { fundingIntervalOf } from "../../data/funding/settle-rates.ts";
import { zoneOfText } from "../../data/time/time-zones.ts";
import type { SpooledBars } from "../../data/series/spooled-bars.ts";
import { TABLE_FORMATS, writeBars } from "../../data/series/write-bars.ts";
import { plural } from "../../core/figure-text.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { checkOutputName } from "../shell/output-name.ts";
import { ProgressBar } from "../shell/progress.ts";
import { createTerminal, styled, table } from "../shell/terminal.ts";
import { timeOption } from "../../data/time/time-option.ts";
import { contractText, listedText } from "./contract-text.ts";
import { keptColumns } from "../../data/own/kept-columns.ts";
import { furtherFault, furtherNames } from "../../data/own/further-values.ts";
import { namesText } from "../../core/names-text.ts";
import type { FurtherTables } from "../../data/own/table-types.ts";
import { AN_INTERVAL, parseInterval } from "../../core/bar-interval.ts";
import { chooseFiles } from "../../data/folders/folder-choice.ts";
import { madeUpText } from "../../data/samples/made-up.ts";

export interface DataOptions extends Pick<BarOptions, "symbol" | "timeZone" | "dateOrder" | "fundingUnit">, Overrules {
  readonly fundingInterval?: string | undefined;
  readonly columns?: string | undefined;
  readonly interval?: string | undefined;
  /** Those that the command reads, so that it can say what it chose in their folders. */
  readonly files?: readonly string[];
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly out?: string | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

export interface DataTask {
  readonly bar: ProgressBar;
  readonly signal: AbortSignal;
  readonly reading: BarOptions;
}

export interface DataAnswer {
  readonly json: object;
  readonly text: string;
}

/** Gives a data command its progress bar and Ctrl-C, and prints its answer. @returns the exit code */
export async function dataTask(options: DataOptions, work: (task: DataTask) => Promise<DataAnswer>): Promise<number> {
  const terminal = createTerminal(options);
  const bar = new ProgressBar(terminal);
  const { symbol, timeZone, dateOrder, decimalMark, stamps, priceScale, files = [] } = options;
  const columns = options.columns === undefined ? undefined : parseColumns(options.columns);
  const wantedIntervalMs = files.length === 0 ? undefined : lengthOf(options.interval);
  const period = { fromMs: timeOption(options, "from"), toMs: timeOption(options, "to") };
  const { signal, release } = onInterrupt();
  try {
    const onProgress = (share: number): void => bar.update(share, "reading");
    const answer = await work({
      bar,
      signal,
      reading: {
        symbol,
        timeZone: timeZone === undefined ? undefined : zoneOfText(timeZone),
        dateOrder,
        decimalMark,
        stamps,
        priceScale,
        fundingUnit: options.fundingUnit,
        fundingIntervalMs: fundingIntervalOf(options.fundingInterval),
        columns,
        wantedIntervalMs,
        ...period,
        signal,
        onProgress,
      },
    }).finally(() => bar.clear());
    const { notes, funding } = chooseFiles(files, { symbol, wantedIntervalMs });
    if (funding.length > 0)
      notes.push(
        `A backtest on this folder pays funding at the rates of ${namesText(funding.map((file) => basename(file)))}.`,
      );
    if (options.json === true) terminal.outJson(notes.length === 0 ? answer.json : { ...answer.json, notes });
    else terminal.out([...notes.map((note) => `note: ${printable(note)}`), answer.text].join("\n"));
    return ExitCode.ok;
  } catch (error) {
    if (!signal.aborted) throw error;
    terminal.log("interrupted: nothing was written");
    return ExitCode.interrupted;
  } finally {
    release();
  }
}

function lengthOf(interval: string | undefined): number | undefined {
  const lengthMs = parseInterval(interval ?? "");
  if (interval !== undefined && lengthMs === undefined)
    throw new UserError(`--interval: expected ${AN_INTERVAL}, found ${interval}`);
  return lengthMs;
}

/** @param read the bars that these were made from */
export async function saveBars(
  bars: SpooledBars,
  path: string,
  { bar, signal }: DataTask,
  read = bars,
): Promise<DataAnswer> {
  const kept = keptColumns(bars.source);
  await writeBars(bars, path, { kept, signal, onProgress: (share) => bar.update(share, "writing") });
  const further: FurtherTables = read.source.further ?? new Map();
  const leftOut = furtherNames(further).filter((name) => !kept.has(name));
  const reasons = leftOut.flatMap((name) => furtherFault(further, name) ?? []);
  const notes = [
    ...(kept.size === 0 ? [] : [`Further columns that were kept: ${namesText([...kept.keys()])}.`]),
    ...(leftOut.length === 0 ? [] : [`Columns that were left out: ${namesText(leftOut)}.`, ...reasons.slice(0, 3)]),
  ];
  return {
    json: {
      outputPath: path,
      ...bars.source.facts,
      ...(notes.length > 0 && { columnsKept: [...kept.keys()], columnsLeftOut: leftOut }),
    },
    text: [factsText(bars), ...notes.map((note) => `  note: ${printable(note)}`), `written to ${path}`].join("\n"),
  };
}

export function factsText(facts: BarFacts): string {
  const { symbol, kind, count, intervalMs, defects, timeZone, actions = [] } = facts;
  const splits = plural(actions.filter(({ split }) => split !== 1).length, "split");
  const dividends = plural(actions.filter(({ dividend }) => dividend !== 0).length, "dividend");
  const noun = { candles: "candle", trades: "trade", funding: "funding rate" }[kind];
  const rows = [
    ...(facts.madeUp === undefined
      ? []
      : [["origin", madeUpText(facts.madeUp, kind === "funding" ? "rates" : "prices")]]),
    ["period", `${timeText(facts.firstMs)} to ${timeText(facts.lastMs)} UTC`],
    ...(kind === "funding"
      ? []
      : [["tick, lot", `${facts.tick}, ${facts.lot}${facts.hasVolume ? "" : " (no volumes)"}`]]),
    ...(facts.contract === undefined ? [] : [["contract", contractText(facts.contract)]]),
    ...(facts.listed?.exchange === undefined || kind === "funding"
      ? []
      : [["exchange", printable(listedText(facts.listed))]]),
    ...(timeZone === undefined ? [] : [["time zone", printable(timeZone)]]),
    ...(actions.length === 0 ? [] : [["to apply", `${splits}, ${dividends}`]]),
    ...(defects.length === 0 ? [["defects", "none"]] : []),
  ];
  return [
    styled("bold", `${symbol}: ${plural(count, noun)}${intervalMs > 0 ? ` of ${intervalText(intervalMs)}` : ""}`),
    table(rows, { indent: "  ", align: "left" }),
    ...defects.map(({ sentence }) => `  ${styled("yellow", "defect")}: ${printable(sentence)}`),
    ...[...facts.assumptions, ...holidayNotes([facts])].map((sentence) => `  note: ${printable(sentence)}`),
  ].join("\n");
}

/** @throws {UserError} where the path names an unsupported format, a missing folder or one of the inputs */
export function outputPath(path: string, inputs: readonly string[]): string {
  checkOutputName(path, Object.keys(TABLE_FORMATS));
  if (!existsSync(dirname(path))) throw new UserError(`--out: the folder ${dirname(path)} does not exist`);
  if (existsSync(path) && inputs.some((input) => existsSync(input) && realpathSync(input) === realpathSync(path))) {
    throw new UserError(`${path}: is an input file: choose another name with --out`);
  }
  return path;
}

/** A file's name without its extensions, and with the chosen symbol, so that two choices get two files. */
export function stemOf(path: string, symbol: string | undefined): string {
  const stem = basename(resolve(path)).replace(
    /(?:\.(?:csv|tsv|txt|json|gz|zst|zip|parquet|feather|xlsx|xlsm|tsd|dbn))+$/i,
    "",
  );
  return symbol === undefined ? stem : `${stem}-${symbol.replaceAll(/[^\w.-]/g, "_")}`;
}
