import { relative } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { reloadFiles } from "../../runs/inputs/load-files.ts";
import { contestRuns } from "../../runs/kinds/run-files.ts";
import { kindOf, runMeantBy } from "../../runs/kinds/run-kinds.ts";
import { readOutline, replayRun } from "../../runs/replay-run.ts";
import { refuseContest, RunDirectory } from "../../runs/run-directory.ts";
import { stateOf } from "../../runs/state.ts";
import { forkRun } from "./fork.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { ProgressBar, showRun } from "../shell/progress.ts";
import { departureText, proofOf, proofText } from "./proof-text.ts";
import { replayFailure } from "./replay-failure.ts";
import { parsePoint } from "./replay-point.ts";
import { stateText } from "./state-text.ts";
import { createTerminal } from "../shell/terminal.ts";
import { announceStandIns } from "../../runs/inputs/stand-ins.ts";
import { historySections } from "../../runs/report/history-section.ts";
import { summarizeHistory } from "../../runs/summary/history-summary.ts";
import { sectionText } from "../simulate/summary-text.ts";

export interface ReplayCommandOptions {
  readonly until?: string | undefined;
  readonly fork?: boolean | undefined;
  readonly set: readonly string[];
  readonly agents?: string | undefined;
  readonly data?: string | undefined;
  readonly runs: string;
  /** Always refused. */
  readonly rules?: string | true | undefined;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm replay <run>`, for a run of any kind. @returns the exit code */
export async function replayCommand(path: string, options: ReplayCommandOptions): Promise<number> {
  if (options.rules !== undefined)
    throw new UserError("a replay takes its rules from the stored run, so it has no --rules: leave that out");
  const run = runMeantBy(path);
  const kind = kindOf(run);
  if (kind === undefined) return replayJournal(path, options);
  const { replay } = kind;
  if (typeof replay === "object") {
    const command = kind.describe?.(run).command;
    const ending = command === undefined ? "" : `:\n  ${printable(command)}`;
    throw new UserError(`${run} is ${kind.noun}, which cannot be replayed. ${replay.instead}${ending}`);
  }
  if (replay === "backtest") return (await import("../backtest/replay-backtest.ts")).replayBacktest(run, options);
  if (replay === "tapes" && (options.until ?? options.fork) === undefined)
    return (await import("../trade/parity-command.ts")).parityCommand(run, options);
  return replay === "each run" ? replayContest(run, options) : replayJournal(run, options);
}

async function replayContest(contest: string, options: ReplayCommandOptions): Promise<number> {
  if (options.until !== undefined || options.json === true) refuseContest(contest);
  const runs = contestRuns(contest);
  if (runs.length === 0) throw new UserError(`${contest} is a contest, but holds no journal of its runs`);
  for (const run of runs) {
    createTerminal(options).out(run);
    const exitCode = await replayJournal(run, options);
    if (exitCode !== ExitCode.ok) return exitCode;
  }
  return ExitCode.ok;
}

async function replayJournal(run: string, options: ReplayCommandOptions): Promise<number> {
  const { until, fork, set, data, json, quiet } = options;
  if (fork === true && until === undefined)
    throw new UserError("--fork needs --until: where does the new run part from the old one?");
  if (fork !== true && set.length > 0) throw new UserError("--set needs --fork: a replay changes nothing");
  const directory = RunDirectory.open(run);
  // Not `runs/latest`, which will point elsewhere.
  const name = relative(process.cwd(), directory.path);
  const outline = readOutline(directory.journal);
  const { manifest } = outline;
  const { scenario } = manifest;
  const point = until === undefined ? {} : parsePoint(until, scenario);
  const loaded = await reloadFiles(scenario, manifest.files, data, { run: directory.path, agents: options.agents });
  const terminal = createTerminal({ quiet });
  announceStandIns(outline.manifest.scenario, terminal);
  for (const section of historySections(summarizeHistory(scenario))) terminal.log(sectionText(section));
  const bar = new ProgressBar(terminal);
  const interrupt = onInterrupt();
  const startMs = performance.now();
  try {
    const replayed = await replayRun(directory.journal, outline, {
      factories: loaded.factories,
      recording: loaded.recording,
      clock: systemClock,
      signal: interrupt.signal,
      ...point,
      onProgress: showRun(bar, scenario),
    });
    bar.clear();
    const isInterrupted = interrupt.signal.aborted;
    const { departure } = replayed;
    if (fork === true && !isInterrupted) {
      if (departure !== undefined) terminal.log(departureText(departure));
      return await forkRun({ run: name, outline, loaded, replayed, options, terminal, signal: interrupt.signal });
    }
    const wallMs = performance.now() - startMs;
    const state = until === undefined ? undefined : stateOf(replayed.world);
    if (json === true) terminal.outJson({ ...proofOf(outline, replayed), wallMs, state });
    else
      terminal.out(
        [...(state === undefined ? [] : [stateText(state)]), proofText(outline, replayed, wallMs)].join("\n"),
      );
    if (isInterrupted) return ExitCode.interrupted;
    // A journal without an end proves what was asked for where it goes on beyond that.
    const isReached = outline.end !== undefined || replayed.world.kernel.nowNs < outline.lastTimeNs;
    const isWhole = replayed.proof === "equal" || (departure !== undefined && outline.end !== undefined);
    const isAsRequested = isWhole || (until !== undefined && isReached);
    return isAsRequested ? ExitCode.ok : ExitCode.inconclusive;
  } catch (error) {
    throw replayFailure(error, directory, manifest);
  } finally {
    bar.clear();
    interrupt.release();
  }
}
