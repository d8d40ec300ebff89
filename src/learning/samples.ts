import { mean } from "../core/statistics/descriptive.ts";
import { fitLinear } from "./linear/fit-linear.ts";
import type { FitOptions } from "./linear/fit-linear.ts";
import type { LinearWeights } from "./linear/linear-model.ts";
import type { Predictor } from "./predictor.ts";

/** The features of one market at one time, and what followed. */
export interface Sample {
  readonly symbol: string;
  readonly timeMs: number;
  /** When the outcome became known. */
  readonly knownMs: number;
  /** NaN where a feature had no value. */
  readonly row: readonly number[];
  /** The logarithm of the later price over the price then. */
  readonly move: number;
  /** Half the spread at each end, as a share of the price; 0 on bars. */
  readonly spread: number;
}

export interface Fitted {
  readonly linear: LinearWeights;
  /** The mean label, which is the forecast without any feature. */
  readonly baseline: number;
}

/** The move, or for a classifier 1 if it is up and 0 if it is down. @returns NaN for a classifier if it is flat */
export function labelOf({ move }: Sample, output: Predictor["output"]): number {
  if (output === "values") return move;
  return move === 0 ? NaN : (Math.sign(move) + 1) / 2;
}

export function outputOf(kind: FitOptions["kind"]): Predictor["output"] {
  return kind === "logistic" ? "probabilities" : "values";
}

export function isComplete({ row, move }: Sample): boolean {
  return Number.isFinite(move) && row.every(Number.isFinite);
}

export function labelled(samples: readonly Sample[], output: Predictor["output"]): Sample[] {
  return samples.filter((sample) => !Number.isNaN(labelOf(sample, output)));
}

/** The probability of a rise, or the expected move. @returns NaN if a feature has no value */
export function forecastOf(predictor: Predictor, row: readonly number[]): number {
  return row.every(Number.isFinite) ? predictor.predict(row)[predictor.outputCount - 1] : NaN;
}

/** @param samples complete and labelled ones */
export function fitSamples(samples: readonly Sample[], options: FitOptions): Fitted {
  const rows = samples.map(({ row }) => row);
  const labels = samples.map((sample) => labelOf(sample, outputOf(options.kind)));
  return { linear: fitLinear(rows, labels, options), baseline: mean(labels) };
}
