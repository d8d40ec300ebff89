import { exp } from "../../core/portable-math.ts";
import { sigmoid } from "../linear/linear-model.ts";
import { multiply, power, sumOf, tanh } from "./math-operators.ts";
import type { Computation, Operands } from "./operator.ts";
import { demand, TensorType } from "./tensor.ts";

/** As in LIBSVM, whose results scikit-learn and onnxruntime give. */
const PROBABILITY_MIN = 1e-7;
const COUPLING_ROUNDS = 100;
const COUPLING_TOLERANCE = 0.005;

export function svmRegression(node: Operands): Computation {
  demand(node.number("one_class", 0) === 0, "one_class is not supported");
  const count = node.number("n_supports", 0);
  const kernels = kernelsOf(node, count);
  const weights = node.list("coefficients", count);
  const [base] = node.list("rho", 1);
  return floats(1, (result) => {
    multiply(weights, kernels(), result);
    result[0] += base;
  });
}

/** For the first output, each class's votes. For the second, probabilities if it was fitted for them, or else margins. */
export function svmScores(node: Operands, classCount: number): Computation {
  const { duels, decide } = duelsOf(node, classCount);
  if (node.output === 0)
    return floats(classCount, (votes) => {
      decide();
      votes.fill(0);
      for (const { first, second, margin } of duels) votes[margin > 0 ? first : second]++;
    });
  if (node.numbers("prob_a").length === 0)
    return floats(Math.max(2, duels.length), (result) => {
      decide();
      result[0] = -duels[0].margin;
      for (let at = 0; at < duels.length; at++) result[classCount === 2 ? 1 : at] = duels[at].margin;
    });
  const slopes = node.list("prob_a", duels.length);
  const shifts = node.list("prob_b", duels.length);
  const matrix = new Float64Array(classCount * classCount);
  const products = new Float64Array(classCount);
  return floats(classCount, (result) => {
    decide();
    matrix.fill(0);
    for (let at = 0; at < duels.length; at++) {
      const { first, second, margin } = duels[at];
      const loses = Math.min(1 - PROBABILITY_MIN, Math.max(PROBABILITY_MIN, sigmoid(margin * slopes[at] + shifts[at])));
      const wins = 1 - loses;
      matrix[first * classCount + first] += loses * loses;
      matrix[second * classCount + second] += wins * wins;
      matrix[first * classCount + second] = matrix[second * classCount + first] = -wins * loses;
    }
    couple(matrix, products, result);
  });
}

/** Two classes, and by how much the first one wins for the present row. */
interface Duel {
  readonly first: number;
  readonly second: number;
  margin: number;
}

function duelsOf(node: Operands, classCount: number): { duels: readonly Duel[]; decide: () => void } {
  const sizes = node.list("vectors_per_class", classCount);
  demand(classCount >= 2 && sizes.every((size) => size >= 0), "expected support vectors of two or more classes");
  const bases = node.list("rho", (classCount * (classCount - 1)) / 2);
  const starts = sizes.map((_, at) => sumOf(sizes.subarray(0, at)));
  const count = sumOf(sizes);
  const kernels = kernelsOf(node, count);
  const weights = node.list("coefficients", (classCount - 1) * count);
  const duels: Duel[] = [];
  for (let first = 0; first < classCount; first++)
    for (let second = first + 1; second < classCount; second++) duels.push({ first, second, margin: 0 });
  const shareOf = (values: Float64Array, own: number, line: number): number => {
    let sum = 0;
    for (let at = starts[own]; at < starts[own] + sizes[own]; at++) sum += weights[line * count + at] * values[at];
    return sum;
  };
  const decide = (): void => {
    const values = kernels();
    for (let at = 0; at < duels.length; at++) {
      const { first, second } = duels[at];
      duels[at].margin = shareOf(values, first, second - 1) + shareOf(values, second, first) + bases[at];
    }
  };
  return { duels, decide };
}

/** The kernel of the present row with each support vector, in an array that is used again. */
function kernelsOf(node: Operands, count: number): () => Float64Array {
  node.choice("post_transform", ["NONE"]);
  const row = node.row();
  demand(count > 0 && row.length > 0, "expected support vectors");
  const vectors = node.list("support_vectors", count * row.length);
  const kind = node.choice("kernel_type", ["LINEAR", "POLY", "RBF", "SIGMOID"]);
  const [gamma = 0, shift = 0, degree = 0] = node.numbers("kernel_params");
  const finish = {
    LINEAR: (sum: number) => sum,
    POLY: (sum: number) => power(gamma * sum + shift, degree),
    RBF: (sum: number) => exp(-gamma * sum),
    SIGMOID: (sum: number) => tanh(gamma * sum + shift),
  }[kind];
  const values = new Float64Array(count);
  return () => {
    for (let vector = 0; vector < count; vector++) {
      let sum = 0;
      for (let at = 0; at < row.length; at++) {
        const other = vectors[vector * row.length + at];
        sum += kind === "RBF" ? (row[at] - other) * (row[at] - other) : row[at] * other;
      }
      values[vector] = finish(sum);
    }
    return values;
  };
}

/** Pairwise coupling: finds the probabilities p that add up to 1 and make p · matrix · p least. */
function couple(matrix: Float64Array, products: Float64Array, result: Float64Array): void {
  const count = result.length;
  const measure = (): number => {
    multiply(matrix, result, products);
    return products.reduce((sum, product, at) => sum + product * result[at], 0);
  };
  result.fill(1 / count);
  for (let round = 0; round < COUPLING_ROUNDS; round++) {
    const level = measure();
    if (products.every((product) => Math.abs(product - level) < COUPLING_TOLERANCE / count)) return;
    for (let place = 0; place < count; place++) {
      const step = (measure() - products[place]) / matrix[place * count + place];
      result[place] += step;
      for (let at = 0; at < count; at++) result[at] /= 1 + step;
    }
  }
}

function floats(count: number, into: Computation["into"]): Computation {
  return { shape: [1, count], type: TensorType.float, into };
}
