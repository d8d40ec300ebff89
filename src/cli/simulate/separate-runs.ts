import { availableParallelism } from "node:os";
import { runAlone } from "../../lab/compare/run-alone.ts";
import { spanText } from "../../core/figure-text.ts";
import type { Summary } from "../../results/summary/summary.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { ProgressBar } from "../shell/progress.ts";
import { createTerminal } from "../shell/terminal.ts";

/** The arguments of a command, or a function that makes them once an earlier run of the list has ended. */
export type SeparateRun = readonly string[] | { readonly after: number; readonly args: () => readonly string[] };

/**
 * Runs `tradeswarm run` commands side by side, shows the progress, and keeps only their summaries.
 * @param onSummary may read the run's folder, which is removed afterwards
 * @returns false if interrupted
 * @throws {UserError} if a run does not finish; the others are stopped
 */
export async function runSeparately(
  commands: readonly SeparateRun[],
  options: {
    readonly workers?: number | undefined;
    readonly quiet?: boolean | undefined;
    readonly unconfirmed?: string | undefined;
  },
  onSummary: (summary: Summary, run: number, folder: string) => void,
): Promise<boolean> {
  const { workers = availableParallelism() } = options;
  const count = commands.length;
  const bar = new ProgressBar(createTerminal(options));
  const interrupt = onInterrupt();
  const failure = new AbortController();
  const signal = AbortSignal.any([interrupt.signal, failure.signal]);
  const startMs = performance.now();
  const waiting = [...commands.keys()];
  const running = new Map<number, Promise<void>>();
  const ended = new Set<number>();
  const isReady = (run: number): boolean => {
    const command = commands[run];
    return !("after" in command) || ended.has(command.after);
  };
  const fly = async (run: number): Promise<void> => {
    const command = commands[run];
    const args = "after" in command ? command.args() : command;
    await runAlone(args, { signal, unconfirmed: options.unconfirmed }, (summary, folder) =>
      onSummary(summary, run, folder),
    );
    const done = ended.add(run).size;
    // The first runs end at about the same time.
    const leftMs = ((performance.now() - startMs) / Math.max(done, Math.min(workers, count))) * (count - done);
    bar.update(done / count, `${done} of ${count} runs, about ${spanText(leftMs)} left`);
  };
  bar.update(0, `0 of ${count} runs`);
  while (waiting.length > 0 && !signal.aborted) {
    const place = running.size < workers ? waiting.findIndex(isReady) : -1;
    if (place < 0) {
      await Promise.race(running.values());
      continue;
    }
    const [run] = waiting.splice(place, 1);
    const flight = fly(run).catch((error: unknown) => failure.abort(error));
    running.set(
      run,
      flight.finally(() => running.delete(run)),
    );
  }
  await Promise.all(running.values());
  bar.clear();
  interrupt.release();
  if (interrupt.signal.aborted) return false;
  failure.signal.throwIfAborted();
  return true;
}
