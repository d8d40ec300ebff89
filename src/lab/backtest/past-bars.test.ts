import fc from "fast-check";
import { expect, test } from "vitest";
import type { Market } from "../../agents/market.ts";
import { HOUR_MS, periodInUtc } from "../../core/bar-interval.ts";
import { barsOfArrays } from "../data/bars-of-arrays.ts";
import { BarCursor } from "./bar-cursor.ts";
import type { MarketTerms } from "./instruments/market-terms.ts";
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

test("a cursor begins at the first row from its time on, wherever that lies", () => {
  fc.assert(
    fc.property(hours, (hour) => {
      const fromMs = FIRST_MS + hour * HOUR_MS;
      expect(new BarCursor(bars, fromMs).openMs).toBe(OPENINGS.find((ms) => ms >= fromMs) ?? Infinity);
    }),
    { seed: 57 },
  );
});

test("the bars before a start are whole and the last ones, also just after a long pause", () => {
  const terms = { bars, actions: [], periodOf: periodInUtc } as unknown as MarketTerms;
  const afterPause = fc.integer({ min: 7_990, max: 8_200 });
  const wanted = fc.record({
    hour: fc.oneof(hours, afterPause),
    rows: fc.constantFrom(1, 4),
    count: fc.integer({ min: 1, max: 60 }),
  });
  fc.assert(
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
