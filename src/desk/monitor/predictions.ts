import type { Nanos } from "../../core/units.ts";
import { NS_PER_MINUTE } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import type { Reference } from "../model/reference.ts";
import { midHalfTicks } from "../model/reference.ts";
import type { Roster } from "../model/roster.ts";

/** The maximum of pending predictions; further ones are not scored. */
export const PREDICTIONS_PENDING_MAX = 10_000;
/** The default horizon. */
const HORIZON_NS: Nanos = NS_PER_MINUTE;

interface Prediction {
  readonly strategy: number;
  readonly market: number;
  readonly side: Side;
  readonly midHalfTicks: number;
  readonly confidence: number | undefined;
  readonly dueNs: Nanos;
}

/** How the predictions of a strategy came out. */
export interface PredictionScore {
  right: number;
  wrong: number;
  /** The price was where it had been. */
  flat: number;
  /** The sum of all moves, in millionths, in the direction that was predicted. */
  moveMillionths: number;
  /** Brier's score: squared differences of confidence and outcome, of those predictions that had a confidence. */
  brierSum: number;
  brierCount: number;
}

/**
 * Scores each intent as a prediction that the price will move its way within its horizon. Denied intents count too,
 * since a denial does not affect the prediction.
 */
export class Predictions {
  /** By strategy. */
  readonly scores: readonly PredictionScore[];
  /** Predictions dropped because too many were pending. */
  unscored = 0;
  readonly #roster: Roster;
  readonly #references: readonly Reference[];
  readonly #pending: Prediction[] = [];

  constructor({ roster, references }: { roster: Roster; references: readonly Reference[] }) {
    this.#roster = roster;
    this.#references = references;
    this.scores = roster.strategies.map(() => ({
      right: 0,
      wrong: 0,
      flat: 0,
      moveMillionths: 0,
      brierSum: 0,
      brierCount: 0,
    }));
  }

  add({ agent, market, side, basis, madeNs, horizonNs, confidence }: Intent): void {
    const strategy = this.#roster.strategyOf[agent] ?? -1;
    // The house predicts nothing, and without a mid there is nothing to compare with.
    if (strategy < 0 || basis.midHalfTicks === 0) return;
    if (this.#pending.length >= PREDICTIONS_PENDING_MAX) {
      this.unscored++;
      return;
    }
    const dueNs = madeNs + (horizonNs ?? HORIZON_NS);
    this.#pending.push({ strategy, market, side, midHalfTicks: basis.midHalfTicks, confidence, dueNs });
  }

  /** Scores those whose time has come. Where a market has no mid just now, its predictions wait for one. */
  settle(nowNs: Nanos): void {
    let left = 0;
    for (const prediction of this.#pending) {
      const mid = prediction.dueNs > nowNs ? 0 : midHalfTicks(this.#references[prediction.market]);
      if (mid === 0) this.#pending[left++] = prediction;
      else this.#score(prediction, mid);
    }
    // In place: thousands wait where agents are busy, and they are looked through each second.
    this.#pending.length = left;
  }

  #score({ strategy, side, midHalfTicks: before, confidence }: Prediction, mid: number): void {
    const score = this.scores[strategy];
    const move = side === Side.buy ? mid - before : before - mid;
    if (move === 0) score.flat++;
    else if (move > 0) score.right++;
    else score.wrong++;
    score.moveMillionths += (move / before) * 1e6;
    if (confidence === undefined) return;
    const difference = confidence - (move > 0 ? 1 : 0);
    score.brierSum += difference * difference;
    score.brierCount++;
  }
}
