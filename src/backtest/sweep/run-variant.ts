import { resolve } from "node:path";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { AgentFactory } from "../../agents/port.ts";
import { UserError } from "../../core/errors.ts";
import { rulesOf } from "../../core/rules.ts";
import type { Services } from "../../kernel/outside.ts";
import { swarmOf } from "../../runs/inputs/swarm-module.ts";
import { EquityPath } from "../../runs/performance/equity-path.ts";
import { performanceOf } from "../../runs/performance/performance.ts";
import type { Performance } from "../../runs/performance/performance.ts";
import type { Finding } from "../../runs/performance/track-record.ts";
import { trialOf } from "../../runs/performance/trials.ts";
import type { Trial } from "../../runs/performance/trials.ts";
import { beginJob } from "../../runs/watchdog/job-size.ts";
import type { BacktestInputs } from "../backtest-inputs.ts";
import type { RecordedBook } from "../books/recorded-book.ts";
import { type BacktestRecord, runWithServices } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import type { BacktestOptions } from "../stage.ts";
import type { BarFacts, Funding } from "../../data/bar-types.ts";
import { spooledBars, type SpooledBars } from "../../data/spooled-bars.ts";
import { type History, type HistoryRecipe, otherHistory } from "../histories/other-history.ts";
import { type Probe, type Probed, probeRun } from "../stress/probe.ts";
import type { Value } from "./space.ts";
import { BytesMax } from "../../store/bounded-read.ts";
import { ofServices, type RecordedAnswer } from "../answers.ts";
import type { LateStart } from "../fair-start.ts";
import { packWalked } from "./walked-record.ts";
import { UNREAD, type WholeChange } from "../checks/subject.ts";
import { ModelStop } from "../model-stop.ts";

/** What all runs of a sweep share. */
export interface SweepInputs {
  /** Undefined for a function, which has no threads and no cache. */
  readonly agentPath: string | undefined;
  readonly dataFindings?: readonly Finding[];
  readonly name: string;
  readonly bars: SpooledBars["source"];
  readonly others?: readonly SpooledBars["source"][];
  readonly book?: RecordedBook | undefined;
  readonly otherBooks?: BacktestOptions["otherBooks"];
  /** Of the data files. */
  readonly sha256: string;
  readonly funding: Funding | undefined;
  readonly settings: BacktestSettings;
}

export interface RunTask {
  readonly parameters: Readonly<Record<string, Value>>;
  readonly seed: number;
  /** Where all variants start, if that is later than the data. */
  readonly fromMs?: number | undefined;
  /** In place of the real history. */
  readonly history?: HistoryRecipe;
  readonly probe?: Probe;
  /** Makes it the rerun of a backtest's check. */
  readonly rerun?: WholeChange;
  readonly needsRecord?: boolean;
  /** Whether the answer has `walked`. */
  readonly mayBeWalked?: boolean;
  /** Whether that record gets a report. Otherwise it is for a walk-forward, which reads only its days and fills. */
  readonly isReported?: boolean;
  /** Those of an earlier run of this task, since a service may answer otherwise each time. */
  readonly answers?: string | undefined;
}

export interface RunSummary {
  readonly performance: Performance;
  readonly trial: Trial;
  readonly fills: number;
  /** At the start and at the end of each day. */
  readonly equity: Float64Array;
  readonly cashGrowth?: Float64Array | undefined;
  readonly lateStart?: LateStart | undefined;
  /** Whether it was still warming up when the period began. */
  readonly lacksHistory?: boolean;
  readonly marginBreachMs?: BacktestRecord["marginBreachMs"];
  readonly record?: BacktestRecord;
  /** What a walk-forward reads of the record, packed. */
  readonly walked?: Uint8Array;
  readonly probed?: Probed;
  /** What services have answered, packed. */
  readonly answers?: string;
}

export interface Failure {
  readonly failure: string;
}

export type RunAnswer = RunSummary | Failure;

export function sweepInputsOf(
  file: string | undefined,
  inputs: BacktestInputs,
  settings: BacktestSettings,
): SweepInputs {
  const { name, bars, others, book, otherBooks, funding, sha256, dataFindings } = inputs;
  const series = { bars: bars.source, others: others.map(({ source }) => source) };
  return {
    agentPath: file && resolve(file),
    name,
    ...series,
    book,
    otherBooks,
    sha256,
    funding,
    dataFindings,
    settings,
  };
}

/** All that the runs share, with bars that can be read. */
export type SharedOptions = Omit<BacktestOptions, "agent">;

export function openInputs({ settings, ...sources }: SweepInputs): SharedOptions {
  const others = sources.others?.map((source) => spooledBars(source));
  return { ...settings, ...sources, bars: spooledBars(sources.bars), others };
}

/** Of the instruments that can be traded. */
export function factsOf({ bars, others = [] }: SweepInputs): BarFacts[] {
  return [bars, ...others].map(({ facts }) => facts).filter(({ role }) => role === undefined);
}

/** A run that is ruined ends earlier. */
export function endOfData(inputs: SweepInputs): number {
  return endOfSeries(factsOf(inputs));
}

function endOfSeries(series: readonly BarFacts[]): number {
  return Math.max(...series.map(({ lastMs, intervalMs }) => lastMs + intervalMs));
}

export async function runVariant(
  task: RunTask,
  shared: SharedOptions,
  load: () => Promise<{ readonly create: AgentFactory<never>; readonly services: Services }>,
): Promise<RunAnswer> {
  try {
    let answers: RecordedAnswer[] = [];
    const summary = await runTask(task, shared, async (variant) => {
      const { create: agent, services } = await load();
      const ended = await runWithServices(withAgent(variant, agent, task), services, unpacked(task.answers));
      answers = ofServices(ended.answers);
      return ended.record;
    });
    return answers.length === 0 ? summary : { ...summary, answers: packed(answers) };
  } catch (error) {
    if (error instanceof ModelStop) throw error;
    if (error instanceof UserError) return failureOf(error);
    throw error;
  }
}

export function failureOf(error: UserError): Failure {
  return { failure: error.describe().replaceAll(/\?copy=\d+/g, "") };
}

function packed(answers: readonly RecordedAnswer[]): string {
  return deflateRawSync(JSON.stringify(answers)).toString("base64");
}

function unpacked(text: string | undefined): RecordedAnswer[] {
  if (text === undefined) return [];
  const bytes = inflateRawSync(Buffer.from(text, "base64"), { maxOutputLength: BytesMax.state });
  return JSON.parse(bytes.toString()) as RecordedAnswer[];
}

/** A struck history can end before a swarm's slow member has warmed up. With a stated end, that is no error. */
export function withAgent(variant: SharedOptions, agent: AgentFactory<never>, { history }: RunTask): BacktestOptions {
  if (history?.kind !== "struck" || swarmOf(agent) === undefined) return { ...variant, agent };
  return { ...variant, agent, toMs: endOfSeries([variant.bars, ...(variant.others ?? [])]) };
}

/** Turns a task into a backtest's options, and tells the watchdog of its size. */
export function beginVariant(
  { parameters, seed, fromMs, history, probe, rerun, isReported = false }: RunTask,
  shared: SharedOptions,
): SharedOptions {
  beginJob([shared.bars, ...(shared.others ?? [])]);
  return {
    ...shared,
    ...(history && historyFor(shared, history)),
    seed,
    fromMs,
    zeroMs: rulesOf(shared)["sweep-clock"] ? fromMs : undefined,
    plots: isReported ? "columns" : "none",
    keepsCurve: isReported,
    equityPath: probe && new EquityPath(),
    parameters: { ...shared.parameters, ...parameters },
    ...(rerun && { ...UNREAD, ...rerun }),
  };
}

/** Runs a task's backtest, and turns its record into the answer. */
export async function runTask(
  task: RunTask,
  shared: SharedOptions,
  run: (variant: SharedOptions) => Promise<BacktestRecord>,
): Promise<RunSummary> {
  const { probe, needsRecord = false, isReported = false, mayBeWalked = false } = task;
  const variant = beginVariant(task, shared);
  const path = variant.equityPath;
  const record = await run(variant);
  const summary = {
    performance: performanceOf(record),
    trial: trialOf(record),
    fills: record.fills.length,
    lateStart: record.warmUp && { fromMs: record.startMs, from: record.warmUp.from },
    cashGrowth: record.daily.cashGrowth && Float64Array.from(record.daily.cashGrowth),
    lacksHistory: rulesOf(shared)["fair-start"]
      ? record.warmUp !== undefined
      : record.findings?.some(({ check }) => check === "history") === true,
    equity: Float64Array.from(record.daily.equity),
    ...(record.marginBreachMs !== undefined && { marginBreachMs: record.marginBreachMs }),
    ...(mayBeWalked && { walked: packWalked(record) }),
    ...(probe && path && { probed: probeRun(probe, record, path, variant) }),
  };
  if (!needsRecord) return summary;
  const unread = { trades: [], openTrades: [], curve: record.daily, weights: undefined };
  return { ...summary, record: isReported ? record : { ...record, ...unread } };
}

/** The variants of a search come one after the other, and share their history with its indicators. */
const lastHistories = new WeakMap<SharedOptions, { readonly key: string; readonly history: History }>();

function historyFor(shared: SharedOptions, recipe: HistoryRecipe): History {
  const key = JSON.stringify(recipe);
  const last = lastHistories.get(shared);
  const history = last?.key === key ? last.history : otherHistory(shared, recipe);
  lastHistories.set(shared, { key, history });
  return history;
}
