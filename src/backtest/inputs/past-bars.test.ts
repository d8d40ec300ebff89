import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Market } from "../../agents/market.ts";
import { HOUR_MS, periodInUtc } from "../../core/bar-interval.ts";
import { barsOfArrays } from "../../data/series/bars-of-arrays.ts";
import { BarCursor } from "../engine/bar-cursor.ts";
import type { MarketTerms } from "../instruments/market-terms.ts";
import { pastBars } from "./past-bars.ts";

const FIRST_MS = Date.UTC(2020, 0);
/** More hours than two blocks of a file have, with a pause of 3,000 after each 5,000. */
const OPENINGS = Array.from(
  { length: 18_000 },
  (_, row) => FIRST_MS + (row + 3_000 * Math.floor(row / 5_000)) * HOUR_MS,
);
const bars = barsOfArrays("BTC", { time: OPENINGS, close: OPENINGS.map((_, row) => 100 + (row % 97)) });
const market = { symbol: "BTC" } as Market;
const hours = fc.noBias(fc.integer({ min: -10, max: 28_000 }));

test("a cursor begins at the first row from its time on, wherever that lies", async () => {
  await fc.assert(
    fc.property(hours, (hour) => {
      const fromMs = FIRST_MS + hour * HOUR_MS;
      expect(new BarCursor(bars, fromMs).openMs).toBe(OPENINGS.find((ms) => ms >= fromMs) ?? Infinity);
    }),
    { seed: 57 },
  );
});

test("the bars before a start are whole and the last ones, also just after a long pause", async () => {
  const terms = { bars, actions: [], periodOf: periodInUtc } as unknown as MarketTerms;
  const afterPause = fc.integer({ min: 7_990, max: 8_200 });
  const wanted = fc.record({
    hour: fc.oneof(hours, afterPause),
    rows: fc.constantFrom(1, 4),
    count: fc.integer({ min: 1, max: 60 }),
  });
  await fc.assert(
    fc.property(wanted, ({ hour, rows, count }) => {
      const startMs = FIRST_MS + hour * HOUR_MS;
      const intervalMs = rows * HOUR_MS;
      const before = OPENINGS.map((ms, row) => ({ ms, price: 100 + (row % 97) })).filter(({ ms }) => ms < startMs);
      const periods = Array.from(Map.groupBy(before.slice(-500), ({ ms }) => ms - (ms % intervalMs)));
      const expected = periods.map(([openMs, parts]) => [openMs, parts[0].price, parts.at(-1)?.price]);

      const past = pastBars(terms, market, { intervalMs, count, startMs });
      expect(past.slice(-count).map(({ openMs, open, close }) => [openMs, open, close])).toEqual(
        expected.slice(-count),
      );
    }),
    { seed: 57 },
  );
});

test("they are adjusted for the splits and dividends that follow them, and for no earlier one", async () => {
  const actions = Array.from({ length: 400 }, (_, at) => ({
    timeMs: OPENINGS[45 * at + 1],
    split: at % 5 === 0 ? 2 : 1,
    dividend: at % 2,
  }));
  const terms = { bars, actions, periodOf: periodInUtc } as unknown as MarketTerms;
  const closeAt = (row: number) => 100 + (row % 97);
  await fc.assert(
    fc.property(fc.integer({ min: 100, max: 17_999 }), fc.integer({ min: 1, max: 100 }), (end, count) => {
      const expected = Array.from({ length: count }, (_, at) => {
        const row = end - count + at;
        let close = closeAt(row);
        for (const [index, { split, dividend }] of actions.entries()) {
          const exRow = 45 * index + 1;
          if (exRow > row && exRow < end) close *= 1 / split - dividend / closeAt(exRow - 1);
        }
        return expect.closeTo(close, 9) as number;
      });

      const past = pastBars(terms, market, { intervalMs: HOUR_MS, count, startMs: OPENINGS[end] });
      expect(past.slice(-count).map(({ close }) => close)).toEqual(expected);
    }),
    { seed: 57, examples: [[8_200, 50]] },
  );
});
