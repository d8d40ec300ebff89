import { parentPort, workerData } from "node:worker_threads";
import { UserError } from "../../core/errors.ts";
import { loadFreshAgent } from "../../runs/inputs/agent-modules.ts";
import { type Performance, performanceOf } from "../../runs/performance/performance.ts";
import type { TrackRecord } from "../../runs/performance/track-record.ts";
import { type Trial, trialOf } from "../../runs/performance/trials.ts";
import { WATCH_STATE } from "../../runs/watchdog/watched-call.ts";
import { runBacktest } from "../backtest/run-backtest.ts";
import type { BacktestSettings } from "../backtest/settings.ts";
import type { Funding } from "../data/bar-types.ts";
import { type SpooledBars, spooledBars } from "../data/spooled-bars.ts";
import type { Value } from "./space.ts";

/** What all runs of a sweep share. */
export interface SweepInputs {
  readonly agentPath: string;
  readonly name: string;
  readonly bars: SpooledBars["source"];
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
  readonly record?: TrackRecord;
}

export type RunAnswer = RunSummary | { readonly failure: string };

parentPort?.postMessage(WATCH_STATE);
const { agentPath, name, funding, settings, bars: source } = workerData as SweepInputs;
const bars = spooledBars(source);
// What an agent logs would be repeated for every run.
for (const stream of [process.stdout, process.stderr]) stream.write = (): boolean => true;
parentPort?.on("message", (task: RunTask) => void run(task).then((answer) => parentPort?.postMessage(answer)));

async function run({ parameters, seed, needsRecord = false }: RunTask): Promise<RunAnswer> {
  try {
    const agent = await loadFreshAgent(agentPath);
    const record = runBacktest({
      ...settings,
      agent,
      name,
      bars,
      funding,
      seed,
      parameters: { ...settings.parameters, ...parameters },
    });
    const summary = {
      performance: performanceOf(record),
      trial: trialOf(record),
      equity: Float64Array.from(record.daily.equity),
    };
    return needsRecord ? { ...summary, record } : summary;
  } catch (error) {
    if (error instanceof UserError) return { failure: error.describe().replaceAll(/\?copy=\d+/g, "") };
    throw error;
  }
}
