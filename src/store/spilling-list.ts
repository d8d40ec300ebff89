import { readSync, writeFileSync } from "node:fs";
import { deserialize, serialize } from "node:v8";

import { assert } from "../core/assert.ts";
import { openScratchFile } from "./scratch-file.ts";

/** Collects plain data that is read only at the end. Full blocks wait in a scratch file, so memory stays flat. */
export class SpillingList<Row> {
  readonly #blockRows: number;
  readonly #blockBytes: number[] = [];
  #rows: Row[] = [];
  #spilledRows = 0;
  #fd: number | undefined;

  /** @param blockRows writing a row and reading it back takes about 5 µs; with Infinity, all stay in memory */
  constructor(blockRows: number) {
    this.#blockRows = blockRows;
  }

  get length(): number {
    return this.#spilledRows + this.#rows.length;
  }

  /** Takes ownership of the row. */
  add(row: Row): void {
    if (this.#rows.push(row) === this.#blockRows) this.#spill();
  }

  /** In the order in which they were added. */
  list(): Row[] {
    let position = 0;
    const spilled = this.#blockBytes.flatMap((length) => {
      const block = Buffer.allocUnsafe(length);
      const bytes = readSync(this.#fd as number, block, 0, length, position);
      assert(bytes === length, "a spilled block is incomplete");
      position += length;
      return deserialize(block) as Row[];
    });
    return spilled.concat(this.#rows);
  }

  #spill(): void {
    const block = serialize(this.#rows);
    try {
      writeFileSync((this.#fd ??= openScratchFile(this)), block);
    } catch {
      // A full or read-only disk is no reason to stop a run: this block and all later rows stay in memory.
      return;
    }
    this.#blockBytes.push(block.length);
    this.#spilledRows += this.#rows.length;
    this.#rows = [];
  }
}
