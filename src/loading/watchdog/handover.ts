// What a supervised process leaves for its successor: lines of JSON in a nameless file that the supervisor keeps open.
import { appendFileSync, fstatSync, ftruncateSync, readSync } from "node:fs";
import { HANDOVER_FD, HAS_SUPERVISOR, LOST_HANDOVER_BYTES } from "./culprits.ts";

const lines = HAS_SUPERVISOR ? readLines() : [];
let isLost = false;

/** Values of one kind that outlive the process. Without a supervisor nothing is kept. */
export class Handover<Value> {
  /** From earlier processes of this command, oldest first. */
  readonly inherited: readonly Value[];
  readonly #prefix: string;

  constructor(kind: string) {
    this.#prefix = `${kind} `;
    this.inherited = lines
      .filter((line) => line.startsWith(this.#prefix))
      .map((line) => JSON.parse(line.slice(this.#prefix.length)) as Value);
  }

  add(value: Value): void {
    if (!HAS_SUPERVISOR || isLost) return;
    try {
      appendFileSync(HANDOVER_FD, `${this.#prefix}${JSON.stringify(value)}\n`);
    } catch {
      // A full disk rules out a restart, but need not end this process.
      isLost = true;
      ftruncateSync(HANDOVER_FD, LOST_HANDOVER_BYTES);
    }
  }
}

function readLines(): string[] {
  const bytes = Buffer.alloc(fstatSync(HANDOVER_FD).size);
  readSync(HANDOVER_FD, bytes, { position: 0 });
  return bytes.toString().split("\n");
}
