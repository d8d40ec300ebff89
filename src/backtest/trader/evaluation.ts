import { DAY_MS, WEEK_MS } from "../../core/bar-interval.ts";
import { meanOrNull } from "../../core/statistics/descriptive.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import { pairedDifference, sideOf } from "../../results/performance/statistics/estimate.ts";
import type { Difference } from "../../results/performance/statistics/estimate.ts";
import { isGapBeyondDice, rangeText } from "../repeat/dice.ts";
import { edgesOf, returnsOf } from "../results/period-returns.ts";
import type { TraderRun } from "./run-trader.ts";

/** Shorter runs are divided into weeks. */
const MONTHS_FROM_MS = 180 * DAY_MS;
/** A random walk ends within this many standard deviations of its start a third of the time. */
const FLAT_DEVIATIONS = 0.43;
const VERDICTS = { above: "better", below: "worse", open: "no clear difference" } as const;

/** Returns are fractions; `traded` is the value of all fills. */
export interface Outcome {
  readonly totalReturn: number;
  readonly traded: number;
}

export interface Baselines {
  readonly trader: Outcome;
  readonly hold: Outcome;
  /** The worst first. */
  readonly random: readonly Outcome[];
  readonly randomBeaten: number;
}

export interface Regimes {
  readonly periodDays: number;
  /** A period is flat if the benchmark moved by no more than this. */
  readonly flatWithin: number;
  /** Mean returns of a period; null without one. */
  readonly rows: readonly ({ readonly market: string; readonly periods: number } & Record<
    "trader" | "hold" | "random",
    number | null
  >)[];
}

export interface Pairing {
  readonly weeklyGap: Difference;
  readonly verdict: (typeof VERDICTS)[keyof typeof VERDICTS];
  /** Why the gap says nothing about the traders, however steady it is. */
  readonly caveat?: string;
}

type Daily = Pick<TrackRecord, "daily">;

export function baselinesOf(record: TrackRecord, randoms: readonly TrackRecord[]): Baselines {
  const trader = outcomeOf(record);
  const random = randoms.map(outcomeOf).sort((a, b) => a.totalReturn - b.totalReturn);
  const [held] = returnsOf(record.daily, "price", [record.startMs, Infinity]);
  const randomBeaten = random.filter(({ totalReturn }) => totalReturn < trader.totalReturn).length;
  return { trader, hold: { totalReturn: held, traded: record.startingCash }, random, randomBeaten };
}

export function outcomeOf({ daily, startMs, fills }: TrackRecord): Outcome {
  const traded = fills.reduce((sum, { qty, price, pointValue = 1 }) => sum + Math.abs(qty * price * pointValue), 0);
  return { totalReturn: returnsOf(daily, "equity", [startMs, Infinity])[0], traded };
}

/** Sorts periods by what the benchmark did in them, which is known only afterwards. */
export function regimesOf({ daily }: Daily, randoms: readonly Daily[]): Regimes {
  const periodDays = (daily.timeMs.at(-1) ?? 0) - daily.timeMs[0] >= MONTHS_FROM_MS ? 30 : 7;
  const edges = edgesOf([daily], periodDays * DAY_MS);
  const [trader, hold] = [returnsOf(daily, "equity", edges), returnsOf(daily, "price", edges)];
  const random = randoms.map((each) => returnsOf(each.daily, "equity", edges));
  const squares = returnsOf(daily, "price", daily.timeMs).reduce((sum, change) => sum + change ** 2, 0);
  const flatWithin = FLAT_DEVIATIONS * Math.sqrt(squares / hold.length);
  const labels = hold.map((change) => (Math.abs(change) <= flatWithin ? "flat" : change > 0 ? "rising" : "falling"));
  const rows = ["rising", "falling", "flat"].map((market) => {
    const own = (returns: readonly number[]): number[] => returns.filter((_, at) => labels[at] === market);
    return {
      market,
      periods: own(hold).length,
      trader: meanOrNull(own(trader)),
      hold: meanOrNull(own(hold)),
      random: meanOrNull(random.flatMap(own)),
    };
  });
  return { periodDays, flatWithin, rows };
}

/** A few cents of model cost in every week would pass the test of a pairing. */
export function comparisonOf(first: TraderRun, second: TraderRun): Pairing {
  const pairing = pairingOf(first.record, second.record);
  const agree = (of: (run: TraderRun) => unknown): boolean => JSON.stringify(of(first)) === JSON.stringify(of(second));
  const open = (caveat: string): Pairing => ({ ...pairing, verdict: VERDICTS.open, caveat });
  const [a, b] = [first.lessons, second.lessons];
  if (
    !a.wereShown &&
    !b.wereShown &&
    agree(({ trader }) => [trader.isAnonymised, { ...trader.settings, lessons: null }])
  )
    return open(
      `lessons were not tested, since none was ever shown (reviews: ${a.reviews + b.reviews}, failed: ${a.failedReviews + b.failedReviews})`,
    );
  const [ours, theirs] = [first.repeat, second.repeat];
  if (ours !== undefined && theirs !== undefined && (ours.high > ours.low || theirs.high > theirs.low)) {
    if (isGapBeyondDice(sideOf(pairing.weeklyGap), ours.mean - theirs.mean, ours, theirs)) return pairing;
    return open(`its runs, from ${rangeText(ours)}, do not stand apart from the other's, from ${rangeText(theirs)}`);
  }
  return agree(({ record }) => record.fills.map(({ timeMs, side, qty, price }) => [timeMs, side, qty, price]))
    ? open("both made the same trades, so any gap is the model's cost")
    : pairing;
}

/** History has no seeds, so two traders are paired by week. */
export function pairingOf(first: Daily, second: Daily): Pairing {
  const edges = edgesOf([first.daily, second.daily], WEEK_MS);
  const weeklyGap = pairedDifference(returnsOf(first.daily, "equity", edges), returnsOf(second.daily, "equity", edges));
  return { weeklyGap, verdict: VERDICTS[sideOf(weeklyGap)] };
}
