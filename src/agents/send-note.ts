import { assert } from "../core/assert.ts";
import type { Nanos } from "../core/units.ts";
import type { ActorContext } from "../kernel/actor.ts";
import { NOTE_VALUES_MAX, readNote, writeNote } from "../model/note.ts";
import { RECORD_WORDS, RecordKind } from "../model/record.ts";
import { readStructured, structuredProblem, structuredRecords } from "../model/structured.ts";
import { checkInt32 } from "./order-command.ts";
import type { Note } from "./port.ts";
import type { Topics } from "./topics.ts";

/** A note that is more than a few numbers, as it travels. */
export interface StructuredNote {
  readonly topic: number;
  readonly content: unknown;
  readonly sentNs: Nanos;
}

/** Sends a note to every other actor that listens to its topic now. A few numbers travel in one record. */
export function sendNote(context: ActorContext, topics: Pick<Topics, "listenersOf">, note: StructuredNote): void {
  const { topic, content, sentNs } = note;
  checkInt32(topic, "topic");
  const problem = structuredProblem(note);
  assert(problem === undefined, () => `a note on topic ${topic}: ${problem}`);
  const others = topics.listenersOf(topic).filter((listener) => listener !== context.self);
  if (others.length === 0) return;
  const values = numbersOf(content);
  let message: number;
  if (values !== undefined && values.length <= NOTE_VALUES_MAX) {
    message = context.compose();
    writeNote(context.words, context.doubles, message << 4, { topic, values, sentNs });
  } else {
    const records = structuredRecords(RecordKind.structured, note);
    message = context.compose(records.length / RECORD_WORDS);
    context.words.set(records, message << 4);
  }
  for (const listener of others) context.send(listener, message);
}

/** Reads a message between agents, of whichever form. */
export function receiveNote(from: string, words: Int32Array, doubles: Float64Array, at: number): Note {
  if (words[at] === RecordKind.note) return { from, ...readNote(words, doubles, at) };
  return noteOf(from, readStructured(words, at) as StructuredNote);
}

/** A note as its listeners get it. */
export function noteOf(from: string, { topic, content, sentNs }: StructuredNote): Note {
  const values = numbersOf(content);
  return values === undefined ? { from, topic, values: [], content, sentNs } : { from, topic, values, sentNs };
}

function numbersOf(content: unknown): readonly number[] | undefined {
  return Array.isArray(content) && content.every((value) => typeof value === "number") ? content : undefined;
}
