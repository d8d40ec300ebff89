import { expect, test } from "vitest";
import { linesOf } from "../../web/trades/chart-lines.ts";

/** Each line's value beside a close of 100, and the pane that it belongs in. */
const LINES: [string, number, string][] = [
  ["sma(200)", 40, "prices"],
  ["bollinger(20, 1.5, 1d, hl2) upper", 150, "prices"],
  ["ema(3, sma(200))", 40, "prices"],
  ["rsi(14, hlc3)", 90, "rsi(14, hlc3)"],
  ["sma(9, rsi(14, hlc3))", 95, "rsi(14, hlc3)"],
  ["bollinger(5, 2, sma(9, rsi(14, hlc3))) lower", 80, "rsi(14, hlc3)"],
  ["fundingRate", 0.0001, "fundingRate"],
  ["sma(168, fundingRate)", 0.0001, "fundingRate"],
  ["sma(20, volume)", 5_000, "sma(20, volume)"],
  ["sma(5, price of another market)", 101, "prices"],
  ["supertrend(10, 3) direction", 1, "supertrend(10, 3)"],
  ["my level", 98, "prices"],
];

test("an average is drawn on the scale of what it averages", () => {
  const lines = Object.fromEntries(LINES.map(([name, value]) => [name, value]));
  const candle = { timeMs: 0, lengthMs: 1, open: 100, high: 100, low: 100, close: 100, volume: 1, lines };
  const panes = linesOf([candle]).map(({ name, group, isPrice }) => [name, isPrice ? "prices" : group]);
  expect(panes).toEqual(LINES.map(([name, , pane]) => [name, pane]));
});
