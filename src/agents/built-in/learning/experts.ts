import { assert } from "../../../core/assert.ts";
import { exp, ln } from "../../../core/portable-math.ts";
import type { RandomStream } from "../../../core/random.ts";

export const LEARNING_ALGORITHMS = ["hedge", "fixedShare", "exp3"] as const;
export type LearningAlgorithm = (typeof LEARNING_ALGORITHMS)[number];

export interface ExpertsOptions {
  readonly algorithm: LearningAlgorithm;
  /** N and T: how many experts there are, and for how many rounds the learning rate is tuned. */
  readonly experts: number;
  readonly rounds: number;
  /** m, for Fixed-Share: how often the best expert may change. */
  readonly switches?: number;
}

/**
 * Exponential weights over experts whose losses lie between 0 and 1. Whatever the losses, regret is at most
 *
 * - Hedge (Freund and Schapire 1997): sqrt(T ln N / 2), against the best expert;
 * - Fixed-Share (Herbster and Warmuth 1998): sqrt(T/2 ((m + 1) ln N + (T - 1) H(m / (T - 1)))), against the best sequence
 *   with m switches, where H is the binary entropy;
 * - Exp3 (Auer, Cesa-Bianchi, Freund and Schapire 2002): sqrt(2 T N ln N) in the mean, seeing only the expert it drew.
 */
export class Experts {
  readonly regretBound: number;
  readonly #isBandit: boolean;
  readonly #rate: number;
  readonly #share: number;
  /** Logarithms, so that an expert that is far behind can still come back. */
  readonly #logs: Float64Array;
  readonly #weights: Float64Array;
  readonly #played: Float64Array;

  constructor({ algorithm, experts, rounds, switches = 0 }: ExpertsOptions) {
    assert(experts >= 2 && rounds >= 2, "learning takes at least two experts and two rounds");
    const changes = algorithm === "fixedShare" ? Math.min(switches, (rounds - 1) / 2) : 0;
    const share = changes / (rounds - 1);
    const entropy = share === 0 ? 0 : -share * ln(share) - (1 - share) * ln(1 - share);
    const nats = (changes + 1) * ln(experts) + (rounds - 1) * entropy;
    this.#isBandit = algorithm === "exp3";
    this.regretBound = Math.sqrt(rounds * nats * (this.#isBandit ? 2 * experts : 0.5));
    this.#rate = (2 * nats) / this.regretBound;
    this.#share = share;
    this.#logs = new Float64Array(experts);
    this.#weights = new Float64Array(experts).fill(1 / experts);
    this.#played = new Float64Array(experts);
  }

  /** Begins a round. @returns weights that sum to 1, valid until `learn`; Exp3 puts all on one expert */
  choose(random: RandomStream): Readonly<Float64Array> {
    const weights = this.#weights;
    if (!this.#isBandit) return weights;
    let drawn = 0;
    for (let left = random.uniform() - weights[0]; left >= 0 && drawn < weights.length - 1;) left -= weights[++drawn];
    return this.#played.fill(0).fill(1, drawn, drawn + 1);
  }

  /** Ends a round. Exp3 reads only the loss of the expert that it drew. */
  learn(losses: ArrayLike<number>): void {
    const logs = this.#logs;
    const weights = this.#weights;
    let top = -Infinity;
    for (let expert = 0; expert < logs.length; expert++) {
      if (!this.#isBandit || this.#played[expert] === 1) {
        assert(losses[expert] >= 0 && losses[expert] <= 1, "a loss lies between 0 and 1");
        logs[expert] -= (this.#rate * losses[expert]) / (this.#isBandit ? weights[expert] : 1);
      }
      top = Math.max(top, logs[expert]);
    }
    let sum = 0;
    for (let expert = 0; expert < logs.length; expert++)
      sum += weights[expert] = exp(Math.max(-700, logs[expert] - top));
    for (let expert = 0; expert < logs.length; expert++) {
      weights[expert] = ((1 - this.#share) * weights[expert]) / sum + this.#share / logs.length;
      if (this.#share > 0) logs[expert] = ln(weights[expert]);
    }
  }
}
