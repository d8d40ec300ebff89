import { expect, test } from "vitest";
import { blocksOf, ROW_SLOTS, RowSlot, type Spool, SpoolWriter, TIMES_ONLY } from "./row-spool.ts";
import { blocksWithin, extentOf } from "./spooled-bars.ts";

/** Enough for several blocks in the file. */
const MANY_ROWS = 170_000;
/** From this row on, the side is no longer blank. */
const FIRST_SIDE_ROW = 150_000;

function valueAt(row: number, slot: number): number {
  if (slot === RowSlot.side) return row < FIRST_SIDE_ROW ? 0 : 1;
  return slot === RowSlot.extra ? NaN : row + slot / 10;
}

function spoolOf(count: number, lastMs = count - 1): Spool {
  const writer = new SpoolWriter();
  const values = new Float64Array(ROW_SLOTS);
  for (let row = 0; row < count; row++) {
    for (let slot = 0; slot < ROW_SLOTS; slot++) values[slot] = valueAt(row, slot);
    if (row === count - 1) values[RowSlot.time] = lastMs;
    writer.add(values);
  }
  return writer.finish();
}

test("rows come back from the file, in any choice of columns and from any time on", () => {
  const spool = spoolOf(MANY_ROWS);
  for (const slots of [Object.values(RowSlot), [RowSlot.time, RowSlot.position]]) {
    let rows = 0;
    for (const block of blocksOf(spool, { slots })) {
      for (const slot of slots)
        expect(block[slot].every((value, at) => Object.is(value, valueAt(rows + at, slot)))).toBe(true);
      rows += block[RowSlot.time].length;
    }
    expect(rows).toBe(MANY_ROWS);
  }
  const lastOfBlockMs = 18 * 8_192 - 1;
  const late = blocksWithin(spool, { fromMs: lastOfBlockMs, toMs: Infinity }, TIMES_ONLY);
  expect(extentOf(late)).toEqual({ count: MANY_ROWS - lastOfBlockMs, firstMs: lastOfBlockMs, lastMs: MANY_ROWS - 1 });
});

test("series share their times only where all are equal", () => {
  const [[first]] = blocksOf(spoolOf(5));
  const [[alike]] = blocksOf(spoolOf(5));
  const [[other]] = blocksOf(spoolOf(5, 9));
  expect(alike).toBe(first);
  expect([...other]).toEqual([0, 1, 2, 3, 9]);
});
