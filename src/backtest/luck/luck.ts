import { DAY_MS, type Period } from "../../core/bar-interval.ts";
import { correlation } from "../../core/statistics/descriptive.ts";
import { percentText, plural } from "../../runs/performance/figure-text.ts";
import { staysInvested } from "../../runs/performance/statistics/exposure.ts";
import { returnsOf } from "../../runs/performance/statistics/returns.ts";
import type { Finding, TrackRecord } from "../../runs/performance/track-record.ts";
import { HISTORY_RULES, type HistoryRecipe } from "../histories/other-history.ts";

export const LUCK = "luck";
/** A result beats luck if it is the best of every twenty. */
const ODDS = 20;
const DAYS_MIN = 30;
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
  /** On how many it did as well as on the real one. It includes the failed ones. */
  readonly asGood: number;
  readonly failed: number;
  /** `(asGood + 1) / (histories + 1)`, as the real history is one more. */
  readonly pValue: number | null;
  readonly real: Achieved;
  readonly scoreName: string;
  /** By the number of the history. */
  readonly outcomes: readonly LuckOutcome[];
  readonly method: string;
  /** The test's premises that fail for this run. */
  readonly doubts?: readonly Doubt[] | undefined;
  /** The estimated spread of each traded symbol whose closes bounce, as a fraction of the price. */
  readonly spreads?: Readonly<Record<string, number>> | undefined;
  /** The columns that Python's `series=` has computed anew for each history. */
  readonly recomputed?: readonly string[] | undefined;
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
  /** Gives an outcome for each history, in their order. */
  readonly runAll: (recipes: readonly HistoryRecipe[]) => Promise<readonly LuckOutcome[]>;
}

/** Counts the histories without an edge on which the same strategy or search does as well. */
export async function testLuck(test: LuckTest): Promise<Luck> {
  const { real, period, seed, scoreName, comparesReturns } = test;
  const lack = lackOfHistory(period, test.barMs, DAYS_MIN);
  const recipes = Array.from({ length: test.histories }, (_, at): HistoryRecipe => {
    return { kind: "flipped", seed, number: at + 1, fromMs: period.startMs };
  });
  const outcomes = lack === undefined ? await test.runAll(recipes) : [];
  const asGood = outcomes.filter((outcome) => isAsGood(outcome, real, comparesReturns)).length;
  const counts = {
    histories: outcomes.length,
    asGood,
    failed: outcomes.filter((outcome) => "failure" in outcome).length,
    pValue: outcomes.length === 0 ? null : (asGood + 1) / (outcomes.length + 1),
    real,
    scoreName,
    outcomes,
    method: HISTORY_RULES.flipped + (comparesReturns ? " A history with as high a return does as well too." : ""),
  };
  if (lack === undefined) return { ...judge(counts, test.subject), ...counts };
  return { verdict: "cannot tell", sentence: `The luck test cannot tell: ${lack}.`, ...counts };
}

/**
 * Whether a run does little but hold the market. A score alone would credit that where real prices bounce, because their days
 * are then calmer than the days of a copy.
 */
export function mostlyHolds(record: TrackRecord): boolean {
  const { equity, price } = record.daily;
  return staysInvested(record) || Math.abs(correlation(returnsOf(equity), returnsOf(price))) > HOLDING_CORRELATION;
}

function isAsGood(outcome: LuckOutcome, real: Achieved, comparesReturns: boolean): boolean {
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

type Judgement = Pick<Luck, "verdict" | "sentence">;

function judge(counts: Omit<Luck, keyof Judgement>, subject: LuckTest["subject"]): Judgement {
  const { histories, asGood, failed, real, outcomes } = counts;
  const allowed = Math.floor((histories + 1) / ODDS) - 1;
  const firstFailure = outcomes.find((outcome) => "failure" in outcome)?.failure.split("\n")[0];
  const found = `The same ${subject} did as well on ${asGood} of ${histories} histories without an edge`;
  const failures = failed === 0 ? "" : ` That counts ${failed} on which it failed, first with: ${firstFailure}`;
  const saying = (verdict: Luck["verdict"], meaning: string): Judgement => ({
    verdict,
    sentence: `${found}${meaning}.${failures}`,
  });
  if (allowed < 0) return saying("cannot tell", `, but so few cannot tell: it takes --luck ${ODDS - 1} or more`);
  if ((real.totalReturn ?? 0) <= 0)
    return saying("no profit", `, and on the real one it made no profit (${percentText(real.totalReturn)})`);
  if (asGood <= allowed) return saying("beats luck", ", so luck is an unlikely explanation");
  if (asGood - failed <= allowed) return saying("cannot tell", ", but the test cannot tell");
  return saying(
    "may be luck",
    `, so its result may be luck or the market's trend. To pass, ${allowed === 0 ? "none" : `at most ${allowed}`} may do as well`,
  );
}
