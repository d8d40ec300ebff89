import { closeProcesses } from "../../backtest/host/close-processes.ts";
import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { Interrupted } from "../../backtest/engine/interruption.ts";
import { hereLane } from "../../backtest/sweep/here-lane.ts";
import { keepTables } from "../../loading/python/kept-tables.ts";
import { isPythonFile } from "../../loading/python/python-modules.ts";
import { CtrlC } from "./ctrl-c.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { type BacktestInputs, type BacktestSources, barsOf } from "../../backtest/inputs/backtest-inputs.ts";
import type { BacktestSettings } from "../../backtest/settings.ts";
import type { Workers } from "../../backtest/sweep/lanes.ts";
import { sweepInputsOf } from "../../backtest/sweep/run-variant.ts";
import { giveThreadsRoom, withJobFlags } from "../shell/collector-flags.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import type { ProgressBar } from "../shell/progress.ts";
import { unconfirmedOf } from "./luck-options.ts";
import { openFleet } from "./open-fleet.ts";

export interface WorkerFlags {
  readonly workers?: number | undefined;
  readonly queueUrl?: string | undefined;
  readonly confirmCost?: boolean | undefined;
  readonly cache?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

interface Job {
  readonly sources: BacktestSources;
  readonly inputs: BacktestInputs;
  readonly settings: BacktestSettings;
  readonly bar: ProgressBar;
  /** How many backtests it takes, at most. */
  readonly runs: number;
  /** Whether a script must run on other threads alone. Python has its own process, and so can never take this one down. */
  readonly needsShield?: boolean;
}

/** Lends the threads of this machine, or the workers of `--queue`. @throws {UserError} also at Ctrl-C */
export async function withWorkers<Result>(
  { sources, inputs, settings, bar, runs, needsShield = false }: Job,
  flags: WorkerFlags,
  work: (workers: Workers) => Promise<Result>,
): Promise<Result> {
  const { queueUrl } = flags;
  if (flags.workers !== undefined && queueUrl !== undefined)
    throw new UserError("with --queue, give --workers to tradeswarm worker");
  const { signal, release } = onInterrupt();
  using interruption = new CtrlC();
  try {
    await using fleet =
      queueUrl === undefined
        ? undefined
        : await openFleet(
            queueUrl,
            (await import("../../lab/fleet/pack-work.ts")).packAgent(sources, inputs, settings),
            { ...flags, bar, signal },
          );
    const agentPath = resolve(sources.agent);
    const ofRuns = { ...sweepInputsOf(agentPath, inputs, settings), agentPath };
    const mayRunHere = !needsShield || isPythonFile(agentPath);
    // The first run then takes over the process that has read a Python file's `bars`.
    using _ = keepTables();
    closeProcesses(inputs.agent);
    using forThreads = new DisposableStack();
    const workers: Workers = {
      beforeThreads: () => void forThreads.use(giveThreadsRoom()),
      inputs: ofRuns,
      here: mayRunHere ? hereLane(ofRuns, { interruption, signal }) : undefined,
      askModel: inputs.askModel,
      askService: fleet === undefined ? inputs.askService : undefined,
      unconfirmed: unconfirmedOf(flags),
      remote: fleet && {
        run: (task) => fleet.run({ kind: "sweep", ...task }),
        askWarmUp: (task) => fleet.run({ kind: "warm-up", ...task }),
      },
      workers: fleet?.lanes ?? Math.min(flags.workers ?? Infinity, availableParallelism()),
      signal,
      onProgress: (done, total) => bar.update(done / total, `${done} of ${total} runs${fleet?.status ?? ""}`),
      onDeclared: (done, total) => bar.update(0, `read the warm-up of ${done} of ${total} variants`),
    };
    return await withJobFlags(runs * barsOf(inputs), () => work(workers));
  } catch (error) {
    throw signal.aborted || error instanceof Interrupted
      ? new UserError("interrupted", { exitCode: ExitCode.interrupted })
      : error;
  } finally {
    bar.clear();
    release();
  }
}
