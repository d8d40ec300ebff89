import type { OnnxNode } from "./onnx-file.ts";
import { demand } from "./tensor.ts";
import type { Tensor } from "./tensor.ts";

/** Checks a node, and prepares all that does not depend on the row. */
export type Operator = (node: Operands) => Computation | Tensor;

export interface Computation {
  readonly shape: readonly number[];
  /** That of the first input, unless it is given. */
  readonly type?: number;
  readonly into: (result: Float64Array) => void;
}

/** The inputs and attributes of a node. */
export class Operands {
  /** An optional input that is left out is undefined. */
  readonly inputs: readonly (Tensor | undefined)[];
  readonly attributes: OnnxNode["attributes"];
  /** Which of the node's outputs is wanted. */
  readonly output: number;

  constructor(inputs: readonly (Tensor | undefined)[], attributes: OnnxNode["attributes"], output: number) {
    this.output = output;
    this.inputs = inputs;
    this.attributes = attributes;
  }

  input(place: number = 0): Tensor {
    const input = this.inputs[place];
    demand(input !== undefined, `input ${place + 1} is missing`);
    return input;
  }

  /** A setting that newer versions of an operator take as an input, and older ones as an attribute. */
  setting(place: number, name: string): readonly number[] {
    const input = this.inputs[place];
    if (input === undefined) return this.numbers(name);
    demand(input.isConstant, `${name} must not depend on the row`);
    return Array.from(input.data);
  }

  numbers(name: string): readonly number[] {
    const doubles = this.attributes.get(`${name}_as_tensor`)?.tensor;
    return doubles === undefined ? (this.attributes.get(name)?.numbers ?? []) : Array.from(doubles.data);
  }

  list(name: string, count: number): Float64Array {
    const values = this.numbers(name);
    demand(values.length === count, `${name}: expected ${count} values, found ${values.length}`);
    return Float64Array.from(values);
  }

  number(name: string, fallback: number): number {
    return this.attributes.has(name) ? (this.numbers(name)[0] ?? 0) : fallback;
  }

  texts(name: string): readonly string[] {
    return this.attributes.get(name)?.texts ?? [];
  }

  /** The first choice is the default. */
  choice<Choice extends string>(name: string, choices: readonly Choice[]): Choice {
    const [text = choices[0]] = this.texts(name);
    const choice = choices.find((each) => each === text);
    demand(choice !== undefined, `${name}: expected ${choices.join(" or ")}, found ${text}`);
    return choice;
  }

  /** The first input, for an operator that works along an axis: it must hold all values. */
  row(axis: number = -1): Float64Array {
    const { shape, data } = this.input();
    demand(
      shape.at(axis) === data.length,
      `expected one row along axis ${axis}, found the shape [${shape.join(", ")}]`,
    );
    return data;
  }
}
