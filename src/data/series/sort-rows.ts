import { decimalsOf } from "./bar-grids.ts";
import { timeText } from "../time/bar-time.ts";
import { type DefectLog, LINES_PER_FILE } from "../checks/defects.ts";
import {
  type Block,
  blocksOf,
  copyRow,
  readBlock,
  ROW_SLOTS,
  RowSlot,
  type Spool,
  SpoolWriter,
  TIMES_ONLY,
} from "./row-spool.ts";

const Slot = { ...RowSlot };

/** Puts rows in time order and drops repeated ones: candles of one time, or trades of one time and id. */
export function sortRows(
  spool: Spool,
  { isTrades, log }: { readonly isTrades: boolean; readonly log: DefectLog },
): Spool {
  if (alwaysRises(spool)) return spool;
  const { rises, falls, repeats } = surveyOrder(spool, isTrades);
  if (falls === 0 && repeats === 0) return spool;
  if (falls > 0) logStrayRows(spool, log);
  const writer = new SpoolWriter();
  const held = new Float64Array(ROW_SLOTS).fill(NaN);
  // Simultaneous trades without ids keep the order in which they happened.
  mergeBlocks(spool, isTrades && rises === 0 && falls > 0 ? -1 : 1, (row) => {
    if (row[Slot.time] === held[Slot.time] && (!isTrades || row[Slot.extra] === held[Slot.extra])) {
      const isEqual = values(row).every((value, i) => Object.is(value, held[Slot.open + i]));
      log.add(isEqual ? "duplicate" : "conflict", row[Slot.position], () => `${timeText(row[Slot.time])} occurs again`);
      if (isEqual || precision(row) <= precision(held)) return;
    } else if (!Number.isNaN(held[Slot.time])) writer.add(held);
    held.set(row);
  });
  writer.add(held);
  return writer.finish();
}

function alwaysRises(spool: Spool): boolean {
  let lastMs = -Infinity;
  for (const [times] of blocksOf(spool, TIMES_ONLY)) {
    if (times[0] <= lastMs || !isRising(times)) return false;
    lastMs = times[times.length - 1];
  }
  return true;
}

function isRising(times: Float64Array): boolean {
  for (let i = 1; i < times.length; i++) if (times[i] <= times[i - 1]) return false;
  return true;
}

function values(row: Float64Array): Float64Array {
  return row.subarray(Slot.open, Slot.volume + 1);
}

function precision(row: Float64Array): number {
  return values(row).reduce((sum, value) => sum + decimalsOf(value), 0);
}

function surveyOrder(spool: Spool, isTrades: boolean): Record<"rises" | "falls" | "repeats", number> {
  const order = { rises: 0, falls: 0, repeats: 0 };
  let lastMs = NaN;
  let lastId = NaN;
  for (const { [Slot.time]: times, [Slot.extra]: ids } of blocksOf(spool, { slots: [Slot.time, Slot.extra] })) {
    for (let i = 0; i < times.length; i++) {
      const step = times[i] === lastMs && isTrades ? ids[i] - lastId : times[i] - lastMs;
      if (step > 0) order.rises++;
      else if (step === 0) order.repeats++;
      else if (step < 0) order.falls++;
      lastMs = times[i];
      lastId = ids[i];
    }
  }
  return order;
}

/** Each file may list its oldest or its newest row first. Only the rows that go against their own file are defects. */
function logStrayRows(spool: Spool, log: DefectLog): void {
  const earlier = { word: "earlier", count: 0, position: 0 };
  const later = { word: "later", count: 0, position: 0 };
  const endFile = (): void => {
    const { word, count, position } = earlier.count <= later.count ? earlier : later;
    if (count > 0) log.add("order", position, () => `it is ${word} than the row before it`, count);
    earlier.count = later.count = 0;
  };
  let lastMs = NaN;
  let lastFile = NaN;
  for (const { [Slot.time]: times, [Slot.position]: positions } of blocksOf(spool)) {
    for (let i = 0; i < times.length; lastMs = times[i++]) {
      const file = Math.floor(positions[i] / LINES_PER_FILE);
      const steps = times[i] < lastMs ? earlier : later;
      if (file !== lastFile) endFile();
      else if (times[i] !== lastMs && steps.count++ === 0) steps.position = positions[i];
      lastFile = file;
    }
  }
  endFile();
}

interface Cursor {
  readonly block: Block;
  /** The rows that are left, the latest first. */
  readonly rest: number[];
}

/** A merge sort that loads a block only when its time has come: reversed and interleaved files need little memory. */
function mergeBlocks(spool: Spool, tieOrder: 1 | -1, visit: (row: Float64Array) => void): void {
  const compare = (a: Block, i: number, b: Block, j: number): number =>
    a[Slot.time][i] - b[Slot.time][j] ||
    a[Slot.extra][i] - b[Slot.extra][j] ||
    tieOrder * (a[Slot.position][i] - b[Slot.position][j]);
  const next = ({ rest }: Cursor): number => rest[rest.length - 1];
  const waiting = Array.from(blocksOf(spool), ([times], index) => ({ index, firstMs: Math.min(...times) }));
  waiting.sort((a, b) => b.firstMs - a.firstMs);
  const open: Cursor[] = [];
  const insert = (cursor: Cursor): void => {
    let at = open.length;
    for (; at > 0 && compare(open[at - 1].block, next(open[at - 1]), cursor.block, next(cursor)) < 0; at--)
      open[at] = open[at - 1];
    open[at] = cursor;
  };
  const row = new Float64Array(ROW_SLOTS);
  for (;;) {
    const due = waiting.at(-1);
    const cursor = open.at(-1);
    if (due !== undefined && (cursor === undefined || due.firstMs <= cursor.block[Slot.time][next(cursor)])) {
      const block = readBlock(spool, due.index);
      insert({ block, rest: [...block[Slot.time].keys()].sort((i, j) => compare(block, j, block, i)) });
      waiting.pop();
      continue;
    }
    if (cursor === undefined) return;
    copyRow(cursor.block, next(cursor), row);
    visit(row);
    cursor.rest.pop();
    open.pop();
    if (cursor.rest.length > 0) insert(cursor);
  }
}
