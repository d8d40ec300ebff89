import type { AgentStop } from "../agents/guard/isolation.ts";
import { assert } from "../core/assert.ts";
import { exactJson } from "../core/exact-json.ts";
import type { RollingHash } from "../core/hash.ts";
import type { Nanos } from "../core/units.ts";
import type { JournalPort } from "../kernel/journal-port.ts";
import type { Kernel } from "../kernel/kernel.ts";
import type { StructuredKind } from "../model/structured.ts";
import { isStructured, readStructured } from "../model/structured.ts";
import { EntryKind } from "../store/journal/entry-kind.ts";
import type { JournalWriter } from "../store/journal/journal-writer.ts";
import type { Change } from "../world/change.ts";
import type { Manifest } from "../loading/manifest.ts";
import { writeCheckpoint } from "./tape-record.ts";

/** What came from outside: a message to an actor, something for the network, or another value of a parameter. */
export type InputEntry =
  | { readonly message: { readonly to: number; readonly words: readonly number[] } }
  /** A structured message, in a form that people can read: `answer` or `structured`. */
  | { readonly value: { readonly to: number; readonly kind: StructuredKind; readonly content: unknown } }
  | { readonly directive: unknown }
  | { readonly stop: AgentStop }
  /** An operator paused the run or changed its pace. A replay skips it, since it changes no event. */
  | { readonly steer: { readonly isPaused: boolean; readonly pace: number | null } }
  | { readonly change: Change };

/** The content of a journal's last entry. */
export interface EndEntry {
  /** Of a `Summary`: `ended`. */
  readonly reason: string;
  readonly events: number;
  readonly tape: string;
  /** What failed, where the reason is `failed`. */
  readonly failure?: string | undefined;
}

/** What the operator of a run may do with its journal. */
export type OperatorJournal = Pick<JournalRecorder, "flush" | "steer">;

/** Writes a run down, from `begin` to `end`. The world gets it before there is a journal to write to. */
export class JournalRecorder implements JournalPort {
  /** Whether something has come from outside since the last `flush`. */
  hasNewInput = false;
  /** For a run with paid answers, which cannot be computed again. */
  flushesInputs = false;
  #writer: JournalWriter | undefined;
  readonly #words = new Int32Array(16);
  readonly #doubles = new Float64Array(this.#words.buffer);

  /** The manifest is synced at once, so that even a crashed run records what was run. */
  begin(writer: JournalWriter, manifest: Manifest): void {
    writer.appendJson(EntryKind.manifest, 0, manifest);
    writer.sync();
    this.resume(writer);
  }

  /** Continues a journal that has its manifest. */
  resume(writer: JournalWriter): void {
    this.#writer = writer;
  }

  command(timeNs: Nanos, words: Int32Array, at: number): void {
    this.#open().appendRecord(EntryKind.command, timeNs, words, at);
  }

  checkpoint(timeNs: Nanos, events: number, tape: RollingHash): void {
    writeCheckpoint(this.#words, this.#doubles, events, tape);
    this.#open().appendRecord(EntryKind.checkpoint, timeNs, this.#words, 0);
  }

  input(timeNs: Nanos, to: number, records: Int32Array): void {
    const [kind] = records;
    const entry: InputEntry = isStructured(kind)
      ? { value: { to, kind, content: JSON.parse(exactJson(readStructured(records, 0))) as unknown } }
      : { message: { to, words: [...records] } };
    this.#input(timeNs, entry);
  }

  directive(timeNs: Nanos, directive: unknown): void {
    this.#input(timeNs, { directive });
  }

  change(timeNs: Nanos, change: Change): void {
    this.#input(timeNs, { change });
  }

  steer(timeNs: Nanos, entry: Extract<InputEntry, { steer: unknown }>): void {
    this.#input(timeNs, entry);
  }

  /** Writes the open segment, which then survives the death of the process. */
  flush(onWritten?: () => void): void {
    this.hasNewInput = false;
    this.#open().flush(onWritten);
  }

  stop(timeNs: Nanos, stop: AgentStop): void {
    this.#input(timeNs, { stop });
  }

  end(kernel: Kernel, options: { readonly reason: string; readonly failure?: string | undefined }): void {
    this.checkpoint(kernel.nowNs, kernel.events, kernel.tape);
    const entry: EndEntry = { ...options, events: kernel.events, tape: kernel.tape.digest() };
    this.#open().appendJson(EntryKind.end, kernel.nowNs, entry);
    this.#open().close();
  }

  #input(timeNs: Nanos, entry: InputEntry): void {
    this.#open().appendJson(EntryKind.input, timeNs, entry);
    this.hasNewInput = true;
    if (this.flushesInputs) this.flush();
  }

  #open(): JournalWriter {
    assert(this.#writer !== undefined, "a run is recorded from its beginning on");
    return this.#writer;
  }
}
