import { expect, test } from "vitest";
import { type CandleRow, finishedCandles } from "./candle-pages.ts";

const MINUTE = 60_000;
const FLAT = { open: 1, high: 1, low: 1, close: 1, volume: 1 };

/** The volumes of the candles of two minutes up to minute 20. A page has two rows at most, and looks three minutes ahead. */
async function volumesOf(minutes: readonly number[], lateMs: number, isFinished?: boolean): Promise<number[]> {
  const rows = minutes.map((minute) => ({ ...FLAT, openMs: minute * MINUTE, isFinished }));
  const read = (firstMs: number): Promise<CandleRow[]> =>
    Promise.resolve(rows.filter(({ openMs }) => openMs >= firstMs && openMs < firstMs + 3 * MINUTE).slice(0, 2));
  const span = { intervalMs: 2 * MINUTE, fromMs: 0, toMs: 20 * MINUTE };
  const candles = await finishedCandles(span, { rowMs: MINUTE, rowsCovered: 3, nowMs: span.toMs + lateMs, read });
  return candles.map(({ volume }) => volume);
}

test("short and empty pages lose no row", async () => {
  expect(await volumesOf([4, 5, 6, 7, 8, 9, 17, 18, 19], MINUTE)).toEqual([2, 2, 2, 1, 2]);
});

test.each([
  ["waits just after its close", [18, 19], 14_999, undefined, []],
  ["counts once the next has begun", [18, 19, 20], 0, false, [2]],
  ["counts if the exchange calls it finished", [18, 19], 0, true, [2]],
  ["waits for its last part", [18], 0, true, []],
  ["counts in a quiet market after a while", [18], 15_000, undefined, [1]],
  ["never counts while the exchange calls it unfinished", [18, 19], MINUTE, false, []],
])("the last candle %s", async (_, minutes, lateMs, isFinished, volumes) => {
  expect(await volumesOf(minutes, lateMs, isFinished)).toEqual(volumes);
});

test("weeks begin on Monday", async () => {
  const DAY = 1_440 * MINUTE;
  const mondayMs = Date.UTC(2024, 0, 1);
  const rows = Array.from({ length: 16 }, (_, day) => ({ ...FLAT, openMs: mondayMs + day * DAY }));
  const span = { intervalMs: 7 * DAY, fromMs: mondayMs, toMs: mondayMs + 14 * DAY };
  const pages = { rowMs: DAY, rowsCovered: 99, nowMs: span.toMs + DAY, read: () => Promise.resolve(rows) };
  expect(await finishedCandles(span, pages)).toEqual([
    { ...FLAT, openMs: mondayMs, volume: 7 },
    { ...FLAT, openMs: mondayMs + 7 * DAY, volume: 7 },
  ]);
});
