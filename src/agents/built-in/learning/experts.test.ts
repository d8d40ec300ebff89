import { expect, test } from "vitest";

import { RandomStream } from "../../../core/random.ts";
import type { LearningAlgorithm } from "./experts.ts";
import { Experts } from "./experts.ts";

const SIZE = { experts: 8, rounds: 5_000, switches: 4 };

type Loss = (at: { expert: number; round: number; random: RandomStream; weights: Readonly<Float64Array> }) => boolean;

const steady: Loss = ({ expert, random }) => random.chance(expert === 3 ? 0.3 : 0.5);
const switching: Loss = ({ expert, round, random }) => random.chance(expert === Math.floor(round / 1_000) ? 0.3 : 0.5);
const hostile: Loss = ({ expert, weights }) => weights[expert] >= 1 / 8 && expert !== 7;

/** Against the best expert of each of so many equal periods. */
function regret(algorithm: LearningAlgorithm, loses: Loss, { periods = 1, seed = 1 } = {}): number {
  const learner = new Experts({ algorithm, ...SIZE });
  const random = RandomStream.named(seed, "experts", "losses");
  const totals = Array.from({ length: periods }, () => new Float64Array(8));
  const losses = new Float64Array(8);
  let paid = 0;
  for (let round = 0; round < SIZE.rounds; round++) {
    const weights = learner.choose(random);
    for (let expert = 0; expert < 8; expert++) {
      losses[expert] = Number(loses({ expert, round, random, weights }));
      paid += weights[expert] * losses[expert];
      totals[Math.floor((round * periods) / SIZE.rounds)][expert] += losses[expert];
    }
    // Exp3 must not look at the others.
    learner.learn(algorithm === "exp3" ? losses.map((loss, expert) => (weights[expert] === 1 ? loss : NaN)) : losses);
  }
  return totals.reduce((left, period) => left - Math.min(...period), paid);
}

test.each([
  ["hedge", 72],
  ["fixedShare", 328],
  ["exp3", 408],
] as const)("%s keeps its published bound of %d", (algorithm, bound) => {
  expect(Math.round(new Experts({ algorithm, ...SIZE }).regretBound)).toBe(bound);
  expect([1, 2, 3].reduce((mean, seed) => mean + regret(algorithm, steady, { seed }) / 3, 0)).toBeLessThan(bound);
  expect(regret(algorithm, hostile)).toBeLessThan(bound);
});

test("Fixed-Share follows a best expert that changes, and Hedge does not", () => {
  expect(regret("fixedShare", switching, { periods: 5 })).toBeLessThan(328);
  expect(regret("hedge", switching, { periods: 5 })).toBeGreaterThan(328);
});
