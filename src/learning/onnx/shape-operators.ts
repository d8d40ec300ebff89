import type { Computation, Operands, Operator } from "./operator.ts";
import { demand, indexWithin, placesOf, sizeOf, stridesOf, TensorType } from "./tensor.ts";
import type { Tensor } from "./tensor.ts";

/** Operators that only choose and arrange values. */
export const SHAPE_OPERATORS: Readonly<Record<string, Operator>> = {
  Identity: (node) => node.input(),
  ZipMap: (node) => node.input(),
  Constant(node) {
    const tensor = node.attributes.get("value")?.tensor;
    if (tensor !== undefined) return tensor;
    const [name = ""] = node.attributes.keys();
    demand(/^value_(int|float)s?$/.test(name), "expected numbers");
    const list = constantOf(node.numbers(name), name.includes("int") ? TensorType.int64 : TensorType.float);
    return name.endsWith("s") ? list : reshaped(list, []);
  },
  ConstantOfShape(node) {
    const value = node.attributes.get("value")?.tensor ?? constantOf([0], TensorType.float);
    return { shape: node.setting(0, "shape"), type: value.type, into: (result) => void result.fill(value.data[0]) };
  },
  Shape: (node) =>
    constantOf(node.input().shape.slice(node.number("start", 0), node.number("end", Infinity)), TensorType.int64),
  Reshape(node) {
    const input = node.input();
    const asked = node.setting(1, "shape").map((length, axis) => (length === 0 ? input.shape[axis] : length));
    const rest = input.data.length / sizeOf(asked.filter((length) => length !== -1));
    return reshaped(
      input,
      asked.map((length) => (length === -1 ? rest : length)),
    );
  },
  Flatten(node) {
    const [input, axis] = [node.input(), node.number("axis", 1)];
    return reshaped(input, [sizeOf(input.shape.slice(0, axis)), sizeOf(input.shape.slice(axis))]);
  },
  Squeeze(node) {
    const input = node.input();
    const axes = node.setting(1, "axes").map((axis) => indexWithin(axis, input.shape.length));
    return reshaped(
      input,
      input.shape.filter((length, axis) => (axes.length === 0 ? length !== 1 : !axes.includes(axis))),
    );
  },
  Unsqueeze(node) {
    const shape = [...node.input().shape];
    const axes = node.setting(1, "axes").map((axis, _, all) => indexWithin(axis, shape.length + all.length));
    for (const axis of axes.toSorted((a, b) => a - b)) shape.splice(axis, 0, 1);
    return reshaped(node.input(), shape);
  },
  Transpose(node) {
    const input = node.input();
    const axes = [...input.shape.keys()];
    const order = node.attributes.has("perm") ? node.numbers("perm") : axes.toReversed();
    demand(order.length === axes.length && axes.every((axis) => order.includes(axis)), "perm: expected each axis once");
    const strides = stridesOf(input.shape);
    return picked(
      input,
      order.map((axis) => input.shape[axis]),
      (axis, index) => index * strides[order[axis]],
    );
  },
  Gather(node) {
    const { shape } = node.input();
    const axis = indexWithin(node.number("axis", 0), shape.length);
    return { ...gathered(node, axis), shape: shape.toSpliced(axis, 1, ...node.input(1).shape) };
  },
  GatherElements(node) {
    const axis = indexWithin(node.number("axis", 0), node.input().shape.length);
    node.row(axis);
    return gathered(node, axis);
  },
  ArrayFeatureExtractor(node) {
    const { shape, into } = gathered(node, indexWithin(-1, node.input().shape.length));
    return { shape: shape.length === 1 ? [1, ...shape] : shape, into };
  },
  Slice(node) {
    const input = node.input();
    demand(
      node.setting(4, "steps").every((step) => step === 1),
      "steps other than 1 are not supported",
    );
    const [ends, axes] = [node.setting(2, "ends"), node.setting(3, "axes")];
    const [shape, firsts, strides] = [[...input.shape], input.shape.map(() => 0), stridesOf(input.shape)];
    for (const [place, start] of node.setting(1, "starts").entries()) {
      const axis = indexWithin(axes[place] ?? place, shape.length);
      const length = input.shape[axis];
      const [first, end] = [start, ends[place]].map((at) => (at < 0 ? Math.max(0, at + length) : Math.min(length, at)));
      [firsts[axis], shape[axis]] = [first, Math.max(0, end - first)];
    }
    return picked(input, shape, (axis, index) => (firsts[axis] + index) * strides[axis]);
  },
  Concat(node) {
    const { shape } = node.input();
    const axis = indexWithin(node.number("axis", 0), shape.length);
    const parts = node.inputs.map((_, place) => node.input(place));
    const others = shape.with(axis, 1).join();
    demand(
      parts.every((part) => part.shape.length === shape.length && part.shape.with(axis, 1).join() === others),
      `expected shapes that differ only along axis ${axis}`,
    );
    const blocks = sizeOf(shape.slice(0, axis));
    return {
      shape: shape.with(
        axis,
        parts.reduce((sum, part) => sum + part.shape[axis], 0),
      ),
      into(result) {
        let next = 0;
        for (let block = 0; block < blocks; block++)
          for (const { data } of parts) {
            const width = data.length / blocks;
            for (let at = 0; at < width; at++) result[next++] = data[block * width + at];
          }
      },
    };
  },
};

function constantOf(values: readonly number[], type: number): Tensor {
  return { shape: [values.length], type, data: Float64Array.from(values), isConstant: true };
}

function reshaped(input: Tensor, shape: readonly number[]): Tensor {
  demand(
    sizeOf(shape) === input.data.length,
    `${input.data.length} values do not have the shape [${shape.join(", ")}]`,
  );
  return { ...input, shape };
}

/** An index that depends on the row and is out of range gives NaN. */
function gathered(node: Operands, along: number): Computation {
  const input = node.input();
  const indices = node.input(1);
  const length = input.shape[along];
  if (indices.isConstant) for (const index of indices.data) indexWithin(index, length);
  const shape = input.shape.with(along, indices.data.length);
  const strides = stridesOf(input.shape);
  const firsts = placesOf(shape, (axis, index) => (axis === along ? 0 : index * strides[axis]));
  const inIndices = placesOf(shape, (axis, index) => (axis === along ? index : 0));
  return {
    shape,
    into(result) {
      for (let at = 0; at < result.length; at++) {
        const index = indices.data[inIndices[at]];
        const isWithin = index >= -length && index < length;
        result[at] = isWithin ? input.data[firsts[at] + ((index + length) % length) * strides[along]] : NaN;
      }
    },
  };
}

function picked(
  { data }: Tensor,
  shape: readonly number[],
  offsetOf: (axis: number, index: number) => number,
): Computation {
  const places = placesOf(shape, offsetOf);
  return {
    shape,
    into(result) {
      for (let at = 0; at < places.length; at++) result[at] = data[places[at]];
    },
  };
}
