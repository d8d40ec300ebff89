import { UserError } from "../../core/errors.ts";

export const TensorType = { float: 1, int32: 6, int64: 7, string: 8, bool: 9, double: 11 } as const;

/** A value of a graph that is evaluated for one row, so its shape is known when the graph is loaded. */
export interface Tensor {
  readonly shape: readonly number[];
  readonly type: number;
  /** In row-major order, rounded to `type`. */
  readonly data: Float64Array;
  readonly isConstant: boolean;
}

/** What all nodes of a graph may compute together. */
export const VALUES_MAX = 32_000_000;
const RANK_MAX = 8;

/** @throws {UserError} that says what is wrong with a model */
export function demand(condition: boolean, problem: string): asserts condition {
  if (!condition) throw new UserError(problem);
}

export function sizeOf(shape: readonly number[]): number {
  demand(shape.length <= RANK_MAX, `expected at most ${RANK_MAX} dimensions, found ${shape.length}`);
  const size = shape.reduce((product, length) => product * length, 1);
  const isSound = shape.every((length) => Number.isInteger(length) && length >= 0 && length <= VALUES_MAX);
  demand(isSound && size <= VALUES_MAX, `expected at most ${VALUES_MAX} values, found the shape [${shape.join(", ")}]`);
  return size;
}

/** A negative index counts from the end. */
export function indexWithin(index: number, length: number): number {
  demand(
    Number.isInteger(index) && index >= -length && index < length,
    `expected an index below ${length}, found ${index}`,
  );
  return index < 0 ? index + length : index;
}

/**
 * For each value of a result of that shape, where it stands in a source.
 * @param offsetOf how far into the source an index on an axis of the result leads
 */
export function placesOf(shape: readonly number[], offsetOf: (axis: number, index: number) => number): Int32Array {
  return new Int32Array(sizeOf(shape)).map((_, place) => {
    let offset = 0;
    for (let axis = shape.length - 1, rest = place; axis >= 0; rest = Math.floor(rest / shape[axis--]))
      offset += offsetOf(axis, rest % shape[axis]);
    return offset;
  });
}

export function stridesOf(shape: readonly number[]): number[] {
  return shape.map((_, axis) => sizeOf(shape.slice(axis + 1)));
}

/** NumPy's rule: a source repeats along the axes that it lacks, and those of length 1. */
export function broadcastPlaces(source: readonly number[], shape: readonly number[]): Int32Array {
  const padded = shape.map((_, axis) => source[axis + source.length - shape.length] ?? 1);
  const fits = source.length <= shape.length && padded.every((length, axis) => length === 1 || length === shape[axis]);
  demand(fits, `the shapes [${source.join(", ")}] and [${shape.join(", ")}] do not fit`);
  const strides = stridesOf(padded);
  return placesOf(shape, (axis, index) => (padded[axis] === 1 ? 0 : index * strides[axis]));
}

/** The shape to which all of these are repeated. */
export function broadcastShape(tensors: readonly Tensor[]): number[] {
  const length = tensors.reduce((most, { shape }) => Math.max(most, shape.length), 0);
  return Array.from({ length }, (_, axis) =>
    tensors.reduce((most, { shape }) => Math.max(most, shape.at(axis - length) ?? 1), 0),
  );
}
