import { readSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { assert } from "../../core/assert.ts";
import { UserError } from "../../core/errors.ts";
import { openScratchFile } from "../../store/scratch-file.ts";

/**
 * The numbers of a row. `extra` is a trade's id, a candle's adjusted close or second volume, or when a rate was announced.
 * While rates are read, `side` is the hours between their payments, or 0.
 */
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
const COLUMN_BYTES = BLOCK_ROWS * 8;
/** Columns that lie a power of two apart evict each other from the processor's cache. */
const STAGGER_ROWS = 8;
const ALL_SLOTS: readonly number[] = Object.values(RowSlot);
/** 9 MB, which holds 15 years of hours. */
const MEMORY_BLOCKS = 16;

/** One column for each `RowSlot`. */
export type Block = readonly Float64Array[];

/** A whole block that waits in the file. */
interface FiledBlock {
  /** By slot: where the column begins in the file, or undefined for a blank one. */
  readonly offsets: readonly (number | undefined)[];
  /** Of its last row. */
  readonly lastMs: number;
}

/** Rows in blocks: the first and the last in shared memory, the rest in a nameless file. Posting it to a thread copies no rows. */
export interface Spool {
  readonly count: number;
  readonly blocks: readonly (Block | FiledBlock)[];
  readonly fd: number | undefined;
}

/** Candles have neither a side nor an extra, so all series share these columns. */
const BLANKS = new Map<number, Float64Array>([
  [RowSlot.side, new Float64Array(new SharedArrayBuffer(BLOCK_ROWS * 8))],
  [RowSlot.extra, new Float64Array(new SharedArrayBuffer(BLOCK_ROWS * 8)).fill(NaN)],
]);
const NO_ROOM = new Float64Array(0);
/** The room of the writer that finished last, for the next one. */
let spare: Float64Array = NO_ROOM;
/** Those of the block that was kept last. The series of one exchange mostly have the same, and then share them. */
let lastTimes: Float64Array = NO_ROOM;

export class SpoolWriter {
  count = 0;
  #blocks: (Block | FiledBlock)[] = [];
  /** The open block, column after column. It grows, because a long table has thousands of writers at once. */
  #room: Float64Array = NO_ROOM;
  #capacity = 0;
  #fd: number | undefined;
  #fileBytes = 0;

  add(row: Float64Array): void {
    const at = this.count++ % BLOCK_ROWS;
    if (at >= this.#capacity) this.#grow(at);
    const room = this.#room;
    const capacity = this.#capacity;
    for (let slot = 0; slot < ROW_SLOTS; slot++) room[slot * capacity + at] = row[slot];
    if (at === BLOCK_ROWS - 1) this.#flush();
  }

  /** The rows so far, valid until another is added. The file stays open for as long as this thread holds the result. */
  finish(): Spool {
    const rows = this.count % BLOCK_ROWS;
    if (this.#capacity > 0 && rows > 0) this.#blocks.push(shared(columnsOf(this.#room, rows)));
    if (this.#room.length > spare.length) spare = this.#room;
    [this.#room, this.#capacity] = [NO_ROOM, 0];
    return { count: this.count, blocks: this.#blocks, fd: this.#fd };
  }

  /** Like `finish`, and lets go of the rows, so that those who rewrite them do not keep them twice. */
  take(): Spool {
    const spool = this.finish();
    this.count = 0;
    this.#blocks = [];
    this.#fd = undefined;
    this.#fileBytes = 0;
    return spool;
  }

  #grow(rows: number): void {
    const wasFinished = this.#capacity === 0 && rows > 0;
    const columns = wasFinished ? (this.#blocks.pop() as Block) : columnsOf(this.#room, rows);
    if (spare.length > rows * ROW_SLOTS) [this.#room, spare] = [spare, NO_ROOM];
    else this.#room = new Float64Array((Math.min(BLOCK_ROWS, Math.max(8, 2 * rows)) + STAGGER_ROWS) * ROW_SLOTS);
    this.#capacity = this.#room.length / ROW_SLOTS;
    for (const [slot, column] of columns.entries()) this.#room.set(column, slot * this.#capacity);
  }

  #flush(): void {
    const block = columnsOf(this.#room, BLOCK_ROWS);
    this.#blocks.push(this.#blocks.length < MEMORY_BLOCKS ? shared(block) : this.#file(block));
  }

  #file(block: Block): FiledBlock {
    const offsets = block.map((column, slot) => (blankLike(column, slot) ? undefined : this.#append(column)));
    return { offsets, lastMs: block[RowSlot.time][BLOCK_ROWS - 1] };
  }

  /** @returns where the column begins in the file */
  #append(column: Float64Array): number {
    const offset = this.#fileBytes;
    try {
      this.#fd ??= openScratchFile(this.#blocks);
      writeFileSync(this.#fd, column);
    } catch (error) {
      throw new UserError(`${tmpdir()}: cannot hold the rows being read: ${(error as Error).message}`);
    }
    this.#fileBytes += COLUMN_BYTES;
    return offset;
  }
}

function columnsOf(values: Float64Array, rows: number): Block {
  const capacity = values.length / ROW_SLOTS;
  return ALL_SLOTS.map((slot) => values.subarray(slot * capacity, slot * capacity + rows));
}

/** A copy in shared memory, except for the columns that are there already. */
function shared(block: Block): Block {
  const rows = block[RowSlot.time].length;
  const known = block.map((column, slot) => blankLike(column, slot));
  if (areEqual(lastTimes, block[RowSlot.time])) known[RowSlot.time] = lastTimes;
  const newCount = known.filter((column) => column === undefined).length;
  const values = new Float64Array(new SharedArrayBuffer(newCount * rows * 8));
  let end = 0;
  const copy = known.map((column, slot) => {
    if (column !== undefined) return column;
    values.set(block[slot], end);
    return values.subarray(end, (end += rows));
  });
  lastTimes = copy[RowSlot.time];
  return copy;
}

/** The blank column of a slot, if it equals this one. */
function blankLike(column: Float64Array, slot: number): Float64Array | undefined {
  const blank = BLANKS.get(slot)?.subarray(0, column.length);
  return blank !== undefined && areEqual(blank, column) ? blank : undefined;
}

function areEqual(one: Float64Array, other: Float64Array): boolean {
  const bytesOf = ({ buffer, byteOffset, byteLength }: Float64Array): Buffer =>
    Buffer.from(buffer, byteOffset, byteLength);
  return bytesOf(one).equals(bytesOf(other));
}

/** What a pass over a spool needs. The rest is not fetched from the file. */
export interface Needs {
  /** The other columns may be empty. All by default. */
  readonly slots?: readonly number[] | undefined;
  /** Of sorted rows: blocks that end earlier may be left out. */
  readonly fromMs?: number | undefined;
}

export const TIMES_ONLY: Needs = { slots: [RowSlot.time] };

/** Each block is valid until the next is taken. */
export function* blocksOf(spool: Spool, { slots = ALL_SLOTS, fromMs = -Infinity }: Needs = {}): Generator<Block> {
  let room: Float64Array | undefined;
  for (let index = 0; index * BLOCK_ROWS < spool.count; index++) {
    const block = spool.blocks[index];
    if (!isFiled(block)) yield withinCount(block, spool, index);
    else if (block.lastMs >= fromMs) {
      room ??= new Float64Array(BLOCK_ROWS * slots.length);
      yield withinCount(fetched(block, spool, slots, room), spool, index);
    }
  }
}

export function readBlock(spool: Spool, index: number): Block {
  const block = spool.blocks[index];
  const whole = isFiled(block) ? fetched(block, spool, ALL_SLOTS, new Float64Array(BLOCK_ROWS * ROW_SLOTS)) : block;
  return withinCount(whole, spool, index);
}

function isFiled(block: Block | FiledBlock): block is FiledBlock {
  return !Array.isArray(block);
}

/** A spool may count fewer rows than its last block has. */
function withinCount(block: Block, { count }: Spool, index: number): Block {
  const rows = Math.min(BLOCK_ROWS, count - index * BLOCK_ROWS);
  return block[RowSlot.time].length === rows ? block : block.map((column) => column.subarray(0, rows));
}

function fetched({ offsets }: FiledBlock, { fd }: Spool, slots: readonly number[], room: Float64Array): Block {
  return offsets.map((offset, slot) => {
    if (offset === undefined) return BLANKS.get(slot) ?? NO_ROOM;
    const place = slots.indexOf(slot);
    if (place < 0) return NO_ROOM;
    const column = room.subarray(place * BLOCK_ROWS, (place + 1) * BLOCK_ROWS);
    const bytes = fd === undefined ? 0 : readSync(fd, column, 0, COLUMN_BYTES, offset);
    assert(bytes === COLUMN_BYTES, "a spooled block is incomplete");
    return column;
  });
}

export function someTime(spool: Spool, test: (ms: number) => boolean): boolean {
  for (const [times] of blocksOf(spool, TIMES_ONLY))
    for (let i = 0; i < times.length; i++) if (test(times[i])) return true;
  return false;
}

/** The row is a copy, valid until the next. */
export function forEachRow(spool: Spool, visit: (row: Float64Array) => void): void {
  const row = new Float64Array(ROW_SLOTS);
  for (const block of blocksOf(spool)) {
    for (let i = 0; i < block[0].length; i++) {
      copyRow(block, i, row);
      visit(row);
    }
  }
}

/** The rows that `keeps` accepts, as it leaves them. */
export function rewritten(spool: Spool, keeps: (row: Float64Array) => boolean): Spool {
  const writer = new SpoolWriter();
  forEachRow(spool, (row) => {
    if (keeps(row)) writer.add(row);
  });
  return writer.finish();
}

export function copyRow(block: Block, at: number, row: Float64Array): void {
  for (let slot = 0; slot < ROW_SLOTS; slot++) row[slot] = block[slot][at];
}

export function lastRow(spool: Spool): number[] {
  return readBlock(spool, Math.floor((spool.count - 1) / BLOCK_ROWS)).map((column) => column[column.length - 1]);
}
