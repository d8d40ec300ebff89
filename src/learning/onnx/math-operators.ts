import { exp, ln } from "../../core/portable-math.ts";
import type { Computation, Operands, Operator } from "./operator.ts";
import { broadcastPlaces, broadcastShape, demand, sizeOf, TensorType, VALUES_MAX } from "./tensor.ts";
import type { Tensor } from "./tensor.ts";
import { sigmoid } from "../linear/linear-model.ts";

/** The arithmetic of feed-forward networks. */
export const MATH_OPERATORS: Readonly<Record<string, Operator>> = {
  Add: (node) => pairs(node, (a, b) => a + b),
  Sub: (node) => pairs(node, (a, b) => a - b),
  Mul: (node) => pairs(node, (a, b) => a * b),
  Div: (node) => pairs(node, (a, b) => a / b),
  Sum: (node) => pairs(node, (a, b) => a + b),
  Pow: (node) => pairs(node, power),
  Reciprocal: (node) => each(node, (x) => 1 / x),
  Sign: (node) => each(node, Math.sign),
  Min: (node) => pairs(node, Math.min),
  Max: (node) => pairs(node, Math.max),
  Abs: (node) => each(node, Math.abs),
  Neg: (node) => each(node, (x) => -x),
  Sqrt: (node) => each(node, Math.sqrt),
  Exp: (node) => each(node, exp),
  Log: (node) => each(node, ln),
  Relu: (node) => each(node, (x) => Math.max(0, x)),
  Sigmoid: (node) => each(node, sigmoid),
  Tanh: (node) => each(node, tanh),
  LeakyRelu(node) {
    const alpha = node.number("alpha", 0.01);
    return each(node, (x) => (x < 0 ? alpha * x : x));
  },
  Elu(node) {
    const alpha = node.number("alpha", 1);
    return each(node, (x) => (x < 0 ? alpha * (exp(x) - 1) : x));
  },
  Clip(node) {
    const [[low = -Infinity], [high = Infinity]] = [node.setting(1, "min"), node.setting(2, "max")];
    return each(node, (x) => Math.min(high, Math.max(low, x)));
  },
  Cast(node) {
    const type = node.number("to", 0);
    const isNumber = type !== TensorType.string && Object.values<number>(TensorType).includes(type);
    demand(isNumber, "expected a cast to numbers of 32 or 64 bits");
    if (type === TensorType.bool) return { ...each(node, (x) => Number(x !== 0)), type };
    return type === node.input().type ? node.input() : { ...each(node, (x) => x), type };
  },
  MatMul: (node) => product(node, { isTransposed: false }),
  Gemm(node) {
    demand(node.number("transA", 0) === 0, "transA is not supported");
    const { shape, into } = product(node, { isTransposed: node.number("transB", 0) !== 0 });
    const [alpha, beta] = [node.number("alpha", 1), node.number("beta", 1)];
    const bias = node.inputs[2] ?? ZERO;
    const places = broadcastPlaces(bias.shape, shape);
    return {
      shape,
      into(result) {
        into(result);
        for (let at = 0; at < result.length; at++) result[at] = alpha * result[at] + beta * bias.data[places[at]];
      },
    };
  },
  Softmax(node) {
    const row = node.row(node.number("axis", -1));
    return { shape: node.input().shape, into: (result) => softmax(row, result) };
  },
  LayerNormalization(node) {
    const row = node.row(node.number("axis", -1));
    const [scale, bias] = [node.input(1).data, node.inputs[2]?.data ?? new Float64Array(row.length)];
    demand(scale.length === row.length && bias.length === row.length, `expected ${row.length} scales and biases`);
    const epsilon = node.number("epsilon", 1e-5);
    return {
      shape: node.input().shape,
      into(result) {
        const mean = sumOf(row) / row.length;
        for (let at = 0; at < row.length; at++) result[at] = (row[at] - mean) * (row[at] - mean);
        const deviation = Math.sqrt(sumOf(result) / row.length + epsilon);
        for (let at = 0; at < row.length; at++) result[at] = ((row[at] - mean) / deviation) * scale[at] + bias[at];
      },
    };
  },
};

const ZERO: Pick<Tensor, "shape" | "data"> = { shape: [], data: new Float64Array(1) };

export function each(node: Operands, apply: (value: number, place: number) => number): Computation {
  const { shape, data } = node.input();
  return {
    shape,
    into(result) {
      for (let at = 0; at < data.length; at++) result[at] = apply(data[at], at);
    },
  };
}

/** Combines the inputs value by value, from the first to the last. */
export function pairs(node: Operands, apply: (a: number, b: number) => number): Computation {
  const first = node.input();
  const inputs = node.inputs.map((_, place) => node.input(place));
  const shape = broadcastShape(inputs);
  demand(inputs.length * sizeOf(shape) <= 2 * VALUES_MAX, `it combines more than ${2 * VALUES_MAX} values`);
  const places = inputs.map((input) => broadcastPlaces(input.shape, shape));
  return {
    shape,
    into(result) {
      for (let at = 0; at < result.length; at++) result[at] = first.data[places[0][at]];
      for (let next = 1; next < inputs.length; next++) {
        const { data } = inputs[next];
        const inNext = places[next];
        for (let at = 0; at < result.length; at++) result[at] = apply(result[at], data[inNext[at]]);
      }
    },
  };
}

export function tanh(x: number): number {
  return 2 * sigmoid(2 * x) - 1;
}

/** The same bits on every machine, which `**` does not promise. */
export function power(base: number, exponent: number): number {
  if (exponent === 0) return 1;
  if (exponent === 2) return base * base;
  const size = exp(exponent * ln(Math.abs(base)));
  if (base >= 0 || exponent % 2 === 0) return size;
  return Number.isInteger(exponent) ? -size : NaN;
}

function product(node: Operands, { isTransposed }: { readonly isTransposed: boolean }): Computation {
  const row = node.row();
  const matrix = node.input(1);
  const [height, width = 1] = isTransposed ? matrix.shape.toReversed() : matrix.shape;
  demand(matrix.isConstant, "the matrix must not depend on the row");
  demand(
    matrix.shape.length <= 2 && height === row.length,
    `expected a matrix for ${row.length} values, found [${matrix.shape.join(", ")}]`,
  );
  const weights = isTransposed
    ? matrix.data
    : matrix.data.map((_, at, all) => all[(at % height) * width + Math.floor(at / height)]);
  const leading = node.input().shape.slice(0, -1);
  return {
    shape: matrix.shape.length === 2 ? [...leading, width] : leading,
    into: (result) => multiply(weights, row, result),
  };
}

/** @param weights those of the first result, then those of the second, and so on */
export function multiply(weights: Float64Array, row: Float64Array, result: Float64Array): void {
  const width = row.length;
  for (let output = 0, first = 0; first < weights.length; output++, first += width) {
    let sum = 0;
    for (let at = 0; at < width; at++) sum += row[at] * weights[first + at];
    result[output] = sum;
  }
}

/** The result may be the row itself. */
export function softmax(row: Float64Array, result: Float64Array): void {
  const total = logSumExp(row);
  for (let at = 0; at < row.length; at++) result[at] = exp(row[at] - total);
}

export function logSumExp(row: Float64Array): number {
  const largest = row[placeOfLargest(row)];
  let sum = 0;
  for (const value of row) sum += exp(value - largest);
  return largest + ln(sum);
}

export function sumOf(row: Float64Array): number {
  return row.reduce((sum, value) => sum + value, 0);
}

export function placeOfLargest(row: Float64Array): number {
  let best = 0;
  for (let at = 1; at < row.length; at++) if (row[at] > row[best]) best = at;
  return best;
}
