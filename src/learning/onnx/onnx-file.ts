/** The parts of an ONNX file that evaluating it needs. Field numbers are those of onnx.proto (github.com/onnx/onnx). */

import { PbfReader } from "pbf";

import { demand, sizeOf, TensorType } from "./tensor.ts";
import type { Tensor } from "./tensor.ts";

export interface OnnxFile {
  readonly nodes: OnnxNode[];
  readonly constants: Map<string, Tensor>;
  readonly inputs: ValueInfo[];
  readonly outputs: ValueInfo[];
  readonly metadata: Map<string, string>;
}

export interface OnnxNode {
  name: string;
  operator: string;
  domain: string;
  readonly inputs: string[];
  readonly outputs: string[];
  readonly attributes: Map<string, Attribute>;
}

export interface Attribute {
  readonly numbers: number[];
  readonly texts: string[];
  tensor?: Tensor;
}

export interface ValueInfo {
  name: string;
  type: number;
  /** A dimension that the file leaves open is 0. */
  readonly shape: number[];
}

const LENGTH_DELIMITED = 2;

/** @throws {Error} if the bytes are no such file */
export function decodeOnnx(bytes: Uint8Array): OnnxFile {
  const file: OnnxFile = { nodes: [], constants: new Map(), inputs: [], outputs: [], metadata: new Map() };
  const reader = new PbfReader(bytes);
  const graph: Fields = {
    1: () => file.nodes.push(readNode(reader)),
    5: () => file.constants.set(...readTensor(reader)),
    11: () => file.inputs.push(readValueInfo(reader)),
    12: () => file.outputs.push(readValueInfo(reader)),
  };
  const readProperty = (): void => {
    let [key, value] = ["", ""];
    message(reader, { 1: () => (key = reader.readString()), 2: () => (value = reader.readString()) });
    file.metadata.set(key, value);
  };
  message(reader, { 7: () => message(reader, graph), 14: readProperty }, bytes.length);
  return file;
}

type Fields = Readonly<Partial<Record<number, () => unknown>>>;

/** The library trusts lengths, so each is checked before it is followed. */
function message(reader: PbfReader, fields: Fields, end: number = reader.readVarint() + reader.pos): void {
  const readField = (field: number): void => {
    const start = reader.pos;
    if (reader.type === LENGTH_DELIMITED && reader.readVarint() + reader.pos > end) throw cutAt(start);
    reader.pos = start;
    fields[field]?.();
  };
  if (end <= reader.length) reader.readFields(readField, undefined, end);
  if (reader.pos !== end) throw cutAt(reader.pos);
}

function cutAt(position: number): Error {
  return new Error(`a field at byte ${position} has the wrong length`);
}

function readNode(reader: PbfReader): OnnxNode {
  const node: OnnxNode = { name: "", operator: "", domain: "", inputs: [], outputs: [], attributes: new Map() };
  message(reader, {
    1: () => node.inputs.push(reader.readString()),
    2: () => node.outputs.push(reader.readString()),
    3: () => (node.name = reader.readString()),
    4: () => (node.operator = reader.readString()),
    5: () => node.attributes.set(...readAttribute(reader)),
    7: () => (node.domain = reader.readString()),
  });
  return node;
}

function readAttribute(reader: PbfReader): [string, Attribute] {
  let name = "";
  const attribute: Attribute = { numbers: [], texts: [] };
  const floats = (): unknown => reader.readPackedFloat(attribute.numbers);
  const integers = (): unknown => reader.readPackedVarint(attribute.numbers, true);
  const text = (): unknown => attribute.texts.push(reader.readString());
  message(reader, {
    1: () => (name = reader.readString()),
    2: floats,
    3: integers,
    4: text,
    5: () => ([, attribute.tensor] = readTensor(reader)),
    7: floats,
    8: integers,
    9: text,
  });
  return [name, attribute];
}

const RAW_VALUES: Readonly<Partial<Record<number, (reader: PbfReader) => number>>> = {
  [TensorType.float]: (reader) => reader.readFloat(),
  [TensorType.double]: (reader) => reader.readDouble(),
  [TensorType.bool]: (reader) => Number(reader.readBoolean()),
  [TensorType.int32]: (reader) => reader.readSFixed32(),
  [TensorType.int64]: (reader) => reader.readSFixed64(),
};

function readTensor(reader: PbfReader): [string, Tensor] {
  let [name, type] = ["", 0];
  let raw = new PbfReader(new Uint8Array());
  const shape: number[] = [];
  const values: number[] = [];
  message(reader, {
    1: () => reader.readPackedVarint(shape, true),
    2: () => (type = reader.readVarint()),
    4: () => reader.readPackedFloat(values),
    5: () => reader.readPackedVarint(values, true),
    6: () => values.push(Number.NaN),
    7: () => reader.readPackedVarint(values, true),
    8: () => (name = reader.readString()),
    9: () => (raw = new PbfReader(reader.readBytes())),
    10: () => reader.readPackedDouble(values),
    13: () => demand(false, "its weights are in another file: export it with external_data=False"),
  });
  const readRaw = RAW_VALUES[type];
  // Strings name a classifier's labels, which are never computed.
  demand(readRaw !== undefined || type === TensorType.string, `${name}: expected numbers of 32 or 64 bits`);
  if (readRaw !== undefined) while (raw.pos < raw.length) values.push(readRaw(raw));
  demand(values.length === sizeOf(shape), `${name}: expected ${sizeOf(shape)} values, found ${values.length}`);
  return [name, { shape, type, data: Float64Array.from(values), isConstant: true }];
}

function readValueInfo(reader: PbfReader): ValueInfo {
  const info: ValueInfo = { name: "", type: 0, shape: [] };
  const readDimension = (): void => {
    let size = 0;
    message(reader, { 1: () => (size = Math.max(0, reader.readVarint(true))) });
    info.shape.push(size);
  };
  const tensor: Fields = { 1: () => (info.type = reader.readVarint()), 2: () => message(reader, { 1: readDimension }) };
  message(reader, {
    1: () => (info.name = reader.readString()),
    2: () => message(reader, { 1: () => message(reader, tensor) }),
  });
  return info;
}
