import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { deviation, mean } from "../../core/statistics/descriptive.ts";
import type { Performance } from "../../runs/performance/performance.ts";
import type { Trial } from "../../runs/performance/trials.ts";
import type { BacktestRecord } from "../run-backtest.ts";
import type { HistoryRecipe } from "../histories/other-history.ts";
import { inParallel, type Lane, type Workers } from "./lanes.ts";
import { RunCache } from "./run-cache.ts";
import type { LateStart, RunTask } from "./run-variant.ts";
import { SEARCHES } from "./searches.ts";
import { parametersAt, parametersText, type Point, RUNS_MAX, type Space } from "./space.ts";
import { type Objective, trainingScores, type Windows } from "./walk-forward.ts";
import { needsReturns, type Scored } from "./ranking.ts";

/** One is enough, unless a strategy warms up anew wherever it starts. */
const ALIGNMENTS_MAX = 2;

export interface SweepPlan extends Workers {
  readonly space: Space;
  readonly search: keyof typeof SEARCHES;
  readonly trials: number;
  /** Each variant runs on this many seeds, counted from the settings' seed. */
  readonly seeds: number;
  readonly objective: Objective;
  readonly walkForward?: Windows | undefined;
  /** On how many histories without an edge the search is repeated. */
  readonly luck?: number | undefined;
  /** The runs folder, which holds the cache. */
  readonly runs: string;
  /** False runs everything again, and renews the cache. */
  readonly cache: boolean;
}

export interface SweepRun extends RunTask {
  readonly performance: Performance;
  readonly trial: Trial;
  readonly fills: number;
  readonly lacksHistory: boolean;
  readonly lateStart: LateStart | undefined;
  readonly isCached: boolean;
  readonly training: readonly Scored[];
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

type Start = (LateStart & Pick<RunTask, "parameters">) | undefined;

/** Searches the parameters on one history. */
export class SweepRunner {
  start: Start;
  /** What `ranked` goes by. Each training window falls back on the return by itself. */
  objective: Objective;
  /** After the search: in its order, and with the best first. A variant with a failed run is not among them. */
  variants: readonly Variant[] = [];
  ranked: readonly Variant[] = [];
  /** In the order of the search. */
  readonly #outcomes = new Map<Point, readonly Outcome[]>();
  #done = 0;
  #total = 0;
  readonly #plan: SweepPlan;
  readonly #cache: RunCache | undefined;
  readonly #lanes: readonly Lane[];
  readonly #history: Pick<RunTask, "history">;

  /** @param other a history in place of the real one. Its runs are not cached, as they would fill the disk. */
  constructor(
    plan: SweepPlan,
    lanes: readonly Lane[],
    other?: { history: HistoryRecipe; start: Start; objective: Objective },
  ) {
    const { agentPath } = plan.inputs;
    const isCached = agentPath !== undefined && other === undefined;
    this.#plan = plan;
    this.#cache = isCached ? new RunCache(plan.runs, { ...plan.inputs, agentPath }) : undefined;
    this.#lanes = lanes;
    this.#history = other === undefined ? {} : { history: other.history };
    this.start = other?.start;
    this.objective = other?.objective ?? plan.objective;
  }

  get failures(): FailedRun[] {
    return this.outcomes.filter((outcome) => "failure" in outcome);
  }

  get outcomes(): Outcome[] {
    return [...this.#outcomes.values()].flat();
  }

  async search(): Promise<void> {
    const plan = this.#plan;
    const { seed } = plan.inputs.settings;
    await SEARCHES[plan.search]({ ...plan, seed, evaluate: (points) => this.#evaluate(points) });
    await this.#align();
    this.#rank();
  }

  /** Ranks by return if the objective cannot name a winner. The optimiser, which has followed the objective, starts again. */
  async fallBackOnReturns(): Promise<void> {
    const scored = this.variants.map(({ score, performance }) => ({
      score,
      totalReturn: performance.totalReturn ?? 0,
    }));
    if (this.objective === "totalReturn" || !needsReturns(scored)) return;
    this.objective = "totalReturn";
    this.#rank();
    if (this.#plan.search !== "direct") return;
    this.#outcomes.clear();
    this.#done = 0;
    await this.search();
  }

  #rank(): void {
    this.variants = Array.from(this.#outcomes.keys(), (point) => this.#variantAt(point) ?? []).flat();
    this.ranked = this.variants.toSorted((a, b) => (b.score ?? -Infinity) - (a.score ?? -Infinity) || 0);
  }

  async #evaluate(points: readonly Point[]): Promise<(number | null)[]> {
    const { space, seeds, search, trials } = this.#plan;
    this.#total = (search === "direct" ? Math.min(trials, space.size) : points.length) * seeds;
    if (this.#total > RUNS_MAX) throw new UserError(`the sweep has ${this.#total} runs, expected at most ${RUNS_MAX}`);
    for (const point of points) this.#outcomes.set(point, []);
    await this.#runPoints(likelySlowest(points, space));
    await this.#runPoints(points.filter((point) => this.#isDue(point)));
    return points.map((point) => this.#variantAt(point)?.score ?? null);
  }

  /** Repeats the runs that began before the longest warm-up was known, so that all cover the same days. */
  async #align(): Promise<void> {
    for (let round = 0; round < ALIGNMENTS_MAX; round++)
      await this.#runPoints([...this.#outcomes.keys()].filter((point) => this.#isDue(point)));
  }

  #isDue(point: Point): boolean {
    const outcomes = this.#outcomes.get(point) ?? [];
    return outcomes.every((outcome) => "trial" in outcome && outcome.fromMs !== this.start?.fromMs);
  }

  #variantAt(point: Point): Variant | undefined {
    const runs = (this.#outcomes.get(point) ?? []).filter((outcome) => "trial" in outcome);
    return runs.length < this.#plan.seeds ? undefined : variantOf(point, runs, this.objective);
  }

  /** The start moves only between calls, so that it does not depend on which thread is faster. */
  async #runPoints(points: readonly Point[]): Promise<void> {
    const { space, seeds, inputs, onProgress } = this.#plan;
    const tasks = points.flatMap((point) =>
      Array.from({ length: seeds }, (_, i) => ({
        parameters: parametersAt(space, point),
        seed: inputs.settings.seed + i,
        ...this.#history,
        ...(this.start && { fromMs: this.start.fromMs }),
      })),
    );
    for (const point of points) this.#done -= this.#outcomes.get(point)?.length ?? 0;
    const outcomes = await inParallel(this.#lanes, tasks, async (task, lane) => {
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
  recordsOf(variants: readonly Variant[]): Promise<BacktestRecord[]> {
    return inParallel(this.#lanes, variants, async (variant, lane) => {
      const [first] = variant.runs;
      const { parameters, seed, fromMs, trial, answers = this.#cache?.read(first)?.answers } = first;
      const answer = await lane.run({
        parameters,
        seed,
        fromMs,
        ...this.#history,
        ...(answers !== undefined && { answers }),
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

  async #run(task: RunTask, lane: Lane): Promise<Outcome> {
    const { cache, walkForward, objective } = this.#plan;
    // Advisers have their own cache, whose answers must count towards the cap.
    const known = cache && this.#plan.askModel === undefined ? this.#cache?.read(task) : undefined;
    const answer = known ?? (await lane.run(task));
    if ("failure" in answer) return { parameters: task.parameters, seed: task.seed, ...answer };
    if (known === undefined) this.#cache?.write(task, answer);
    const { performance, trial, fills, equity, cashGrowth, lateStart, lacksHistory = false } = answer;
    return {
      ...task,
      performance,
      trial,
      fills,
      lacksHistory,
      lateStart,
      ...(this.#cache === undefined && answer.answers !== undefined && { answers: answer.answers }),
      isCached: known !== undefined,
      training: walkForward === undefined ? [] : trainingScores(equity, objective, walkForward, cashGrowth),
    };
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
