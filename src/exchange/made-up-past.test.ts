import { expect, test } from "vitest";
import { HOUR_MS } from "../core/bar-interval.ts";
import { MadeUpPast } from "./made-up-past.ts";

test("leads to its anchor, moves 3% a day, and gives a strategy no trend or reversal to find", () => {
  const timeMs = Date.UTC(2026, 0);
  const walk = new MadeUpPast("BTCUSDT", { timeMs, price: 100 });
  const candles = Array.from(
    { length: 10_000 },
    (_, back) => walk.candle(timeMs - (back + 1) * HOUR_MS, timeMs - back * HOUR_MS).prices,
  );
  expect([candles[0][3], candles[1][3]]).toEqual([100, candles[0][0]]);
  const returns = candles.map(([open, , , close]) => Math.log(close / open));
  const moment = (lag: number): number =>
    returns.slice(lag).reduce((sum, each, at) => sum + each * returns[at], 0) / returns.length;
  expect(Math.sqrt(24 * moment(0))).toBeCloseTo(0.03, 2);
  for (const lag of [1, 2, 5, 24]) expect(Math.abs(moment(lag) / moment(0))).toBeLessThan(0.03);
});
