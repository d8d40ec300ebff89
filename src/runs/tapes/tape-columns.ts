import { constants, gzipSync } from "node:zlib";
import { type Nanos, NS_PER_MICROSECOND } from "../../core/units.ts";
import { isStructured, structuredLength, StructuredWord } from "../../model/structured.ts";
import { RECORD_WORDS } from "../../model/record.ts";
import type { TapedDecision } from "./decisions.ts";

/** A line of a tape after its header. */
export type BodyLine =
  | InputLine
  /** Inputs name journal entries by number, and numbers go on from the last epoch. */
  | readonly [kind: "firstEntry", entry: number]
  /** The number of a journal entry that marks a checkpoint. */
  | readonly [kind: "checkpoint", entry: number]
  /** The desk has handled an event. */
  | readonly [kind: "step", timeNs: Nanos, spentNs: Nanos, ...decisions: TapedDecision[]]
  | readonly [kind: "end"];

/** A message that has entered the desk's process, for the actor `to`. */
export type InputLine = readonly [kind: "input", timeNs: Nanos, to: number, base64: string];

/** A line of a batch, with an input's records still in binary. */
export type BatchLine =
  | Exclude<BodyLine, { 0: "input" }>
  | readonly [kind: "input", timeNs: Nanos, to: number, records: Int32Array];

/** A number as its difference from a guess, or in full as text if that difference would not be exact. */
type Cell = number | string;

/** What is left of a line without its numbers. Each gap in a text stands for one. */
type Shape =
  | readonly [kind: "step", decisions: string]
  | readonly [kind: "message", to: number, recordKind: number, text: string]
  | readonly [kind: "records", to: number, base64: string]
  | Exclude<BatchLine, { 0: "step" | "input" }>;

/**
 * A batch of a tape's lines, as columns of differences. Quotes differ little from one to the next, so this packs into a
 * third of the lines' space. It needs nothing from other batches, and gives back any input bit for bit. The guesses are
 * part of the format: stored tapes cannot be read with others.
 */
export interface TapeColumns {
  readonly shapes: readonly Shape[];
  /** Each line's place in `shapes`. */
  readonly lines: readonly number[];
  /** The time of each input and step. */
  readonly times: readonly Cell[];
  /** How long each step took: in microseconds, or as text in nanoseconds. */
  readonly spent: readonly Cell[];
  /** The numbers of the texts. Those that follow the same words share a column. */
  readonly numbers: readonly (readonly Cell[])[];
}

/** JSON has no raw line break. */
const GAP = "\n";
const TEXT_BYTE = 4 * StructuredWord.text;

export function wordsOf([, , , base64]: InputLine): Int32Array {
  return new Int32Array(new Uint8Array(Buffer.from(base64, "base64")).buffer);
}

/** @returns one line of the tape, in gzip */
export function packBatch(batch: readonly BatchLine[]): Buffer {
  const { shapes, lines, ...numbers } = toColumns(batch);
  const head = `["columns",${JSON.stringify({ shapes, lines }).slice(0, -1)},`;
  const tail = `${JSON.stringify(numbers).slice(1)}]\n`;
  // Words and digits pack better apart, each with a code of its own. A reader sees the two members as one text.
  return Buffer.concat([gzipSync(head), gzipSync(tail, { strategy: constants.Z_FILTERED })]);
}

function toColumns(batch: readonly BatchLine[]): TapeColumns {
  const guesses = new Guesses();
  const shapes = new Map<string, { readonly place: number; readonly shape: Shape }>();
  const [times, spent, numbers]: [Cell[], Cell[], Cell[][]] = [[], [], []];
  const withGaps = (text: string, timeNs: Nanos): string => {
    let [shaped, from] = ["", 0];
    for (const { 0: digits, index } of text.matchAll(/\d+/g)) {
      const value = Number(digits);
      if (String(value) !== digits) continue;
      const words = text.slice(from, index);
      const column = guesses.columnAfter(words);
      (numbers[column.place] ??= []).push(cellOf(value, column.guess(timeNs)));
      column.note(value, timeNs);
      shaped += words + GAP;
      from = index + digits.length;
    }
    return shaped + text.slice(from);
  };
  const shapeOf = (line: BatchLine): Shape => {
    if (line[0] !== "input" && line[0] !== "step") return line;
    times.push(cellOf(line[1], guesses.timeOf(line[0])));
    if (line[0] === "step") {
      const [, timeNs, spentNs, ...decisions] = line;
      spent.push(spentNs % NS_PER_MICROSECOND === 0 ? spentNs / NS_PER_MICROSECOND : String(spentNs));
      guesses.noteStep(timeNs, spentNs);
      return ["step", decisions.length === 0 ? "[]" : withGaps(JSON.stringify(decisions), timeNs)];
    }
    const [, timeNs, to, records] = line;
    const bytes = Buffer.from(records.buffer, records.byteOffset, records.byteLength);
    const text = textOf(records, bytes);
    guesses.noteInput(timeNs);
    if (text === undefined) return ["records", to, bytes.toString("base64")];
    return ["message", to, records[StructuredWord.kind], withGaps(text, timeNs)];
  };
  const lines = batch.map((line) => {
    const shape = shapeOf(line);
    const key = shape.join(" ");
    const found = shapes.get(key) ?? { place: shapes.size, shape };
    shapes.set(key, found);
    return found.place;
  });
  return { shapes: Array.from(shapes.values(), ({ shape }) => shape), lines, times, spent, numbers };
}

/** @throws {Error} if the columns do not fit their shapes */
export function fromColumns({ shapes, lines, ...columns }: TapeColumns): BodyLine[] {
  const guesses = new Guesses();
  const [times, spent] = [columns.times.values(), columns.spent.values()];
  const numbers = columns.numbers.map((cells) => cells.values());
  const filled = (text: string, timeNs: Nanos): string =>
    text.replaceAll(/([^\n]*)\n|[^\n]+/g, (rest, words?: string) => {
      if (words === undefined) return rest;
      const column = guesses.columnAfter(words);
      const value = valueOf(numbers.at(column.place)?.next().value, column.guess(timeNs));
      column.note(value, timeNs);
      return words + String(value);
    });
  return lines.map((place): BodyLine => {
    const shape = shapes[place];
    if (shape[0] === "step") {
      const timeNs = valueOf(times.next().value, guesses.timeOf("step"));
      const cell = spent.next().value;
      const spentNs = valueOf(cell, 0) * (typeof cell === "string" ? 1 : NS_PER_MICROSECOND);
      guesses.noteStep(timeNs, spentNs);
      return ["step", timeNs, spentNs, ...(JSON.parse(filled(shape[1], timeNs)) as TapedDecision[])];
    }
    if (shape[0] !== "message" && shape[0] !== "records") return shape;
    const timeNs = valueOf(times.next().value, guesses.timeOf("input"));
    guesses.noteInput(timeNs);
    const base64 = shape[0] === "records" ? shape[2] : recordsOf(shape[2], filled(shape[3], timeNs)).toString("base64");
    return ["input", timeNs, shape[1], base64];
  });
}

/** What writer and reader both expect of the next number, from the numbers before it. */
class Guesses {
  readonly #columns = new Map<string, Column>();
  #lastNs: Nanos = 0;
  #busyUntilNs: Nanos = 0;

  /** A desk handles an event when it arrives, or as soon as it is done with the one before. */
  timeOf(kind: "input" | "step"): Nanos {
    return kind === "step" ? Math.max(this.#lastNs, this.#busyUntilNs) : this.#lastNs;
  }

  noteInput(timeNs: Nanos): void {
    this.#lastNs = timeNs;
  }

  noteStep(timeNs: Nanos, spentNs: Nanos): void {
    this.#lastNs = timeNs;
    this.#busyUntilNs = timeNs + spentNs;
  }

  columnAfter(words: string): Column {
    let column = this.#columns.get(words);
    if (column === undefined) this.#columns.set(words, (column = new Column(this.#columns.size, words)));
    return column;
  }
}

/**
 * Expects its last number again. A time is expected to have moved on as far as that of its line, and the lots of a book's
 * level say nothing about those of the next.
 */
class Column {
  readonly place: number;
  readonly #isTime: boolean;
  readonly #isOfLevel: boolean;
  #last = 0;
  #lastNs: Nanos = 0;

  constructor(place: number, words: string) {
    this.place = place;
    this.#isTime = words.endsWith('Ns":');
    this.#isOfLevel = words.endsWith('"lots":');
  }

  guess(timeNs: Nanos): number {
    if (this.#isOfLevel) return 0;
    return this.#isTime ? this.#last + (timeNs - this.#lastNs) : this.#last;
  }

  note(value: number, timeNs: Nanos): void {
    this.#last = value;
    this.#lastNs = timeNs;
  }
}

function cellOf(value: number, guess: number): Cell {
  const difference = value - guess;
  return guess + difference === value ? difference : String(value);
}

function valueOf(cell: Cell | undefined, guess: number): number {
  if (cell === undefined) throw new Error("a column of a batch is too short");
  return typeof cell === "string" ? Number(cell) : guess + cell;
}

/** One character for each byte of a structured message's text. @returns undefined if that would not give the records back */
function textOf(records: Int32Array, bytes: Buffer): string | undefined {
  const length = records[StructuredWord.bytes];
  const isWhole = length >= 0 && structuredLength(records, 0) * RECORD_WORDS === records.length;
  if (!isStructured(records[StructuredWord.kind]) || !isWhole) return undefined;
  for (let at = TEXT_BYTE + length; at < bytes.length; at++) if (bytes[at] !== 0) return undefined;
  const text = bytes.toString("latin1", TEXT_BYTE, TEXT_BYTE + length);
  return text.includes(GAP) ? undefined : text;
}

function recordsOf(kind: number, text: string): Buffer {
  const head = Int32Array.of(kind, text.length);
  const bytes = Buffer.alloc(4 * RECORD_WORDS * structuredLength(head, 0));
  bytes.set(new Uint8Array(head.buffer));
  bytes.write(text, TEXT_BYTE, "latin1");
  return bytes;
}
