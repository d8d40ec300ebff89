import { assert } from "../core/assert.ts";
import { exactJson, parseExactJson } from "../core/exact-json.ts";
import { VALUE_DEPTH_MAX, findNotJson } from "../core/json-value.ts";
import { RECORD_WORDS, RecordKind } from "./record.ts";

/**
 * A structured message holds any value that JSON can say, bigints too: an exchange's fill, a model's answer, what agents
 * write to each other. Its text follows the head in as many records as it takes, so that a network charges for its size.
 */
export const StructuredWord = { kind: 0, bytes: 1, text: 2 } as const;

/** `structured` is what actors send each other and what enters from outside; `answer` follows an actor's question. */
export type StructuredKind = (typeof RecordKind)["structured" | "answer" | "peerMessage" | "busInput"];

/** Bytes of UTF-8 that the text may have: with its head it fits into the largest message, 1 MiB. */
export const STRUCTURED_BYTES_MAX = (1 << 20) - 4 * StructuredWord.text;

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();
const BORROWED = new Int32Array(1_024 * RECORD_WORDS);
const BORROWED_TEXT = new Uint8Array(BORROWED.buffer, 4 * StructuredWord.text);

/** @returns why a value cannot be sent, in words; undefined where it can */
export function structuredProblem(value: unknown): string | undefined {
  const problem = notJsonProblem(value);
  if (problem !== undefined) return problem;
  const text = exactJson(value);
  // No code unit takes more than three bytes.
  if (3 * text.length <= STRUCTURED_BYTES_MAX) return undefined;
  const bytes = ENCODER.encode(text).length;
  return bytes <= STRUCTURED_BYTES_MAX ? undefined : `expected at most ${STRUCTURED_BYTES_MAX} bytes, found ${bytes}`;
}

/** The same without the check of its size. */
export function notJsonProblem(value: unknown): string | undefined {
  // The journal's entry wraps the value, and a bigint becomes an object.
  const notJson = findNotJson(value, { bigints: true, depthMax: VALUE_DEPTH_MAX - 4 });
  if (notJson === undefined) return undefined;
  const place = notJson.path === "" ? "" : ` at "${notJson.path}"`;
  return `expected a value that JSON can hold, found ${notJson.found}${place}`;
}

/** The records of a structured message. What `structuredProblem` finds must have been refused before. */
export function structuredRecords(kind: StructuredKind, value: unknown): Int32Array {
  const problem = structuredProblem(value);
  assert(problem === undefined, () => `a structured message: ${problem}`);
  const text = ENCODER.encode(exactJson(value));
  const records = recordsFor(text.length);
  const words = new Int32Array(records * RECORD_WORDS);
  words[StructuredWord.kind] = kind;
  words[StructuredWord.bytes] = text.length;
  new Uint8Array(words.buffer).set(text, 4 * StructuredWord.text);
  return words;
}

/** The same records, but valid only until the next call. It spares a small message all of its buffers. */
export function borrowedRecords(kind: StructuredKind, value: unknown): Int32Array {
  const text = notJsonProblem(value) === undefined ? exactJson(value) : undefined;
  if (text === undefined || 3 * text.length > BORROWED_TEXT.length) return structuredRecords(kind, value);
  const { written } = ENCODER.encodeInto(text, BORROWED_TEXT);
  const words = recordsFor(written) * RECORD_WORDS;
  BORROWED_TEXT.fill(0, written, 4 * (words - StructuredWord.text));
  BORROWED[StructuredWord.kind] = kind;
  BORROWED[StructuredWord.bytes] = written;
  return BORROWED.subarray(0, words);
}

export function isStructured(kind: number): kind is StructuredKind {
  return (
    kind === RecordKind.structured ||
    kind === RecordKind.answer ||
    kind === RecordKind.peerMessage ||
    kind === RecordKind.busInput
  );
}

/** How many records a structured message has. */
export function structuredLength(words: Int32Array, at: number): number {
  return recordsFor(words[at + StructuredWord.bytes]);
}

export function readStructured(words: Int32Array, at: number): unknown {
  const from = words.byteOffset + 4 * (at + StructuredWord.text);
  const text = new Uint8Array(words.buffer, from, words[at + StructuredWord.bytes]);
  return parseExactJson(DECODER.decode(text));
}

function recordsFor(bytes: number): number {
  return Math.ceil((4 * StructuredWord.text + bytes) / (4 * RECORD_WORDS));
}
