import { DAY_MS, type Period } from "../../core/bar-interval.ts";
import { correlation } from "../../core/statistics/descriptive.ts";
import { percentText, plural } from "../../core/figure-text.ts";
import { staysInvested } from "../../results/performance/statistics/exposure.ts";
import { returnsOf } from "../../results/performance/statistics/returns.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import { HISTORY_RULES, type HistoryRecipe } from "../histories/other-history.ts";

export const LUCK = "luck";
/** A result beats luck if it is the best of every twenty. */
const ODDS = 20;
/** A test can stop only after a multiple of so many histories, so that the number of threads does not decide where. */
const ROUND = 8;
export const LUCK_DAYS_MIN = 30;
const BARS_MIN = 60;
/** Histories end at the real price only up to rounding, so returns that are this near, relative to their size, are equal. */
const RETURN_TOLERANCE = 0.01;
const HOLDING_CORRELATION = 0.95;

/** What a strategy or a search has achieved on one history. */
export interface Achieved {
  /** The Sharpe ratio, or what else was maximised. */
  readonly score: number | null;
  readonly totalReturn: number | null;
}

export type LuckOutcome = Achieved | { readonly failure: string };

/** A premise of the luck test that does not hold for a run. */
export interface Doubt {
  readonly cause: "column" | "spread" | "income" | "variants";
  /** The reason and the remedy. */
  readonly sentence: string;
}

export interface Luck {
  readonly verdict: "beats luck" | "may be luck" | "no profit" | "cannot tell";
  readonly sentence: string;
  /** How many histories without an edge were run. */
  readonly histories: number;
  /**
   * Set if it stopped before so many had been run, because the rest could not change the verdict. The other fields then
   * describe only the histories that were run.
   */
  readonly stoppedShortOf?: number | undefined;
  /** On how many it did as well as on the real one. It includes the failed ones. */
  readonly asGood: number;
  readonly failed: number;
  /** `(asGood + 1) / (histories + 1)`, as the real history is one more. A stopped test's is only a rough estimate. */
  readonly pValue: number | null;
  readonly real: Achieved;
  readonly scoreName: string;
  /** Set if a history also does as well if only its return is as high. */
  readonly comparesReturns?: boolean | undefined;
  /** By the number of the history. */
  readonly outcomes: readonly LuckOutcome[];
  readonly method: string;
  /** The test's premises that fail for this run. */
  readonly doubts?: readonly Doubt[] | undefined;
  /** The estimated spread of each traded symbol whose closes bounce, as a fraction of the price. */
  readonly spreads?: Readonly<Record<string, number>> | undefined;
}

export interface LuckTest {
  /** What is run again, in the sentence. */
  readonly subject: "strategy" | "search" | "walk-forward";
  readonly scoreName: string;
  readonly real: Achieved;
  /** Whether a history also does as well if only its return is as high. That is the stricter test. */
  readonly comparesReturns: boolean;
  /** The real run's, after its warm-up. */
  readonly period: Period;
  readonly barMs: number;
  readonly histories: number;
  readonly seed: number;
  /** Whether it stops once no further history can change the verdict. `runAll` then gets a part of them at a time. */
  readonly stopsEarly?: boolean | undefined;
  /** How many histories `runAll` can run at once. */
  readonly lanes?: number | undefined;
  /** Changes a verdict whose premises fail. */
  readonly withPremises?: ((counted: Luck) => Luck) | undefined;
  /** Gives an outcome for each history, in their order. */
  readonly runAll: (recipes: readonly HistoryRecipe[]) => Promise<readonly LuckOutcome[]>;
}

/** Counts the histories without an edge on which the same strategy or search does as well. */
export async function testLuck(test: LuckTest): Promise<Luck> {
  const { period, seed, histories, withPremises = (counted: Luck): Luck => counted } = test;
  const lack = lackOfHistory(period, test.barMs, LUCK_DAYS_MIN);
  const recipes = Array.from({ length: test.histories }, (_, at): HistoryRecipe => {
    return { kind: "flipped", seed, number: at + 1, fromMs: period.startMs };
  });
  if (lack !== undefined)
    return { verdict: "cannot tell", sentence: `The luck test cannot tell: ${lack}.`, ...countsOf([], test) };
  const outcomes = test.stopsEarly === true ? await runUntilSettled(recipes, test) : await test.runAll(recipes);
  const counts = countsOf(outcomes, test);
  const luck = withPremises({ ...judge(counts, test), ...counts });
  if (outcomes.length === histories) return luck;
  const stop = `The test stopped after ${outcomes.length} of ${histories}, since the rest could not change its verdict: --all-histories runs them all.`;
  return { ...luck, sentence: `${luck.sentence} ${stop}`, stoppedShortOf: histories };
}

/** A result that beats luck is never stopped, so its p-value is that of all histories. */
async function runUntilSettled(recipes: readonly HistoryRecipe[], test: LuckTest): Promise<LuckOutcome[]> {
  const { lanes = 1, withPremises = (counted: Luck): Luck => counted } = test;
  const standing = new Map<Verdict, Verdict>();
  const isSettled = (outcomes: readonly LuckOutcome[]): boolean => {
    const counts = countsOf(outcomes, test);
    const possible = possibleVerdicts(counts, test);
    if (possible.size === 1 && !possible.has("beats luck")) return true;
    // Which columns Python computes anew is known only once it has done so.
    if (counts.failed === counts.histories) return false;
    for (const verdict of possible)
      if (!standing.has(verdict)) standing.set(verdict, withPremises({ ...counts, verdict, sentence: "" }).verdict);
    return [...possible].every((verdict) => standing.get(verdict) === "cannot tell");
  };

  const outcomes: LuckOutcome[] = [];
  for (let count = ROUND; ; count += ROUND) {
    // Where there are many threads they run ahead, but never by more than has been needed so far.
    const ahead = Math.max(ROUND, ROUND * Math.floor(Math.min(lanes, outcomes.length) / ROUND));
    const due = outcomes.length < count ? recipes.slice(outcomes.length, outcomes.length + ahead) : [];
    if (due.length > 0) outcomes.push(...(await test.runAll(due)));
    const counted = outcomes.slice(0, count);
    if (count >= recipes.length || isSettled(counted)) return counted;
  }
}

/** Those that the test can still come to, if each further history may do worse, do as well, or fail. */
function possibleVerdicts({ histories, asGood, failed }: Counts, test: LuckTest): Set<Verdict> {
  const left = test.histories - histories;
  return new Set([
    verdictOf({ asGood, failed }, test),
    verdictOf({ asGood: asGood + left, failed }, test),
    verdictOf({ asGood: asGood + left, failed: failed + left }, test),
  ]);
}

function countsOf(outcomes: readonly LuckOutcome[], { real, scoreName, comparesReturns }: LuckTest): Counts {
  const asGood = outcomes.filter((outcome) => isAsGood(outcome, real, comparesReturns)).length;
  return {
    histories: outcomes.length,
    asGood,
    failed: outcomes.filter((outcome) => "failure" in outcome).length,
    pValue: outcomes.length === 0 ? null : (asGood + 1) / (outcomes.length + 1),
    real,
    scoreName,
    ...(comparesReturns && { comparesReturns }),
    outcomes,
    method: HISTORY_RULES.flipped + (comparesReturns ? " A history with as high a return does as well too." : ""),
  };
}

/**
 * Whether a run does little but hold the market. A score alone would credit that where real prices bounce, because their days
 * are then calmer than the days of a copy.
 */
export function mostlyHolds(record: TrackRecord): boolean {
  const { equity, price } = record.daily;
  return staysInvested(record) || Math.abs(correlation(returnsOf(equity), returnsOf(price))) > HOLDING_CORRELATION;
}

export function isAsGood(outcome: LuckOutcome, real: Achieved, comparesReturns: boolean): boolean {
  if ("failure" in outcome) return true;
  const realReturn = real.totalReturn ?? 0;
  const earnsAsMuch = (outcome.totalReturn ?? 0) >= realReturn - RETURN_TOLERANCE * Math.abs(realReturn);
  return (outcome.score ?? -Infinity) >= (real.score ?? -Infinity) || (comparesReturns && earnsAsMuch);
}

/** @returns what is missing for a verdict, in words */
export function lackOfHistory({ startMs, endMs }: Period, barMs: number, daysMin: number): string | undefined {
  const neededDays = Math.max(daysMin, Math.ceil((BARS_MIN * barMs) / DAY_MS));
  const days = Math.floor((endMs - startMs) / DAY_MS);
  if (days >= neededDays) return undefined;
  return `it needs ${plural(neededDays, "day")} of data after the warm-up, and has ${plural(days, "day")}`;
}

export function luckFinding({ verdict, sentence }: Luck): Finding {
  if (verdict === "cannot tell") return { check: LUCK, severity: "not checked", sentence };
  return { check: LUCK, severity: verdict === "beats luck" ? "passed" : "warning", sentence };
}

type Verdict = Luck["verdict"];
type Judgement = Pick<Luck, "verdict" | "sentence">;
type Counts = Omit<Luck, keyof Judgement>;

/** How many of so many histories may do as well. It is -1 if they are too few. */
function allowedOf(histories: number): number {
  return Math.floor((histories + 1) / ODDS) - 1;
}

function verdictOf({ asGood, failed }: Pick<Counts, "asGood" | "failed">, { histories, real }: LuckTest): Verdict {
  const allowed = allowedOf(histories);
  if (allowed < 0) return "cannot tell";
  if ((real.totalReturn ?? 0) <= 0) return "no profit";
  if (asGood <= allowed) return "beats luck";
  return asGood - failed <= allowed ? "cannot tell" : "may be luck";
}

function judge(counts: Counts, test: LuckTest): Judgement {
  const { histories, asGood, failed, real, outcomes } = counts;
  const allowed = allowedOf(test.histories);
  const ofAll = histories < test.histories ? ` of ${test.histories}` : "";
  const meanings: Record<Verdict, string> = {
    "cannot tell":
      allowed < 0 ? `but so few cannot tell: it takes --luck ${ODDS - 1} or more` : "but the test cannot tell",
    "no profit": `and on the real one it made no profit (${percentText(real.totalReturn)})`,
    "beats luck": "so luck is an unlikely explanation",
    "may be luck": `so its result may be luck or the market's trend. To pass, ${allowed === 0 ? "none" : `at most ${allowed}`}${ofAll} may do as well`,
  };
  const verdict = verdictOf(counts, test);
  const firstFailure = outcomes.find((outcome) => "failure" in outcome)?.failure.split("\n")[0];
  const found = `The same ${test.subject} did as well on ${asGood} of ${histories} histories without an edge`;
  const failures = failed === 0 ? "" : ` That counts ${failed} on which it failed, first with: ${firstFailure}`;
  return { verdict, sentence: `${found}, ${meanings[verdict]}.${failures}` };
}
