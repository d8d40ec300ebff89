import { logSumExp, placeOfLargest, sumOf } from "./math-operators.ts";
import type { Computation, Operands, Operator } from "./operator.ts";
import { demand, indexWithin, placesOf, sizeOf, stridesOf, TensorType } from "./tensor.ts";

/** Operators that sum up, search or sort along an axis. */
export const AXIS_OPERATORS: Readonly<Record<string, Operator>> = {
  ArgMax: (node) => searched(node, placeOfLargest),
  ArgMin: (node) => searched(node, placeOfSmallest),
  ReduceSum: (node) => reduced(node, sumOf),
  ReduceMean: (node) => reduced(node, (values) => sumOf(values) / values.length),
  ReduceProd: (node) => reduced(node, (values) => values.reduce((product, value) => product * value, 1)),
  ReduceSumSquare: (node) => reduced(node, (values) => values.reduce((sum, value) => sum + value * value, 0)),
  ReduceMax: (node) => reduced(node, (values) => values[placeOfLargest(values)]),
  ReduceMin: (node) => reduced(node, (values) => values[placeOfSmallest(values)]),
  ReduceLogSumExp: (node) => reduced(node, logSumExp),
  CumSum(node) {
    demand(node.number("exclusive", 0) + node.number("reverse", 0) === 0, "exclusive and reverse are not supported");
    const row = node.row(node.setting(1, "axis")[0]);
    return {
      shape: node.input().shape,
      into(result) {
        let sum = 0;
        for (let at = 0; at < row.length; at++) result[at] = sum += row[at];
      },
    };
  },
  TopK(node) {
    const { shape, type } = node.input();
    const axis = indexWithin(node.number("axis", -1), shape.length);
    const row = node.row(axis);
    const [count] = node.setting(1, "k");
    demand(count <= row.length, `k: expected at most ${row.length}, found ${count}`);
    const sign = node.number("largest", 1) === 0 ? 1 : -1;
    const order = Int32Array.from(row.keys());
    const byValue = (a: number, b: number): number => sign * (row[a] - row[b]) || a - b;
    const givesPlaces = node.output === 1;
    return {
      shape: shape.with(axis, count),
      type: givesPlaces ? TensorType.int64 : type,
      into(result) {
        order.sort(byValue);
        for (let at = 0; at < count; at++) result[at] = givesPlaces ? order[at] : row[order[at]];
      },
    };
  },
};

type Reduce = (values: Float64Array) => number;

function searched(node: Operands, find: Reduce): Computation {
  demand(node.number("select_last_index", 0) === 0, "select_last_index is not supported");
  return { ...reduced(node, find, [node.number("axis", 0)]), type: TensorType.int64 };
}

function reduced(node: Operands, reduce: Reduce, given = node.setting(1, "axes")): Computation {
  const { shape, data } = node.input();
  const isOfAll = given.length === 0 && node.number("noop_with_empty_axes", 0) === 0;
  const axes = new Set(isOfAll ? shape.keys() : given.map((axis) => indexWithin(axis, shape.length)));
  const outer = shape.map((length, axis) => (axes.has(axis) ? 1 : length));
  const inner = shape.map((length, axis) => (axes.has(axis) ? length : 1));
  const strides = stridesOf(shape);
  const firsts = placesOf(outer, (axis, index) => index * strides[axis]);
  const offsets = placesOf(inner, (axis, index) => index * strides[axis]);
  const values = new Float64Array(sizeOf(inner));
  return {
    shape: node.number("keepdims", 1) === 0 ? shape.filter((_, axis) => !axes.has(axis)) : outer,
    into(result) {
      for (let place = 0; place < firsts.length; place++) {
        for (let at = 0; at < values.length; at++) values[at] = data[firsts[place] + offsets[at]];
        result[place] = reduce(values);
      }
    },
  };
}

function placeOfSmallest(values: Float64Array): number {
  let best = 0;
  for (let at = 1; at < values.length; at++) if (values[at] < values[best]) best = at;
  return best;
}
