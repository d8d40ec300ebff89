import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import type { Performance } from "../../runs/performance/performance.ts";
import { deviation, mean } from "../../runs/performance/statistics/moments.ts";
import type { TrackRecord } from "../../runs/performance/track-record.ts";
import type { Trial } from "../../runs/performance/trials.ts";
import { beginJob } from "../../runs/watchdog/job-size.ts";
import type { BacktestSettings } from "../backtest/settings.ts";
import { DAY_MS } from "../data/bar-time.ts";
import { spooledBars } from "../data/spooled-bars.ts";
import { RunCache } from "./run-cache.ts";
import type { LateStart, RunTask, SweepInputs } from "./run-variant.ts";
import { SEARCHES } from "./searches.ts";
import { parametersAt, parametersText, RUNS_MAX } from "./space.ts";
import type { Point, Space } from "./space.ts";
import { SweepThread } from "./sweep-thread.ts";
import { joinFolds, trainingScores } from "./walk-forward.ts";
import type { Objective, WalkForward, Windows } from "./walk-forward.ts";

/** One is enough, unless a strategy warms up anew wherever it starts. */
const ALIGNMENTS_MAX = 2;

/** Where a backtest runs: on a thread or on another machine. */
type Lane = Pick<SweepThread, "run"> & Partial<Pick<SweepThread, "close">>;

export interface SweepPlan {
  readonly inputs: SweepInputs;
  readonly space: Space;
  readonly search: keyof typeof SEARCHES;
  readonly trials: number;
  /** Each variant runs on this many seeds, counted from the settings' seed. */
  readonly seeds: number;
  readonly objective: Objective;
  readonly walkForward?: Windows | undefined;
  readonly workers: number;
  /** Replaces the threads, and gets `workers` tasks at a time. */
  readonly remote?: Lane | undefined;
  /** The runs folder, which holds the cache. */
  readonly runs: string;
  /** False runs everything again, and renews the cache. */
  readonly cache: boolean;
  readonly signal?: AbortSignal;
  readonly onProgress?: (done: number, total: number) => void;
}

export interface SweepRun extends RunTask {
  readonly performance: Performance;
  readonly trial: Trial;
  readonly lacksHistory: boolean;
  readonly lateStart: LateStart | undefined;
  readonly isCached: boolean;
  readonly trainingScores: readonly number[];
}
export type FailedRun = RunTask & { readonly failure: string };
type Outcome = SweepRun | FailedRun;

/** One choice of parameters, with a run for each seed. */
export interface Variant extends Pick<RunTask, "parameters"> {
  readonly point: Point;
  readonly runs: readonly SweepRun[];
  /** Means over the seeds; null where any seed's figure is undefined. */
  readonly performance: Performance;
  readonly score: number | null;
  /** The score's standard deviation over the seeds. */
  readonly spread: number | null;
}

export interface Sweep {
  readonly plan: SweepPlan;
  /** The best first. A variant with a failed run is not among them. */
  readonly variants: readonly Variant[];
  readonly failures: readonly FailedRun[];
  readonly runs: number;
  readonly cached: number;
  /** Where all variants start and whose warm-up ends there, if that is later than the data begins. */
  readonly start: (LateStart & Pick<RunTask, "parameters">) | undefined;
  /** The best variant on the first seed. */
  readonly best: TrackRecord;
  readonly walkForward: WalkForward | undefined;
}

/** Searches an agent's parameters. The result does not depend on the threads or on what was cached. @throws {UserError} */
export async function runSweep(plan: SweepPlan): Promise<Sweep> {
  const { settings, bars, others = [] } = plan.inputs;
  const series = [bars, ...others].map((source) => spooledBars(source)).filter(({ role }) => role === undefined);
  beginJob(series);
  const spanMs = Math.max(...series.map(({ lastMs }) => lastMs)) - Math.min(...series.map(({ firstMs }) => firstMs));
  const windows = plan.walkForward;
  const tooShort = new UserError(
    `--walk-forward: the runs have no trading day left after the first ${windows?.trainDays}`,
  );
  if (windows !== undefined && spanMs < windows.trainDays * DAY_MS) throw tooShort;
  const runner = new SweepRunner(plan);
  try {
    await SEARCHES[plan.search]({ ...plan, seed: settings.seed, evaluate: (points) => runner.evaluate(points) });
    await runner.align();
    const { outcomes, start, variants: searched } = runner;
    const failures = outcomes.filter((outcome) => "failure" in outcome);
    const runs = outcomes.length;
    const cached = outcomes.filter((outcome) => "trial" in outcome && outcome.isCached).length;
    if (runs === 0) throw new UserError("--where: no combination of the parameters meets the conditions");
    if (searched.length === 0) {
      throw new UserError(
        `every variant failed, first ${parametersText({ ...failures[0].parameters, seed: failures[0].seed })}: ${failures[0].failure}`,
      );
    }
    const variants = searched.toSorted((a, b) => (b.score ?? -Infinity) - (a.score ?? -Infinity) || 0);
    // In the order of the search: ties must not be broken by a ranking that knows the future.
    const chosen = chooseByWindow(searched);
    if (windows !== undefined && chosen.length === 0) throw tooShort;
    const needed = [...new Set([variants[0], ...chosen])];
    const records = await runner.recordsOf(needed);
    const choices = chosen.map((variant) => ({ ...variant, record: records[needed.indexOf(variant)] }));
    const walkForward = windows && joinFolds(choices, windows, costRateOf(records[0], settings), series);
    return { plan, variants, failures, runs, cached, start, best: records[0], walkForward };
  } finally {
    await runner.close();
  }
}

/** @param fixed the parameters that are set @throws {UserError} if the options do not fit together */
export function checkSearch(
  {
    search,
    seeds,
    trials,
    walkForward,
  }: Pick<SweepPlan, "search" | "seeds" | "walkForward"> & { readonly trials?: number },
  { axes }: Space,
  fixed: readonly string[],
): void {
  if (axes.length === 0 && (seeds === 1 || search !== "grid"))
    throw new UserError("nothing to search: add a parameter, such as --vary fast=5..50:5");
  const both = axes.find(({ name }) => fixed.includes(name));
  if (both !== undefined) throw new UserError(`${both.name} is given to both --set and --vary`);
  if (trials !== undefined && search === "grid") throw new UserError("--trials needs --search random or direct");
  if ((trials ?? 0) > RUNS_MAX) throw new UserError(`--trials: expected at most ${RUNS_MAX}, found ${trials}`);
  if (walkForward !== undefined && search === "direct") {
    throw new UserError("--walk-forward needs --search grid or random: the optimiser would have seen the test days");
  }
}

class SweepRunner {
  start: Sweep["start"];
  /** In the order of the search. */
  readonly #outcomes = new Map<Point, readonly Outcome[]>();
  #done = 0;
  #total = 0;
  readonly #plan: SweepPlan;
  readonly #cache: RunCache | undefined;
  readonly #lanes: readonly Lane[];
  readonly #closing = new AbortController();

  constructor(plan: SweepPlan) {
    const signal = AbortSignal.any([this.#closing.signal, plan.signal ?? this.#closing.signal]);
    this.#plan = plan;
    const { agentPath } = plan.inputs;
    this.#cache = agentPath === undefined ? undefined : new RunCache(plan.runs, { ...plan.inputs, agentPath });
    this.#lanes = Array.from(
      { length: plan.workers },
      () => plan.remote ?? new SweepThread(plan.inputs, signal, plan.workers),
    );
  }

  get variants(): Variant[] {
    return Array.from(this.#outcomes.keys(), (point) => this.#variantAt(point) ?? []).flat();
  }

  get outcomes(): Outcome[] {
    return [...this.#outcomes.values()].flat();
  }

  async evaluate(points: readonly Point[]): Promise<(number | null)[]> {
    const { space, seeds, search, trials } = this.#plan;
    this.#total = (search === "direct" ? Math.min(trials, space.size) : points.length) * seeds;
    if (this.#total > RUNS_MAX) throw new UserError(`the sweep has ${this.#total} runs, expected at most ${RUNS_MAX}`);
    for (const point of points) this.#outcomes.set(point, []);
    await this.#runPoints(likelySlowest(points, space));
    await this.#runPoints(points.filter((point) => this.#isDue(point)));
    return points.map((point) => this.#variantAt(point)?.score ?? null);
  }

  /** Repeats the runs that began before the longest warm-up was known, so that all cover the same days. */
  async align(): Promise<void> {
    for (let round = 0; round < ALIGNMENTS_MAX; round++)
      await this.#runPoints([...this.#outcomes.keys()].filter((point) => this.#isDue(point)));
  }

  #isDue(point: Point): boolean {
    const outcomes = this.#outcomes.get(point) ?? [];
    return outcomes.every((outcome) => "trial" in outcome && outcome.fromMs !== this.start?.fromMs);
  }

  #variantAt(point: Point): Variant | undefined {
    const runs = (this.#outcomes.get(point) ?? []).filter((outcome) => "trial" in outcome);
    return runs.length < this.#plan.seeds ? undefined : variantOf(point, runs, this.#plan.objective);
  }

  /** The start moves only between calls, so that it does not depend on which thread is faster. */
  async #runPoints(points: readonly Point[]): Promise<void> {
    const { space, seeds, inputs, onProgress } = this.#plan;
    const tasks = points.flatMap((point) =>
      Array.from({ length: seeds }, (_, i) => ({
        parameters: parametersAt(space, point),
        seed: inputs.settings.seed + i,
        ...(this.start && { fromMs: this.start.fromMs }),
      })),
    );
    for (const point of points) this.#done -= this.#outcomes.get(point)?.length ?? 0;
    const outcomes = await this.#inParallel(tasks, async (task, lane) => {
      const outcome = await this.#run(task, lane);
      this.#done++;
      onProgress?.(this.#done, this.#total);
      return outcome;
    });
    for (const [at, point] of points.entries()) this.#outcomes.set(point, outcomes.slice(at * seeds, (at + 1) * seeds));
    for (const { lateStart, parameters } of outcomes.filter((outcome) => "trial" in outcome))
      if (lateStart !== undefined && lateStart.fromMs > (this.start?.fromMs ?? -Infinity))
        this.start = { ...lateStart, parameters };
  }

  /** Runs variants again for their trades, which also shows whether their results repeat. Only the first gets a report. */
  recordsOf(variants: readonly Variant[]): Promise<TrackRecord[]> {
    return this.#inParallel(variants, async (variant, lane) => {
      const [{ parameters, seed, fromMs, trial }] = variant.runs;
      const answer = await lane.run({
        parameters,
        seed,
        fromMs,
        needsRecord: true,
        isReported: variant === variants[0],
      });
      if ("failure" in answer) throw new UserError(`${parametersText(parameters)}: ${answer.failure}`);
      if (answer.trial.id !== trial.id) {
        throw new UserError(
          `${parametersText({ ...parameters, seed })} gave a different result when run again: use agent.random instead of Math.random or the clock, keep nothing on globalThis, and use --no-cache after changing a package or file that the agent reads`,
        );
      }
      assert(answer.record !== undefined, "the record was asked for");
      return answer.record;
    });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#lanes.map(async (lane) => lane.close?.()));
  }

  async #run(task: RunTask, lane: Lane): Promise<Outcome> {
    const { cache, walkForward, objective } = this.#plan;
    const known = cache ? this.#cache?.read(task) : undefined;
    const answer = known ?? (await lane.run(task));
    if ("failure" in answer) return { parameters: task.parameters, seed: task.seed, ...answer };
    if (known === undefined) this.#cache?.write(task, answer);
    const { performance, trial, equity, cashGrowth, lateStart, lacksHistory = false } = answer;
    return {
      ...task,
      performance,
      trial,
      lacksHistory,
      lateStart,
      isCached: known !== undefined,
      trainingScores: walkForward === undefined ? [] : trainingScores(equity, objective, walkForward, cashGrowth),
    };
  }

  async #inParallel<Item, Result>(
    items: readonly Item[],
    work: (item: Item, lane: Lane) => Promise<Result>,
  ): Promise<Result[]> {
    const results = new Array<Result>(items.length);
    const queue = items.entries();
    await Promise.all(
      this.#lanes.map(async (lane) => {
        for (const [i, item] of queue) results[i] = await work(item, lane);
      }),
    );
    return results;
  }
}

/** The points with the largest value of each parameter. Running them first usually finds the longest warm-up, and saves repeats. */
function likelySlowest(points: readonly Point[], { axes }: Space): Point[] {
  if (points.length === 0) return [];
  const largest = axes.map(({ values }, axis) =>
    points.reduce((best, point) => (values[point[axis]] >= values[best[axis]] ? point : best)),
  );
  return [...new Set(largest)];
}

function variantOf(point: Point, runs: readonly SweepRun[], objective: Objective): Variant {
  const valuesOf = (name: keyof Performance): number[] => runs.map(({ performance }) => performance[name] ?? NaN);
  const defined = (value: number): number | null => (Number.isNaN(value) ? null : value);
  const names = Object.keys(runs[0].performance) as (keyof Performance)[];
  const performance = {
    ...runs[0].performance,
    ...Object.fromEntries(names.map((name) => [name, defined(mean(valuesOf(name)))])),
  };
  const spread = defined(deviation(valuesOf(objective)));
  return { point, parameters: runs[0].parameters, runs, performance, score: performance[objective], spread };
}

function chooseByWindow(variants: readonly Variant[]): Variant[] {
  const best: { variant: Variant; score: number }[] = [];
  for (const variant of variants) {
    for (const window of variant.runs[0].trainingScores.keys()) {
      const score = mean(variant.runs.map((run) => run.trainingScores.at(window) ?? -Infinity));
      if (window === best.length || score > best[window].score) best[window] = { variant, score };
    }
  }
  return best.map(({ variant }) => variant);
}

/** Where instruments have fees of their own, the run's fills show what they come to. */
function costRateOf({ fills, costs }: TrackRecord, { fee, slippage, instruments }: BacktestSettings): number {
  const traded = fills.reduce((sum, { price, qty, pointValue = 1 }) => sum + Math.abs(price * qty * pointValue), 0);
  return (instruments === undefined || traded === 0 ? fee : costs.fees / traded) + slippage;
}
