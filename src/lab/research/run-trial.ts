import type { SharpeEstimate } from "../../runs/performance/statistics/probabilistic-sharpe.ts";
import { rerunChecks } from "../backtest/checks/rerun-checks.ts";
import { OrderTape } from "../backtest/order-tape.ts";
import { runBacktest } from "../backtest/run-backtest.ts";
import type { BacktestOptions, BacktestRecord } from "../backtest/run-backtest.ts";
import type { BacktestSettings } from "../backtest/settings.ts";
import { gridsOf } from "../data/bar-grids.ts";
import { DAY_MS } from "../data/bar-time.ts";
import type { BarChunk, Bars, Funding } from "../data/bar-types.ts";
import { blocksWithin, chunksOf, extentOf, spooledBars } from "../data/spooled-bars.ts";
import type { SpooledBars } from "../data/spooled-bars.ts";
import { edgeOf } from "./edge.ts";
import { proxyAgent } from "./sandbox/proxy-agent.ts";
import { checkedScript } from "./sandbox/subset.ts";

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
}

export interface TrialRun {
  readonly record: BacktestRecord;
  readonly edge: SharpeEstimate | null;
}

/** Backtests a strategy's text in the sandbox. @throws {UserError} if it is refused or fails */
export async function runTrial(job: TrialJob): Promise<TrialRun> {
  const { settings, cutMs, funding } = job;
  const script = checkedScript(job.code);
  const isTraining = job.part === "training";
  const series = job.series.flatMap((source) => (isTraining ? barsBefore(source, cutMs) : spooledBars(source)));
  const [bars, ...others] = series;
  const period = isTraining ? { funding: funding && fundingBefore(funding, cutMs) } : { funding, fromMs: cutMs };
  // The sandbox and its thread keep the time, so the agents' watchdog must not step in.
  const options = { ...settings, ...period, bars, others, timeoutMs: DAY_MS };
  const rerun = async (change: Partial<BacktestOptions>): Promise<BacktestRecord> =>
    runBacktest({ ...options, agent: await proxyAgent(script), ...change });
  const tape = new OrderTape();
  const record = await rerun({ onCommand: tape.onCommand });
  const checks = job.isChecked ? await rerunChecks({ record, checkpoints: tape.checkpoints, settings, rerun }) : [];
  // Defects are withheld from a trial, so it must not call the data clean. The reports list them.
  const own = (record.findings ?? []).filter(({ check }) => check !== "data");
  return {
    record: { ...record, findings: [...own, ...checks] },
    edge: edgeOf(record, series, settings),
  };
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
  return [
    { ...facts, ...extent, ...gridsOf(allChunks, {}), ...known, chunks, allChunks, source: { ...source, cutMs } },
  ];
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
