import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import { readDataset } from "../../store/columnar/recording-reader.ts";
import { writeQueueMarket } from "../../testing/queue-market.ts";
import { importRecording } from "../../data/recordings/import-recording.ts";
import { lacksSnapshot, showsBook, withOpeningBook } from "./recorded-book.ts";
import { tapeRecording } from "./tape-markets.ts";

const folder = mkdtempSync(join(tmpdir(), "twin-"));
afterAll(() => rmSync(folder, { recursive: true }));
const inputPath = writeQueueMarket(folder, { seconds: 60, levels: 1, queueOrders: 4, eventsPerSecond: 10 });
await importRecording({ inputPath, outputPath: `${inputPath}.tsd` });
const GRID = { tick: "0.01", lot: "1" };

/** A hundred rows that alternate between the sides, on three levels each. */
function rowsOf(kinds: readonly RowKind[], flags = 0, sides = [0, 1]) {
  const rows = { ...readDataset(`${inputPath}.tsd`), rows: 100 };
  for (let row = 0; row < rows.rows; row++) {
    const side = sides[row % sides.length];
    rows.kind[row] = kinds[row % kinds.length];
    rows.side[row] = side;
    rows.price[row] = side === 0 ? 999 - (row % 3) : 1_001 + (row % 3);
    rows.qty[row] = rows.orderId[row] = rows.sequence[row] = 1 + row;
    rows.flags[row] = flags | RowFlag.lastOfFrame;
  }
  return rows;
}

test.each([
  ["orders without a snapshot", rowsOf([RowKind.orderAdd]), 3, true],
  ["levels without a snapshot", rowsOf([RowKind.level], RowFlag.unsynchronised), 3, true],
  ["best quotes", rowsOf([RowKind.quoteBid, RowKind.quoteAsk]), 1, false],
  ["a window that opens empty", rowsOf([RowKind.orderAdd, RowKind.windowLevel]), 1, false],
])("%s make a book", (_, rows, levels, isPartial) => {
  const tape = tapeRecording({ rows: withOpeningBook(rows), ...GRID }, GRID);
  expect([showsBook(rows), tape.levels, lacksSnapshot(rows)]).toEqual([true, levels, isPartial]);
  expect(tape.changes.filter(({ what }) => what === "add").length).toBeGreaterThan(10);
});

test("trades alone are no book, and half a book is refused with what it lacks", () => {
  expect(showsBook(rowsOf([RowKind.trade]))).toBe(false);
  const rows = rowsOf([RowKind.orderAdd], 0, [0]);
  expect(() => tapeRecording({ rows, ...GRID }, GRID, "day.tsd")).toThrow("from day.tsd: it never shows asks");
});
