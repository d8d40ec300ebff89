import { relative } from "node:path";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { systemClock } from "../../kernel/system-clock.ts";
import { departed } from "../../runs/departure-text.ts";
import { reopenRun } from "../../runs/reopen-run.ts";
import { contestRuns } from "../../results/kinds/run-files.ts";
import { kindOf, runMeantBy } from "../../results/kinds/run-kinds.ts";
import {
  type Departure,
  type JournalOutline,
  readOutline,
  type ReplayOptions,
  replayRun,
} from "../../runs/replay-run.ts";
import { refuseContest, RunDirectory } from "../../runs/run-directory.ts";
import { stateOf } from "../../runs/state.ts";
import { forkRun } from "./fork.ts";
import { onInterrupt } from "../shell/interrupt.ts";
import { ProgressBar, showRun } from "../shell/progress.ts";
import { departureProofOf, departureProofText, proofOf, proofText } from "./proof-text.ts";
import { replayFailure } from "./replay-failure.ts";
import { parsePoint } from "./replay-point.ts";
import { stateText } from "./state-text.ts";
import { createTerminal } from "../shell/terminal.ts";
import { announceStandIns } from "../../loading/inputs/stand-ins.ts";
import { historySections } from "../../results/report/history-section.ts";
import { summarizeHistory } from "../../results/summary/history-summary.ts";
import { sectionText } from "../simulate/summary-text.ts";

export interface ReplayCommandOptions {
  readonly until?: string | undefined;
  readonly fork?: boolean | undefined;
  readonly set: readonly string[];
  readonly keepLater?: boolean | undefined;
  readonly agents?: string | undefined;
  readonly data?: string | undefined;
  readonly runs: string;
  readonly json?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** `tradeswarm replay <run>`, for a run of any kind. @returns the exit code */
export async function replayCommand(path: string, options: ReplayCommandOptions): Promise<number> {
  if (options.keepLater === true && options.fork !== true)
    throw new UserError("--keep-later needs --fork: a replay repeats everything anyway");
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
  const terminal = createTerminal({ quiet });
  announceStandIns(outline.manifest.scenario, terminal);
  for (const section of historySections(summarizeHistory(scenario))) terminal.log(sectionText(section));
  const bar = new ProgressBar(terminal);
  const interrupt = onInterrupt();
  const startMs = performance.now();
  try {
    const { signal } = interrupt;
    const watching = { signal, onProgress: showRun(bar, scenario) };
    const whereabouts = { run: directory.path, data, agents: options.agents };
    const { loaded, departure, trial } = await reopenRun(directory.journal, outline, { ...whereabouts, ...watching });
    bar.clear();
    if (loaded === undefined) return reportDeparture(outline, departure, options);
    if (departure !== undefined && !isProven(point, departure)) return reportDeparture(outline, departure, options);
    const { factories, recording } = loaded;
    const replayed =
      (until === undefined ? trial : undefined) ??
      (await replayRun(directory.journal, outline, {
        factories,
        recording,
        clock: systemClock,
        ...watching,
        ...point,
      }));
    bar.clear();
    const isInterrupted = signal.aborted;
    if (fork === true && !isInterrupted)
      return await forkRun({ run: name, outline, loaded, replayed, point, options, terminal, signal });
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
    const isAsRequested = replayed.proof === "equal" || (until !== undefined && isReached);
    return isAsRequested ? ExitCode.ok : ExitCode.inconclusive;
  } catch (error) {
    throw replayFailure(error, directory, manifest);
  } finally {
    bar.clear();
    interrupt.release();
  }
}

/** Whether a point lies no later than the last matching hash. Further events may have that hash's time. */
function isProven(point: Pick<ReplayOptions, "untilNs" | "eventsMax">, departure: Departure): boolean {
  const { untilNs = Infinity, eventsMax = Infinity } = point;
  return eventsMax <= departure.provenEvents || untilNs < departure.provenNs;
}

/** @returns the exit code @throws {UserError} for a fork, whose first part would be made up */
function reportDeparture(outline: JournalOutline, departure: Departure, options: ReplayCommandOptions): number {
  const advice =
    departure.provenEvents === 0
      ? "no part of this run can be made again"
      : `this run can be made again only as far as --until ${departure.provenEvents}`;
  if (options.fork === true) throw departed(`--fork: ${advice}`, departure, outline.manifest);
  const terminal = createTerminal(options);
  if (options.json === true) terminal.outJson(departureProofOf(outline, departure));
  else terminal.out(departureProofText(outline, departure));
  if (options.until !== undefined) terminal.log(`--until: ${advice}`);
  return ExitCode.inconclusive;
}
