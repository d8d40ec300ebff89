import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import type { Predictor } from "../predictor.ts";
import { AXIS_OPERATORS } from "./axis-operators.ts";
import { LOGIC_OPERATORS } from "./logic-operators.ts";
import { MATH_OPERATORS } from "./math-operators.ts";
import { ML_OPERATORS } from "./ml-operators.ts";
import { decodeOnnx } from "./onnx-file.ts";
import type { OnnxFile, OnnxNode } from "./onnx-file.ts";
import { Operands } from "./operator.ts";
import type { Operator } from "./operator.ts";
import { SHAPE_OPERATORS } from "./shape-operators.ts";
import { demand, sizeOf, TensorType, VALUES_MAX } from "./tensor.ts";
import type { Tensor } from "./tensor.ts";

export const ONNX_BYTES_MAX = 64 * 1024 * 1024;

const OPERATORS: ReadonlyMap<string, Operator> = new Map(
  Object.entries({ ...MATH_OPERATORS, ...AXIS_OPERATORS, ...LOGIC_OPERATORS, ...SHAPE_OPERATORS, ...ML_OPERATORS }),
);
const WITH_TWO_OUTPUTS = /Classifier$|^TopK$/;
const DOMAINS = new Set(["", "ai.onnx", "ai.onnx.ml"]);

export interface OnnxModel extends Predictor {
  /** The file's `metadata_props`. */
  readonly metadata: Readonly<Record<string, string>>;
}

/**
 * Makes a function of one row from an ONNX file. It gives a classifier's probabilities, and otherwise the graph's first
 * output. Runtimes for ONNX answer with a promise, which an agent's handler cannot wait for.
 *
 * @param origin names the file in errors
 * @throws {UserError} if the file is damaged or too large, or needs an operator that is not supported
 */
export function readOnnx(bytes: Uint8Array, origin: string): OnnxModel {
  return within(origin, () => {
    demand(bytes.length <= ONNX_BYTES_MAX, `expected at most ${ONNX_BYTES_MAX} bytes, found ${bytes.length}`);
    return compile(decode(bytes));
  });
}

function decode(bytes: Uint8Array): OnnxFile {
  try {
    return decodeOnnx(bytes);
  } catch (error) {
    if (error instanceof UserError || !(error instanceof Error)) throw error;
    throw new UserError(`it is damaged, or not an ONNX file (${error.message})`);
  }
}

function compile(file: OnnxFile): OnnxModel {
  demand(file.outputs.length > 0, "it is damaged, or not an ONNX file (it has no graph)");
  const probabilities = file.outputs.find(({ name }) => /^(output_)?probabilit/.test(name));
  const { name } = probabilities ?? file.outputs[0];
  const nodes = nodesFor(name, file.nodes);
  const { values, inputs } = inputsOf(file);
  const tensors = new Map([...file.constants, ...inputs]);
  const steps = stepsOf(nodes, tensors);
  const result = tensors.get(name)?.data;
  demand(result !== undefined && result.length > 0, `nothing computes the output ${name}`);
  const parts = [...inputs.values()];
  const predict = (row: ArrayLike<number>): Float64Array => {
    assert(row.length === values.length, "a row has a value for each input");
    values.set(row);
    for (const part of parts) round(part);
    for (const step of steps) step();
    return result;
  };
  // Classifiers without predict_proba export their margins under the name of probabilities.
  const hasMargins = (): boolean =>
    [0, 1].some((level) => predict(values.map(() => level)).some((value) => Math.abs(value - 0.5) > 0.5001));
  const isOfProbabilities = probabilities === undefined ? nodes.at(-1)?.operator === "Softmax" : !hasMargins();
  return {
    inputCount: values.length,
    inputNames: inputs.size > 1 ? [...inputs.keys()] : undefined,
    outputCount: result.length,
    output: isOfProbabilities ? "probabilities" : "values",
    metadata: Object.fromEntries(file.metadata),
    predict,
  };
}

/** Leaves out what only other outputs need, such as a classifier's label or a policy's value. */
function nodesFor(output: string, all: readonly OnnxNode[]): OnnxNode[] {
  const needed = new Set([output]);
  const nodes: OnnxNode[] = [];
  for (const node of all.toReversed()) {
    if (!node.outputs.some((name) => name !== "" && needed.has(name))) continue;
    nodes.push({ ...node, outputs: node.outputs.map((name) => (needed.has(name) ? name : "")) });
    for (const name of node.inputs) needed.add(name);
  }
  const names = nodes.map(({ domain, operator }) => (DOMAINS.has(domain) ? operator : `${domain}.${operator}`));
  const unknown = [...new Set(names)].filter((name) => !OPERATORS.has(name));
  demand(
    !unknown.includes("Scan") && !unknown.includes("Loop"),
    `unsupported ONNX operator ${unknown.join(", ")}. Nearest neighbours and Gaussian processes export as loops: ` +
      "fit another kind of model, such as trees or an SVM, or call this one from a strategy in Python",
  );
  const known = [...OPERATORS.keys()].toSorted().join(", ");
  demand(unknown.length === 0, `unsupported ONNX operator ${unknown.join(", ")}. These are supported: ${known}`);
  return nodes.toReversed();
}

/** One input takes the whole row. An export for a frame has an input for each column instead. All share `values`. */
function inputsOf(file: OnnxFile): { values: Float64Array; inputs: Map<string, Tensor> } {
  const open = file.inputs.filter(({ name }) => !file.constants.has(name));
  demand(open.length > 0, "it has no input");
  const shapes = open.map(({ shape }) => (shape.length > 1 ? shape.with(0, 1) : shape));
  const width = open.length === 1 ? sizeOf(shapes[0]) : 1;
  const values = new Float64Array(open.length * width);
  const inputs = new Map<string, Tensor>();
  for (const [at, { name, type }] of open.entries()) {
    const shape = shapes[at];
    demand(type === TensorType.float || type === TensorType.double, `input ${name}: expected float32 or float64`);
    demand(shape.length > 0 && sizeOf(shape) > 0, `input ${name}: expected a fixed number of features`);
    demand(sizeOf(shape) === width, `expected one input, or one for each column, found ${open.length} wider ones`);
    inputs.set(name, { shape, type, data: values.subarray(at * width, (at + 1) * width), isConstant: false });
  }
  return { values, inputs };
}

/** Adds each node's result to `tensors`. What does not depend on the row is computed here, once. */
function stepsOf(nodes: readonly OnnxNode[], tensors: Map<string, Tensor>): (() => void)[] {
  const steps: (() => void)[] = [];
  let valueCount = 0;
  const resultOf = (node: OnnxNode, output: number): Tensor => {
    demand(output < (WITH_TWO_OUTPUTS.test(node.operator) ? 2 : 1), `output ${output + 1} is not supported`);
    for (const name of node.inputs) demand(name === "" || tensors.has(name), `nothing computes its input ${name}`);
    const operands = new Operands(
      node.inputs.map((name) => tensors.get(name)),
      node.attributes,
      output,
    );
    const made = OPERATORS.get(node.operator)?.(operands);
    assert(made !== undefined, "the operators were checked");
    if ("data" in made) return made;
    const { shape, into, type = operands.input().type } = made;
    valueCount += sizeOf(shape);
    demand(valueCount <= VALUES_MAX, `the graph computes more than ${VALUES_MAX} values`);
    const isConstant = operands.inputs.every((input) => input?.isConstant ?? true);
    const result: Tensor = { shape, type, data: new Float64Array(sizeOf(shape)), isConstant };
    const step = (): void => {
      into(result.data);
      round(result);
    };
    if (isConstant) step();
    else steps.push(step);
    return result;
  };
  for (const node of nodes)
    for (const [output, name] of node.outputs.entries()) {
      if (name === "") continue;
      const result = within(`${node.operator} node ${node.name || name}`, () => resultOf(node, output));
      tensors.set(name, result);
    }
  return steps;
}

function round({ type, data }: Tensor): void {
  if (type === TensorType.float) for (let at = 0; at < data.length; at++) data[at] = Math.fround(data[at]);
  else if (type !== TensorType.double) for (let at = 0; at < data.length; at++) data[at] = Math.trunc(data[at]);
}

function within<Result>(place: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof UserError ? new UserError(`${place}: ${error.message}`) : error;
  }
}
