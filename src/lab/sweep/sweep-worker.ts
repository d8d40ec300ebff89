import { parentPort, workerData } from "node:worker_threads";
import { UserError } from "../../core/errors.ts";
import { loadFreshModule } from "../../runs/inputs/agent-modules.ts";
import { type Performance, performanceOf } from "../../runs/performance/performance.ts";
import type { TrackRecord } from "../../runs/performance/track-record.ts";
import { type Trial, trialOf } from "../../runs/performance/trials.ts";
import { WATCH_STATE } from "../../runs/watchdog/watched-call.ts";
import type { RecordedBook } from "../backtest/layers/recorded-book.ts";
import { runWithServices } from "../backtest/run-backtest.ts";
import type { BacktestSettings } from "../backtest/settings.ts";
import type { Funding } from "../data/bar-types.ts";
import { type SpooledBars, spooledBars } from "../data/spooled-bars.ts";
import type { Value } from "./space.ts";

/** What all runs of a sweep share. */
export interface SweepInputs {
  readonly agentPath: string;
  readonly name: string;
  readonly bars: SpooledBars["source"];
  readonly others?: readonly SpooledBars["source"][];
  readonly book?: RecordedBook | undefined;
  /** Of the data files. */
  readonly sha256: string;
  readonly funding: Funding | undefined;
  readonly settings: BacktestSettings;
}

export interface RunTask {
  readonly parameters: Readonly<Record<string, Value>>;
  readonly seed: number;
  readonly needsRecord?: boolean;
}

export interface RunSummary {
  readonly performance: Performance;
  readonly trial: Trial;
  /** At the start and at the end of each day. */
  readonly equity: Float64Array;
  /** Whether it was still warming up when the period began. */
  readonly lacksHistory?: boolean;
  readonly record?: TrackRecord;
}

export type RunAnswer = RunSummary | { readonly failure: string };

parentPort?.postMessage(WATCH_STATE);
const { agentPath, name, funding, settings, book, ...sources } = workerData as SweepInputs;
const [bars, ...others] = [sources.bars, ...(sources.others ?? [])].map((source) => spooledBars(source));
// What an agent logs would be repeated for every run.
for (const stream of [process.stdout, process.stderr]) stream.write = (): boolean => true;
parentPort?.on("message", (task: RunTask) => void run(task).then((answer) => parentPort?.postMessage(answer)));

async function run({ parameters, seed, needsRecord = false }: RunTask): Promise<RunAnswer> {
  try {
    const { create: agent, services } = await loadFreshModule(agentPath);
    const variant = { ...settings, seed, parameters: { ...settings.parameters, ...parameters } };
    const { record } = await runWithServices({ ...variant, agent, name, bars, others, book, funding }, services);
    const summary = {
      performance: performanceOf(record),
      trial: trialOf(record),
      lacksHistory: record.findings?.some(({ check }) => check === "history") === true,
      equity: Float64Array.from(record.daily.equity),
    };
    return needsRecord ? { ...summary, record } : summary;
  } catch (error) {
    if (error instanceof UserError) return { failure: error.describe().replaceAll(/\?copy=\d+/g, "") };
    throw error;
  }
}
