import { messageOf } from "../../agents/guard/isolation.ts";
import { UserError } from "../../core/errors.ts";
import { rerunChecks } from "../../backtest/checks/rerun-checks.ts";
import { OrderTape } from "../../backtest/orders/order-tape.ts";
import { runBacktest } from "../../backtest/run-backtest.ts";
import type { BacktestOptions, BacktestRecord } from "../../backtest/run-backtest.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import { gridsOf } from "../../data/series/bar-grids.ts";
import { DAY_MS } from "../../data/time/bar-time.ts";
import type { BarChunk, Bars, Funding } from "../../data/bar-types.ts";
import { blocksWithin, chunksOf, extentOf, spooledBars } from "../../data/series/spooled-bars.ts";
import type { SpooledBars } from "../../data/series/spooled-bars.ts";
import { type HistoryRecipe, otherHistory } from "../../backtest/histories/other-history.ts";
import { edgeOf, type TrialRun } from "./edge.ts";
import { hindsightFindings, type Reruns } from "./hindsight.ts";
import type { DateShift } from "./sandbox/date-shift.ts";
import { proxyAgent } from "./sandbox/proxy-agent.ts";
import { checkedScript } from "./sandbox/subset.ts";
import { scaledMarket } from "./scaled-prices.ts";

export interface TrialJob {
  readonly code: string;
  readonly series: readonly SpooledBars["source"][];
  readonly funding: Funding | undefined;
  readonly settings: BacktestSettings;
  /** Where the hold-out begins. */
  readonly cutMs: number;
  readonly part: "training" | "holdOut";
  /** Whether to add the findings that need reruns. */
  readonly isChecked: boolean;
  /** Whether to check for absolute dates and prices even without the other checks. */
  readonly checksHindsight?: boolean;
  /** Runs on this history instead of the real one, without any check. */
  readonly history?: HistoryRecipe;
}

export interface TrialFailure {
  readonly error: string;
  /** Set if the code failed before it saw any data. */
  readonly refused?: "code";
}

export type TrialAnswer = TrialRun | TrialFailure;

/** Backtests a strategy's text in the sandbox. */
export async function runTrial(job: TrialJob): Promise<TrialAnswer> {
  const sandbox = { hasSeenData: false };
  try {
    return await backtestCode(job, () => void (sandbox.hasSeenData = true));
  } catch (thrown) {
    const error = thrown instanceof UserError ? thrown.describe() : messageOf(thrown);
    return sandbox.hasSeenData ? { error } : { error, refused: "code" };
  }
}

async function backtestCode(job: TrialJob, onData: () => void): Promise<TrialRun> {
  const { settings, cutMs, funding } = job;
  const script = checkedScript(job.code);
  const isTraining = job.part === "training";
  const series = job.series.flatMap((source) => (isTraining ? barsBefore(source, cutMs) : spooledBars(source)));
  const [bars, ...others] = series;
  const period = isTraining ? { funding: funding && fundingBefore(funding, cutMs) } : { funding, fromMs: cutMs };
  // The sandbox and its thread keep the time, so the agents' watchdog must not step in.
  const options = { ...settings, ...period, bars, others, timeoutMs: DAY_MS };
  const rerun = async (change: Partial<BacktestOptions>, shift?: DateShift): Promise<BacktestRecord> =>
    runBacktest({ ...options, agent: await proxyAgent(script, { onData, shift }), ...change });
  const measure = async (change: Partial<BacktestOptions>, shift?: DateShift): Promise<TrialRun> => {
    const record = await rerun(change, shift);
    return { record, edge: edgeOf(record, [change.bars ?? bars, ...(change.others ?? others)], settings) };
  };
  if (job.history !== undefined) return measure({ ...otherHistory(options, job.history), plots: "none" });

  const tape = new OrderTape();
  const real = await measure({ onCommand: tape.onCommand });
  const { record } = real;
  const reruns: Reruns = {
    shifted: (shift) => measure({ plots: "none" }, shift),
    scaled: (scaling) => measure({ ...scaledMarket(options, scaling), plots: "none" }),
  };
  const hindsight = job.isChecked || job.checksHindsight === true ? await hindsightFindings(real, reruns) : [];
  const checks = job.isChecked
    ? await rerunChecks({ record, checkpoints: tape.checkpoints, settings, rerun: (change) => rerun(change) })
    : [];
  // Defects are withheld from a trial, so it must not call the data clean. The reports list them.
  const own = (record.findings ?? []).filter(({ check }) => check !== "data");
  return { ...real, record: { ...record, findings: [...own, ...checks, ...hindsight] } };
}

/** The series as if its file ended at the cut: even a tick or a defect could tell of later rows. */
export function barsBefore(source: SpooledBars["source"], cutMs: number): Bars[] {
  const { facts, spool } = source;
  const toMs = Math.min(facts.lastMs, cutMs - facts.intervalMs) + 1;
  const chunksFrom = (fromMs: number) => (): Iterable<BarChunk> => chunksOf(blocksWithin(spool, { fromMs, toMs }));
  const extent = extentOf(blocksWithin(spool, { fromMs: facts.firstMs, toMs }));
  if (extent.count === 0) return [];
  const known = {
    actions: facts.actions?.filter(({ timeMs }) => timeMs < toMs),
    holidays: facts.holidays?.filter((timeMs) => timeMs < toMs),
    defects: [],
    assumptions: [],
  };
  const [chunks, allChunks] = [chunksFrom(facts.firstMs), chunksFrom(-Infinity)];
  return [{ ...facts, ...extent, ...gridsOf(allChunks), ...known, chunks, allChunks, source: { ...source, cutMs } }];
}

function fundingBefore({ timeMs, rate, parts }: Funding, cutMs: number): Funding {
  const isKept = (_: number, at: number): boolean => timeMs[at] < cutMs;
  const moved = (index: number): number => timeMs.subarray(0, index).filter(isKept).length;
  return {
    timeMs: timeMs.filter(isKept),
    rate: rate.filter(isKept),
    defects: [],
    ...(parts && { parts: parts.map(({ symbol, from, to }) => ({ symbol, from: moved(from), to: moved(to) })) }),
  };
}
