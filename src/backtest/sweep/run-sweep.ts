import { feeRatesOf } from "../../connectors/usual-terms.ts";
import { UserError } from "../../core/errors.ts";
import { beginJob } from "../../loading/watchdog/job-size.ts";
import type { BacktestRecord } from "../run-backtest.ts";
import type { BacktestSettings } from "../settings.ts";
import { DAY_MS } from "../../data/time/bar-time.ts";
import { type History, type HistoryRecipe, otherHistory } from "../histories/other-history.ts";
import { type Achieved, type Luck, type LuckOutcome, mostlyHolds, testLuck } from "../luck/luck.ts";
import { withPremises } from "../luck/premises.ts";
import { trialLogOf } from "../results/trial-log.ts";
import { inParallel, type Lane, Lanes } from "./lanes.ts";
import { endOfData, factsOf, openInputs } from "./run-variant.ts";
import { parametersText, RUNS_MAX, type Space } from "./space.ts";
import { type Crew, type FailedRun, type SweepPlan, SweepRunner, type Variant } from "./sweep-runner.ts";
import { checkNoneStopped, joinFolds, type Objective, type WalkForward } from "./walk-forward.ts";
import type { WalkedRecord } from "./walked-record.ts";
import { chooseByWindow } from "./ranking.ts";
import type { TableVerdict } from "../checks/table-checks.ts";
import { countWays, type ShortCutCounts, ShortCutWatch } from "./short-cut/short-cut-watch.ts";

export type { SweepPlan, Variant } from "./sweep-runner.ts";

export const SCORE_NAMES = {
  sharpe: "Sharpe ratio",
  sortino: "Sortino ratio",
  calmar: "Calmar ratio",
  totalReturn: "return",
};

export interface Sweep {
  readonly plan: SweepPlan;
  /** The plan's, or the return where that cannot name a winner. */
  readonly objective: Objective;
  /** In so many training windows, the plan's could not. */
  readonly windowsByReturn: number;
  /** The best first. A variant with a failed run is not among them. */
  readonly variants: readonly Variant[];
  readonly failures: readonly FailedRun[];
  readonly runs: number;
  readonly cached: number;
  /** So many more were made, and dropped because the start moved after them. */
  readonly repeated: number;
  /** Where all variants start and whose warm-up ends there, if that is later than the data begins. */
  readonly start: SweepRunner["start"];
  /** The best variant on the first seed. */
  readonly best: BacktestRecord;
  readonly walkForward: WalkForward | undefined;
  readonly luck?: Luck;
  /** Set if the strategy is a table. */
  readonly shortCut?: ShortCutCounts | undefined;
  /** Whether the short cut has given a wrong result, so that the sweep did without it. */
  readonly hasShortCutFault?: boolean;
  /** Of the best variant, if it is a table or a swarm with one. */
  readonly tableVerdict?: TableVerdict | undefined;
}

/** Searches an agent's parameters. The result does not depend on the threads or on what was cached. @throws {UserError} */
export async function runSweep(plan: SweepPlan): Promise<Sweep> {
  const series = factsOf(plan.inputs);
  beginJob(series);
  const spanMs = Math.max(...series.map(({ lastMs }) => lastMs)) - Math.min(...series.map(({ firstMs }) => firstMs));
  if (spanMs < (plan.walkForward?.trainDays ?? 0) * DAY_MS) throw tooShort(plan);
  await using lanes = new Lanes(plan, runsOfSweep(plan));
  const watch = new ShortCutWatch();
  const sweep = await watch.runSoundly(() => sweepWith(plan, { lanes: lanes.all, watch }));
  return { ...sweep, hasShortCutFault: watch.hasFault };
}

async function sweepWith(plan: SweepPlan, crew: Crew): Promise<Sweep> {
  const runner = new SweepRunner(plan, crew);
  await runner.search();
  await runner.fallBackOnReturns();
  const { objective, outcomes, start, failures, ranked: variants } = runner;
  const runs = outcomes.length;
  const cached = outcomes.filter((outcome) => "trial" in outcome && outcome.isCached).length;
  if (runs === 0) throw new UserError("--where: no combination of the parameters meets the conditions");
  if (variants.length === 0) throw new UserError(allFailedText(failures));
  const { record: best, tableVerdict } = await runner.rerunOfBest();
  const walkForward = await walkForwardOf(plan, runner, () => openInputs(plan.inputs), best);
  if (plan.walkForward !== undefined && walkForward === undefined) throw tooShort(plan);
  const windowsByReturn = chooseByWindow(runner.variants).filter(({ isByReturn }) => isByReturn).length;
  const counts = { runs, cached, repeated: runner.repeated, shortCut: countWays(runner.variants) };
  const sweep = {
    plan,
    objective,
    windowsByReturn,
    variants,
    failures,
    ...counts,
    start,
    best,
    walkForward,
    tableVerdict,
  };
  return plan.luck === undefined ? sweep : { ...sweep, luck: await luckOf(sweep, plan.luck, crew) };
}

/** How many backtests a search takes on one history, at most. */
export function runsOfSearch({
  space,
  search,
  trials,
  seeds,
}: Pick<SweepPlan, "space" | "search" | "trials" | "seeds">): number {
  return (search === "grid" ? space.size : Math.min(trials, space.size)) * seeds;
}

/** The same on the real history and those of the luck test. */
export function runsOfSweep(plan: Parameters<typeof runsOfSearch>[0] & Pick<SweepPlan, "luck">): number {
  return runsOfSearch(plan) * (1 + (plan.luck ?? 0));
}

/** Joins the variants that a walk-forward chooses. @param best the record of the best variant, if that is at hand */
async function walkForwardOf(
  plan: SweepPlan,
  runner: SweepRunner,
  openHistory: () => History,
  best?: BacktestRecord,
): Promise<WalkForward | undefined> {
  // In the order of the search: ties must not be broken by a ranking that knows the future.
  const chosen = chooseByWindow(runner.variants).map(({ variant }) => variant);
  if (plan.walkForward === undefined || chosen.length === 0) return undefined;
  const needed = [...new Set([runner.ranked[0], ...chosen])];
  const records = await runner.walkedRecordsOf(best === undefined ? needed : needed.slice(1));
  if (best !== undefined) records.unshift(best);
  const history = openHistory();
  const recordOf = (variant: Variant): WalkedRecord => records[needed.indexOf(variant)];
  const distinct = [...new Set(chosen)];
  const equityShares = await runner.equitySharesOf(distinct, distinct.map(recordOf));
  const choices = chosen.map((variant) => ({
    ...variant,
    record: recordOf(variant),
    equityShare: equityShares[distinct.indexOf(variant)],
  }));
  if (best !== undefined) checkNoneStopped(choices, plan.walkForward);
  const series = [history.bars, ...(history.others ?? [])].filter(({ role }) => role === undefined);
  return joinFolds(choices, plan.walkForward, costRateOf(records[0], plan.inputs.settings), series);
}

/** The lanes that search one history together. */
interface Team extends Pick<Lane, "opened"> {
  readonly own: readonly Lane[];
}

/** Repeats the whole search on each history, because the best of many variants is lucky more often than any one of them. */
function luckOf(sweep: Sweep, histories: number, { lanes, watch }: Crew): Promise<Luck> {
  const { plan, objective, start, best } = sweep;
  const real = openInputs(plan.inputs);
  const total = histories * sweep.runs;
  let done = 0;
  const onProgress = (): void => plan.onProgress?.(Math.min(++done, total), total);
  const searchOn = async (history: HistoryRecipe, { own }: Team): Promise<LuckOutcome> => {
    const runner = new SweepRunner({ ...plan, onProgress }, { lanes: own, watch }, { history, start, objective });
    await runner.search();
    if (runner.ranked.length === 0) return { failure: allFailedText(runner.failures) };
    return achievedBy(runner.ranked[0], await walkForwardOf(plan, runner, () => otherHistory(real, history)));
  };
  // A thread that stays with one history makes it, and its indicators, only once.
  const teamsFor = (count: number): Team[] =>
    Array.from(Map.groupBy(lanes, (_, at) => at % count).values(), (own) => ({ own, opened: own[0].opened }));
  const log = trialLogOf(best, { ...plan.inputs, runs: plan.runs });
  const repeated = sweep.variants.map(({ runs }) => runs[0].trial);
  return testLuck({
    subject: sweep.walkForward === undefined ? "search" : "walk-forward",
    scoreName: sweep.walkForward === undefined ? `best ${SCORE_NAMES[objective]}` : "out-of-sample Sharpe ratio",
    real: achievedBy(sweep.variants[0], sweep.walkForward),
    comparesReturns: mostlyHolds(sweep.walkForward?.record ?? best),
    period: { startMs: best.startMs, endMs: endOfData(plan.inputs) },
    barMs: best.barMs,
    histories,
    seed: plan.inputs.settings.seed,
    stopsEarly: plan.allHistories !== true,
    lanes: lanes.length / sweep.runs,
    withPremises: (counted) => withPremises(counted, { record: best, real, trials: { log, repeated } }),
    runAll: (recipes) => inParallel(teamsFor(recipes.length), recipes, searchOn),
  });
}

/** A walk-forward is judged by what it has traded out of sample. */
function achievedBy({ score, performance }: Variant, walkForward: WalkForward | undefined): Achieved {
  if (walkForward === undefined) return { score, totalReturn: performance.totalReturn };
  return { score: walkForward.sharpe, totalReturn: walkForward.totalReturn };
}

function tooShort({ walkForward }: SweepPlan): UserError {
  return new UserError(`--walk-forward: the runs have no trading day left after the first ${walkForward?.trainDays}`);
}

function allFailedText([{ parameters, seed, failure }]: readonly FailedRun[]): string {
  return `every variant failed, first ${parametersText({ ...parameters, seed })}: ${failure}`;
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

/** Markets have costs of their own, so the run's fills show what they come to. */
function costRateOf({ fills, costs }: WalkedRecord, settings: BacktestSettings): number {
  const traded = fills.reduce((sum, { price, qty, pointValue = 1 }) => sum + Math.abs(price * qty * pointValue), 0);
  return traded === 0
    ? feeRatesOf(settings, {}).taker + (settings.slippage ?? 0)
    : (costs.fees + costs.slippage) / traded;
}
