import { mean } from "../../core/statistics/descriptive.ts";
import type { Predictor } from "../../learning/predictor.ts";
import { labelOf, type Sample } from "../../learning/samples.ts";
import { aucTerms, correlationTerms, logLoss, squaredError } from "../../learning/scores.ts";
import { studentReach } from "../../results/performance/statistics/student.ts";

const BLOCKS_MAX = 20;
const BLOCK_HORIZONS = 5;
/** Six blocks. */
export const HORIZONS_MIN = 30;
const GROUPS = 10;

/** With its 95 % interval. */
export type Estimate = Readonly<Record<"value" | "low" | "high", number>>;

export interface Judgement {
  readonly verdict: "no skill" | "predicts, does not pay" | "pays after costs";
  /** The AUC of a classifier, or the correlation of a regression. */
  readonly score: Estimate;
  /** Of the rows whose price moved. */
  readonly directionRight: number;
  /** Brier's score for a classifier. */
  readonly squaredError: number;
  readonly logLoss: number | null;
  /** The share of the constant forecast's squared error that it removes. */
  readonly skill: number;
  /** The mean move in the forecast's direction, and what a round trip costs. */
  readonly grossBps: Estimate;
  readonly costBps: number;
  /** The rows whose expected move exceeds the costs, and their mean result after costs. */
  readonly trades: number;
  readonly netBps: Estimate | null;
  readonly calibration: readonly Readonly<Record<"rows" | "forecast" | "outcome", number>>[];
  readonly blocks: readonly { readonly fromMs: number; readonly score: number }[];
}

/** All of it is known before the test begins. */
export interface Yardstick {
  readonly output: Predictor["output"];
  readonly baseline: number;
  /** The means of the training rows. */
  readonly absoluteMove: number;
  readonly spread: number;
  /** Fees and slippage of a round trip. */
  readonly fees: number;
}

/** Judges forecasts of rows that the model has not seen. @param test by time, with at least `HORIZONS_MIN` horizons */
export function judgeForecasts(test: readonly Sample[], all: readonly number[], yardstick: Yardstick): Judgement {
  const { output, baseline, absoluteMove, spread, fees } = yardstick;
  const isClassifier = output === "probabilities";
  const hasLabel = (_: unknown, at: number): boolean => !Number.isNaN(labelOf(test[at], output));
  const [scored, forecasts] = [test.filter(hasLabel), all.filter(hasLabel)];
  const labels = scored.map((sample) => labelOf(sample, output));
  const count = Math.min(BLOCKS_MAX, Math.floor(horizonsIn(scored) / BLOCK_HORIZONS));
  const chance = isClassifier ? 0.5 : 0;
  const termsOf = isClassifier ? aucTerms : correlationTerms;
  const terms = termsOf(forecasts, labels).map((term) => chance + term);
  const score = estimate(terms, count);
  const error = squaredError(forecasts, labels);
  const skill =
    1 -
    error /
      squaredError(
        labels.map(() => baseline),
        labels,
      );

  const expected = all.map((forecast) => (isClassifier ? (2 * forecast - 1) * absoluteMove : forecast));
  const gross = test.map(({ move }, at) => 1e4 * (expected[at] > 0 ? move : -move));
  const costs = test.map((sample) => 1e4 * (fees + sample.spread));
  const isTraded = expected.map((move) => Math.abs(move) > fees + spread);
  const trades = isTraded.filter(Boolean).length;
  const net = gross.map((bps, at) => (isTraded[at] ? ((bps - costs[at]) * test.length) / trades : 0));
  const netBps = trades === 0 ? null : estimate(net, count);
  // In hindsight any walk reverts to its own mean, which flatters the score. It does not lower the error.
  const hasSkill = score.low > chance && skill > 0;
  const [blockForecasts, blockLabels] = [partsOf(forecasts, count), partsOf(labels, count)];
  const order = [...forecasts.keys()].sort((a, b) => forecasts[a] - forecasts[b]);
  return {
    verdict: hasSkill ? ((netBps?.low ?? 0) > 0 ? "pays after costs" : "predicts, does not pay") : "no skill",
    score: { ...score, high: Math.min(1, score.high) },
    directionRight: mean(gross.filter((bps) => bps !== 0).map((bps) => Number(bps > 0))),
    squaredError: error,
    logLoss: isClassifier ? logLoss(forecasts, labels) : null,
    skill,
    grossBps: estimate(gross, count),
    costBps: mean(costs),
    trades,
    netBps,
    calibration: partsOf(order, GROUPS).map((group) => ({
      rows: group.length,
      forecast: mean(group.map((at) => forecasts[at])),
      outcome: mean(group.map((at) => labels[at])),
    })),
    blocks: partsOf(scored, count).map(([{ timeMs }], at) => ({
      fromMs: timeMs,
      score: chance + mean(termsOf(blockForecasts[at], blockLabels[at])),
    })),
  };
}

/** How many of the rows could follow each other without overlap. */
export function horizonsIn(samples: readonly Sample[]): number {
  let [count, freeMs] = [0, -Infinity];
  for (const { timeMs, knownMs } of samples) if (timeMs >= freeMs) [count, freeMs] = [count + 1, knownMs];
  return count;
}

/** The method of batch means: rows depend on their neighbours, but long blocks of them hardly do. */
function estimate(terms: readonly number[], blocks: number): Estimate {
  const value = mean(terms);
  const variance = mean(partsOf(terms, blocks).map((block) => (mean(block) - value) ** 2)) / (blocks - 1);
  const reach = studentReach(0.95, blocks - 1) * Math.sqrt(variance);
  return { value, low: value - reach, high: value + reach };
}

function partsOf<Item>(items: readonly Item[], count: number): Item[][] {
  const startOf = (part: number): number => Math.floor((part * items.length) / count);
  return Array.from({ length: count }, (_, part) => items.slice(startOf(part), startOf(part + 1)));
}
