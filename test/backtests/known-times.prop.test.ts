import * as fc from "fast-check";
import { expect, test } from "vitest";

import { defineAgent } from "../../src/agents/define-agent.ts";
import { backtest } from "../../src/backtest/program/backtest.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, startOfBar, WEEK_MS } from "../../src/core/bar-interval.ts";
import { RandomStream } from "../../src/core/random.ts";
import { calendarOf, isWeekday } from "../../src/data/time/time-zones.ts";
import { extent } from "../../src/testing/extent.ts";
import { fileOf } from "../data/files.ts";

const PERIODS = 40;
const ZONES = ["UTC", "America/New_York", "Europe/London", "Asia/Kolkata", "Asia/Tokyo", "Australia/Sydney"];
/** When a market opens and closes, in minutes of its day. */
const CALENDARS = {
  always: { hours: [0, 1_440], hasWeekends: true },
  weekdays: { hours: [0, 1_440], hasWeekends: false },
  shares: { hours: [570, 960], hasWeekends: false },
  early: { hours: [555, 930], hasWeekends: false },
};

interface Period {
  readonly candleMs: number;
  readonly spanMs: number;
  /** The label of the period in which a candle opens. All three times are on the local clock. */
  readonly labelOf: (wallMs: number, openingMs: number) => number;
}

const floored = (ms: number, stepMs: number): number => Math.floor(ms / stepMs) * stepMs;
const monthOf = (ms: number, later: number, day: number): number =>
  Date.UTC(new Date(ms).getUTCFullYear(), new Date(ms).getUTCMonth() + later, day);
const ofClock = (candleMs: number, stepMs: number): Period => ({
  candleMs,
  spanMs: Math.max(4 * stepMs, HOUR_MS),
  labelOf: (ms, openingMs) => openingMs + floored(ms - openingMs, stepMs),
});
const ofDays = (days: number, labelOf: Period["labelOf"]): Period => ({
  candleMs: days > 1 ? DAY_MS : HOUR_MS,
  spanMs: days * DAY_MS,
  labelOf,
});
const PERIOD_KINDS = {
  "5m": ofClock(5 * MINUTE_MS, 5 * MINUTE_MS),
  "1h": ofClock(HOUR_MS, HOUR_MS),
  "1h of 15m": ofClock(15 * MINUTE_MS, HOUR_MS),
  "4h of 1h": ofClock(HOUR_MS, 4 * HOUR_MS),
  date: ofDays(1, (ms) => floored(ms, DAY_MS)),
  "day's opening": ofDays(1, (_, openingMs) => openingMs),
  Monday: ofDays(7, (ms) => startOfBar(ms, WEEK_MS)),
  Sunday: ofDays(7, (ms) => startOfBar(ms, WEEK_MS) + 6 * DAY_MS),
  "month's start": ofDays(30, (ms) => monthOf(ms, 0, 1)),
  "month's end": ofDays(30, (ms) => monthOf(ms, 1, 0)),
};

const keysOf = <Key extends string>(all: Record<Key, unknown>): fc.Arbitrary<Key> =>
  fc.constantFrom(...(Object.keys(all) as Key[]));
const drawn = fc.record({
  calendar: keysOf(CALENDARS),
  zone: fc.constantFrom(...ZONES),
  period: keysOf(PERIOD_KINDS),
  stamp: fc.constantFrom("offset", "unix", "local"),
  // The clocks change soon after each of these days.
  firstDay: fc.constantFrom("2023-03-08", "2023-03-23", "2023-10-26", "2023-11-01"),
  keptShare: fc.constantFrom(1, 0.7),
  seed: fc.nat(),
});
type Case = typeof drawn extends fc.Arbitrary<infer Value> ? Value : never;

interface Candle {
  readonly openMs: number;
  readonly labelMs: number;
  readonly open: number;
  readonly close: number;
}

/** A walk in which each period goes up or down by the toss of a coin, all through its candles. */
function candlesOf({ calendar, zone, period, firstDay }: Case, random: RandomStream): Candle[] {
  const { hours, hasWeekends } = CALENDARS[calendar];
  const { candleMs, spanMs, labelOf } = PERIOD_KINDS[period];
  const clock = calendarOf(zone);
  const candles: Candle[] = [];
  let move = 0;
  let periods = 0;
  for (let dayMs = Date.parse(firstDay); periods < PERIODS || dayMs < Date.parse(firstDay) + spanMs; dayMs += DAY_MS) {
    if (!hasWeekends && !isWeekday(dayMs)) continue;
    const [openingMs, closingMs] = hours.map((minutes) => dayMs + minutes * MINUTE_MS);
    const [fromMs, toMs] = candleMs === DAY_MS ? [dayMs, dayMs + 1] : [openingMs, closingMs];
    for (let openMs = clock.instantOf(fromMs); openMs < clock.instantOf(toMs); openMs += candleMs) {
      const wallMs = openMs + clock.offsetMs(openMs);
      const labelWallMs = labelOf(wallMs, openingMs);
      const labelMs = labelWallMs === wallMs && spanMs <= 4 * HOUR_MS ? openMs : clock.instantOf(labelWallMs);
      const last = candles.at(-1);
      if (labelMs !== last?.labelMs) [move, periods] = [random.chance(0.5) ? 1 : -1, periods + 1];
      const open = last?.close ?? 10_000;
      candles.push({ openMs, labelMs, open, close: open + move });
    }
  }
  return candles;
}

function stampText(ms: number, zone: string, stamp: Case["stamp"]): string {
  const offsetMs = calendarOf(zone).offsetMs(ms);
  const local = new Date(ms + offsetMs).toISOString().slice(0, 19);
  const offset = `${offsetMs < 0 ? "-" : "+"}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
  return { offset: local + offset, unix: String(ms), local }[stamp];
}

/** What a strategy earns that holds one unit in the direction of a period's move, while it sees that period's row. */
async function profitOf(given: Case): Promise<{ earned: number; seen: number; rows: number }> {
  const { zone, stamp, keptShare } = given;
  const random = RandomStream.named(given.seed, "known", "times");
  const candles = candlesOf(given, random);
  const periods = [...Map.groupBy(candles, ({ labelMs }) => labelMs).values()];
  // The number of a row says which period it is about, and its sign how the price moves in that period.
  const rows = periods
    .map(([{ labelMs, open, close }], at) => `${stampText(labelMs, zone, stamp)},${(at + 1) * (close - open)}\n`)
    .filter(() => random.chance(keptShare));
  const prices = candles.map(
    ({ openMs, open, close }) =>
      `${stampText(openMs, zone, "offset")},${open},${Math.max(open, close)},${Math.min(open, close)},${close},1000\n`,
  );
  const seen = new Set<number>();
  const strategy = defineAgent(({ market, indicators }) => {
    const move = indicators.column("move", { staleAfter: "365d" });
    return {
      onBar(agent, { openMs }) {
        if (Number.isNaN(move.value)) return;
        seen.add(move.value);
        const isAhead = periods[Math.abs(move.value) - 1].some((candle) => candle.openMs > openMs);
        const qty = (isAhead ? Math.sign(move.value) : 0) - agent.holding(market).qty;
        if (qty > 0) agent.buy(market, { qty });
        if (qty < 0) agent.sell(market, { qty: -qty });
      },
    };
  });
  const { equity } = await backtest({
    strategy,
    bars: {},
    data: fileOf(`time,open,high,low,close,volume\n${prices.join("")}`),
    extraData: fileOf(`time,move\n${rows.join("")}`),
    ...(stamp === "local" && { timeZone: zone }),
    cash: 1e6,
    fee: 0,
    slippage: 0,
    check: false,
  });
  return { earned: (equity.at(-1)?.equity ?? NaN) - 1e6, seen: seen.size, rows: rows.length };
}

test("a column that holds the move of a period under that period's label earns nothing", async () => {
  await fc.assert(
    fc.property(drawn, async (given) => {
      const { earned, seen, rows } = await profitOf(given);
      expect(earned).toBe(0);
      // The last row of a day may be overtaken by the first of the next.
      expect(seen).toBeGreaterThan(0.4 * rows);
    }),
    { numRuns: extent({ quick: 15, suite: 60, soak: 3_000 }) },
  );
});
