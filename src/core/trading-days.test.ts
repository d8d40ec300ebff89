import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DAY_MS, HOUR_MS, intervalText, MONTH_MS, parseFixedInterval, parseInterval } from "./bar-interval.ts";
import { clockMsOf, TradingDays } from "./trading-days.ts";

const msOf = (text: string): number => Date.parse(`2024-${text}Z`);
const textOf = (ms: number): string => new Date(ms).toISOString().slice(5, 16);
const [SPRING_MS, AUTUMN_MS] = [msOf("03-10T07:00"), msOf("11-03T06:00")];
const newYork = (timeMs: number): number => (timeMs >= SPRING_MS && timeMs < AUTUMN_MS ? -4 : -5) * HOUR_MS;

const MARKETS: Record<string, TradingDays> = {
  share: new TradingDays({ offsetMs: newYork, opensMs: clockMsOf("09:30"), closesMs: clockMsOf("16:00") }),
  future: new TradingDays({
    offsetMs: newYork,
    dayEndMs: clockMsOf("18:00"),
    opensMs: clockMsOf("18:00"),
    closesMs: clockMsOf("17:00"),
  }),
  lunching: new TradingDays({ offsetMs: newYork, opensMs: clockMsOf("09:30"), reopensMs: clockMsOf("13:00") }),
  local: new TradingDays({ offsetMs: newYork, opensMs: 0 }),
  plain: new TradingDays({ offsetMs: newYork, opensOnSundays: true }),
};

test.each([
  ["share", "4h", "03-08T15:00", "03-08T14:30", "03-08T18:30"],
  ["share", "4h", "03-11T15:00", "03-11T13:30", "03-11T17:30"],
  ["share", "4h", "03-11T19:59", "03-11T17:30", "03-11T20:00"],
  ["share", "4h", "03-11T20:00", "03-11T20:00", "03-11T21:30"],
  ["share", "1h", "03-11T13:29", "03-11T12:30", "03-11T13:30"],
  ["future", "4h", "03-10T22:00", "03-10T22:00", "03-11T02:00"],
  ["future", "4h", "03-11T20:00", "03-11T18:00", "03-11T21:00"],
  ["future", "1d", "03-10T22:00", "03-10T22:00", "03-11T22:00"],
  ["future", "1w", "03-08T12:00", "03-03T23:00", "03-10T22:00"],
  ["future", "1mo", "03-31T22:00", "03-31T22:00", "04-30T22:00"],
  ["future", "3mo", "03-31T21:59", "12-31T23:00", "03-31T22:00"],
  ["local", "4h", "03-10T06:00", "03-10T05:00", "03-10T08:00"],
  ["local", "4h", "11-03T08:30", "11-03T04:00", "11-03T09:00"],
  ["local", "1h", "11-03T06:30", "11-03T06:00", "11-03T07:00"],
  ["plain", "4h", "03-11T15:00", "03-11T12:00", "03-11T16:00"],
  ["plain", "1d", "03-10T23:00", "03-10T05:00", "03-12T04:00"],
])("a %s's bar of %s at %s UTC runs from %s to %s", (market, interval, time, ...bounds) => {
  const { startMs, endMs } = MARKETS[market].periodOf(msOf(time), parseInterval(interval) ?? NaN);
  expect([textOf(startMs), textOf(endMs)]).toEqual(bounds);
});

test("bars divide time without a gap or an overlap, and consist of the candles that an exchange is asked for", async () => {
  const near = fc.constantFrom(SPRING_MS, AUTUMN_MS, msOf("02-29T00:00"));
  const interval = fc.constantFrom("5m", "7m", "45m", "1h", "90m", "2h", "4h", "7h", "1d", "1w", "1mo");
  const market = fc.constantFrom(...Object.values(MARKETS));
  await fc.assert(
    fc.property(market, interval, near, fc.integer({ min: -DAY_MS, max: DAY_MS }), (days, text, nearMs, shiftMs) => {
      const lengthMs = parseInterval(text) ?? NaN;
      const bar = days.periodOf(nearMs + shiftMs, lengthMs);
      expect(bar.startMs).toBeLessThanOrEqual(nearMs + shiftMs);
      expect(bar.endMs).toBeGreaterThan(nearMs + shiftMs);
      expect(days.periodOf(bar.startMs, lengthMs)).toEqual(bar);
      expect(days.periodOf(bar.endMs - 1, lengthMs)).toEqual(bar);
      expect(days.periodOf(bar.endMs, lengthMs).startMs).toBe(bar.endMs);
      const candleMs = days.shapesBars(lengthMs) ? days.partMsOf(lengthMs) : lengthMs;
      if (lengthMs < DAY_MS) expect(bar.endMs % candleMs).toBe(0);
    }),
    { numRuns: 3_000 },
  );
});

test.each(["15s", "90m", "4h", "1d", "2w", "1mo", "12mo"])("%s is read and written alike", (text) => {
  expect(intervalText(parseInterval(text) ?? NaN)).toBe(text);
});

test("a month is a bar's length, and no time to wait", () => {
  expect([parseInterval("1mo"), parseFixedInterval("1mo")]).toEqual([MONTH_MS, undefined]);
  expect(["1M", "0mo", "100mo"].map((text) => parseInterval(text))).toEqual([undefined, undefined, undefined]);
});
