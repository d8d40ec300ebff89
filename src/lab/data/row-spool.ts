import { readSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { openScratchFile } from "../../store/scratch-file.ts";

/** The numbers of a row. `extra` is a trade's id, or a candle's adjusted close or second volume. */
export const RowSlot = {
  time: 0,
  open: 1,
  high: 2,
  low: 3,
  close: 4,
  volume: 5,
  side: 6,
  extra: 7,
  position: 8,
} as const;
export const ROW_SLOTS = 9;
const BLOCK_ROWS = 8_192;
const BLOCK_BYTES = BLOCK_ROWS * ROW_SLOTS * 8;
/** 9 MB, which holds 15 years of hours. */
const MEMORY_BLOCKS = 16;

/** One column for each `RowSlot`. */
export type Block = readonly Float64Array[];

/** Rows in blocks: the first in shared memory, the rest in a nameless file. Posting it to a thread copies no rows. */
export interface Spool {
  readonly count: number;
  readonly memory: readonly Float64Array[];
  readonly fd: number | undefined;
}

export class SpoolWriter {
  readonly #memory: Float64Array[] = [];
  #block: Float64Array = new Float64Array(new SharedArrayBuffer(BLOCK_BYTES));
  #fd: number | undefined;
  #count = 0;

  add(row: Float64Array): void {
    const block = this.#block;
    const at = this.#count++ % BLOCK_ROWS;
    for (let slot = 0; slot < ROW_SLOTS; slot++) block[slot * BLOCK_ROWS + at] = row[slot];
    if (at === BLOCK_ROWS - 1) this.#flush();
  }

  /** The file stays open for as long as this thread holds the result. */
  finish(): Spool {
    if (this.#count % BLOCK_ROWS > 0) this.#flush();
    return { count: this.#count, memory: this.#memory, fd: this.#fd };
  }

  #flush(): void {
    if (this.#memory.length < MEMORY_BLOCKS) {
      this.#memory.push(this.#block);
      this.#block = new Float64Array(new SharedArrayBuffer(BLOCK_BYTES));
      return;
    }
    try {
      this.#fd ??= openScratchFile(this.#memory);
      writeFileSync(this.#fd, this.#block);
    } catch (error) {
      throw new UserError(`${tmpdir()}: cannot hold the rows being read: ${(error as Error).message}`);
    }
  }
}

/** Each block is valid until the next is taken. */
export function* blocksOf(spool: Spool): Generator<Block> {
  const buffer = spool.fd === undefined ? undefined : new Float64Array(BLOCK_BYTES / 8);
  for (let index = 0; index * BLOCK_ROWS < spool.count; index++) yield readBlock(spool, index, buffer);
}

export function readBlock({ count, memory, fd }: Spool, index: number, buffer?: Float64Array): Block {
  const values = memory.at(index) ?? buffer ?? new Float64Array(BLOCK_BYTES / 8);
  if (fd !== undefined && index >= memory.length) {
    const bytes = readSync(fd, values, 0, BLOCK_BYTES, (index - memory.length) * BLOCK_BYTES);
    assert(bytes === BLOCK_BYTES, "a spooled block is incomplete");
  }
  const rows = Math.min(BLOCK_ROWS, count - index * BLOCK_ROWS);
  return Array.from({ length: ROW_SLOTS }, (_, slot) => values.subarray(slot * BLOCK_ROWS, slot * BLOCK_ROWS + rows));
}

export function copyRow(block: Block, at: number, row: Float64Array): void {
  for (let slot = 0; slot < ROW_SLOTS; slot++) row[slot] = block[slot][at];
}

export function lastRow(spool: Spool): number[] {
  return readBlock(spool, Math.floor((spool.count - 1) / BLOCK_ROWS)).map((column) => column[column.length - 1]);
}
