// What a backtest would wait for before its first decision, and where that wait ends, without playing the rest.
import { swarmOf } from "../../loading/inputs/swarm-module.ts";
import type { BarQuestion } from "../model-calls/answers.ts";
import type { BacktestOptions } from "../backtest-record.ts";
import type { Asking, Pace } from "../host/bar-mail.ts";
import type { LateStart } from "./fair-start.ts";
import { playInStep } from "./play.ts";
import { speltAsBars } from "../inputs/spellings.ts";
import { type Stage, stageOf } from "./stage.ts";
import { recordOf, start } from "./started-backtest.ts";
import { planSwarm } from "../swarm/member-options.ts";
import { MemberRun } from "../swarm/member-run.ts";
import { PlotBoard } from "../swarm/plot-board.ts";

export interface WarmUpNeeds {
  /** How many bars it needs of each kind, such as those of one interval. More of any kind never ends a warm-up sooner. */
  readonly bars: Readonly<Record<string, number>>;
  /** Whether it also waits for a value from the user's code, which can take any time. */
  readonly waitsForCode: boolean;
}

export interface ProbedStart {
  /** False if the strategy has a question for a service or a model before it is warm. A probe asks neither. */
  readonly isKnown: boolean;
  readonly lateStart?: LateStart | undefined;
}

/** A backtest, or a member's, that is played close by close. */
type Stepped = Pick<MemberRun, "weight" | "stage" | "started" | "pausedMs" | "playToNextClose" | "finish">;

const PAUSE: readonly BarQuestion[] = [];

/** Makes the agents, and calls none of their handlers. `closeProcesses` must follow. @throws {UserError} */
export function declaredNeeds(options: BacktestOptions): WarmUpNeeds {
  const isSwarm = swarmOf(options.agent) !== undefined;
  const stages = isSwarm ? membersOf(options, new PlotBoard()).map(({ stage }) => stage) : [stageOfOne(options)];
  const bars: Record<string, number> = {};
  let waitsForCode = false;
  for (const { name, agents, columns: served, bookPeriod } of stages)
    for (const { universe, columns = [] } of bookPeriod === undefined ? agents : []) {
      for (const [kind, count] of universe?.warmUp.needs() ?? [])
        bars[`${name} ${kind}`] = Math.max(count, bars[`${name} ${kind}`] ?? 0);
      waitsForCode ||= universe?.warmUp.waitsForFunction === true;
      waitsForCode ||= columns.some((column) => served.isOfMember(column.name));
    }
  return { bars, waitsForCode };
}

/**
 * Plays a backtest until the start of its record is known. `closeProcesses` must follow.
 * @throws {UserError} as the backtest would, if it fails by then or never gets warm
 */
export function probeStart(options: BacktestOptions): ProbedStart {
  const runs = steppedRunsOf(options);
  const funded = runs.filter(({ weight }) => weight > 0);
  // A swarm starts with its earliest member. One with longer bars may get warm later, on a bar that opened earlier.
  const marginMs = 2 * Math.max(...funded.map(({ stage }) => stage.barMs));
  const isWaiting = ({ started }: Stepped): boolean => started.fairStart.isWaiting;
  let playing = runs;
  while (playing.length > 0) {
    const closeMs = Math.min(...playing.map(({ pausedMs }) => pausedMs));
    if (!funded.some(isWaiting) || closeMs > earliestStartOf(funded).fromMs + marginMs) break;
    for (const run of playing.filter(({ pausedMs }) => pausedMs === closeMs)) {
      const hasQuestion = run.playToNextClose().next().done !== true;
      if (hasQuestion && (isWaiting(run) || run.weight === 0)) return { isKnown: false };
      if (hasQuestion || run.pausedMs === Infinity) playing = playing.filter((other) => other !== run);
    }
  }
  if (funded.every(isWaiting)) for (const run of runs) run.finish();
  return { isKnown: true, lateStart: earliestStartOf(funded).lateStart };
}

/** Among the runs that are warm. */
function earliestStartOf(runs: readonly Stepped[]): { fromMs: number; lateStart: LateStart | undefined } {
  let earliest: ReturnType<typeof earliestStartOf> = { fromMs: Infinity, lateStart: undefined };
  for (const { stage, started } of runs) {
    const { isWaiting, lateStart } = started.fairStart;
    const fromMs = lateStart?.fromMs ?? stage.startMs;
    if (!isWaiting && fromMs < earliest.fromMs) earliest = { fromMs, lateStart };
  }
  return earliest;
}

/** In the order in which they decide at a common close. */
function steppedRunsOf(options: BacktestOptions): Stepped[] {
  if (swarmOf(options.agent) === undefined) return [steppedAlone(options)];
  const board = new PlotBoard();
  return board.connect(membersOf(options, board));
}

function membersOf(options: BacktestOptions, board: PlotBoard): MemberRun[] {
  return planSwarm(options).members.map(
    (member) => new MemberRun(member, { plottedColumn: (request) => board.open(member.name, request) }),
  );
}

function stageOfOne(options: BacktestOptions): Stage {
  return stageOf(speltAsBars(options));
}

function steppedAlone(options: BacktestOptions): Stepped {
  const stage = stageOfOne(options);
  const started = start(stage, options);
  const pace: Pace = {
    pausesTwice: false,
    pauseAt(closeMs) {
      run.pausedMs = closeMs;
      return PAUSE;
    },
    onDecided: () => undefined,
  };
  const playing = started.portfolio?.playInStep(pace) ?? playInStep(started.sleeves[0], stage, pace);
  const run: Stepped = {
    weight: 1,
    stage,
    started,
    pausedMs: -Infinity,
    *playToNextClose(): Asking<void> {
      let step = playing.next();
      while (step.done !== true && step.value !== PAUSE) step = playing.next(yield step.value);
      if (step.done === true) run.pausedMs = Infinity;
    },
    finish: () => recordOf(stage, started),
  };
  return run;
}
