// Above 100,000 candles, the checks of a default backtest play them twice more at most, and still find planted faults.
import { expect, test } from "vitest";

import { backtest, type BacktestCall } from "../../src/backtest/program/backtest.ts";
import { DAY_MS, HOUR_MS } from "../../src/core/bar-interval.ts";
import { fileOf, START_MS } from "../data/files.ts";

/** The strategies count the bars that they get, and those that they find in their history at the start. */
const played = { bars: 0 };
Object.assign(globalThis, { played });

function walk(rows: number, stepMs: number, seed = 1) {
  let state = seed * 7_919;
  let price = 1_000;
  const close = Array.from({ length: rows }, () => {
    state = (state * 48_271) % 2_147_483_647;
    price *= 1 + (state / 2_147_483_647 - 0.5) / 100;
    return Math.round(price * 100) / 100;
  });
  const time = close.map((_, row) => START_MS + row * stepMs);
  return { time, open: close, high: close, low: close, close, volume: close.map(() => 1e6) };
}

const HOURS = walk(100_500, HOUR_MS);
const ONE_COIN = { BTCUSDT: HOURS };
const MINUTES = { BTCUSDT: walk(100_800, 60_000) };
const coins = (count: number, days: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`C${at}USDT`, walk(days, DAY_MS, at + 1)]));
const MANY_COINS = coins(40, 2_520);

/** It is long in each market while the condition holds, and looks at that every so many bars of the clock. */
function longWhile(condition: string, { top = "", bars = "{}", every = 1 } = {}): string {
  return fileOf(
    `${top}
    export const bars = ${bars};
    export default ({ market }) => {
      const closes = [];
      let isLong = false;
      return {
        onBar(agent, { close, openMs, closeMs }) {
          played.bars += closes.push(close) === 1 ? agent.history(market).length : 1;
          const row = (openMs - ${START_MS}) / (closeMs - openMs);
          if (agent.isWarmingUp || row % ${every} !== 0 || isLong === (${condition})) return;
          isLong = !isLong;
          agent.submit(market, { side: isLong ? "buy" : "sell", qty: "0.01", orderType: "market" });
        },
      };
    };`,
    "planted.mjs",
  );
}

async function check(call: BacktestCall, candlesPerBar = 1) {
  played.bars = 0;
  const { findings, bars } = await backtest(call);
  const of = (name: string) =>
    findings.filter((each) => each.check === name).map((each) => `${each.severity}: ${each.sentence}`)[0];
  return {
    passes: (played.bars * candlesPerBar) / bars,
    lookAhead: of("look-ahead"),
    warmUp: of("warm-up"),
    delay: of("delay"),
  };
}

const HASTY = "close > (closes.at(-20) ?? 0)";
const PATIENT = "close > closes.at(-20)";

/** The strategy reads the close of every hundredth hour from a file. */
const peeking = () => {
  const rows = HOURS.time.flatMap((ms, row) => (row % 100 === 1 ? `${ms},${HOURS.close[row]}` : []));
  const path = fileOf(rows.join("\n"), "closes.csv");
  return `import { readFileSync } from "node:fs";
    const all = readFileSync(${JSON.stringify(path)}, "utf8").split("\\n").map((line) => Number(line.split(",")[1]));`;
};

test("on many daily series, the warm-up check is cut down, says so, and tells a hasty strategy from a patient one", async () => {
  const hasty = await check({ strategy: longWhile(HASTY, { every: 10 }), data: MANY_COINS });
  expect(hasty.passes).toBeLessThanOrEqual(3);
  expect(hasty.warmUp).toMatch(/^warning: In (\d) of \1 starts .* It covered \d+ days from 2024-\S+ to \S+: .*--check/);
  const patient = await check({ strategy: longWhile(PATIENT, { every: 10 }), data: MANY_COINS });
  expect(patient.passes).toBeLessThanOrEqual(3);
  expect([patient.warmUp, patient.lookAhead]).toEqual(Array(2).fill(expect.stringMatching(/^passed/)));
});

test("--check, and a backtest of 100,000 candles, keep all eight starts", async () => {
  const strategy = longWhile(PATIENT, { every: 500 });
  const { warmUp, passes } = await check({ strategy, data: coins(4, 25_000) });
  expect(warmUp).toMatch(/^passed: In 8 starts [^.]+\.$/);
  expect(passes).toBeGreaterThan(2);
  const thorough = await check({ strategy, data: MINUTES, interval: "1h", fee: 0, check: true }, 60);
  expect(thorough.warmUp).toMatch(/ 8 starts [^.]+\.$/);
  expect(thorough.passes).toBeGreaterThan(6);
});

test.each([
  ["1h", 60],
  ["1d", 1_440],
])("minutes under bars of %s count as minutes", async (interval, minutes) => {
  const strategy = longWhile("closes.length < 3 || row % 8 > 5");
  const { passes, warmUp } = await check({ strategy, data: MINUTES, interval }, minutes);
  expect(passes).toBeLessThanOrEqual(3);
  expect(warmUp).toMatch(/^warning/);
});

test.each([
  [300, /^passed: In [12] later start/],
  [1_100, /^not checked: .*--check/],
])("a declared warm-up of %d bars counts", async (warmUp, finding) => {
  const strategy = longWhile(PATIENT, { bars: `{ warmUp: ${warmUp} }` });
  const outcome = await check({ strategy, data: MINUTES, interval: "1h" }, 60);
  expect(outcome.passes).toBeLessThanOrEqual(3);
  expect(outcome.warmUp).toMatch(finding);
});

test("a strategy that reads the next close gets its warnings, also if it begins to trade late", async () => {
  const options = { top: peeking(), every: 100 };
  const early = await check({ strategy: longWhile("all[row / 100] > close", options), data: ONE_COIN, fee: 0 });
  expect(early.lookAhead).toMatch(/^critical: The agent looks ahead: its orders change when closes.csv/);
  const late = await check({ strategy: longWhile("row > 7e4 && all[row / 100] > close", options), data: ONE_COIN });
  expect(late.lookAhead).toMatch(/^critical: The agent looks ahead, or acts at random/);
  expect(Math.max(early.passes, late.passes)).toBeLessThanOrEqual(3);
});

test("the look-ahead check of a strategy that rarely trades says how far it went", async () => {
  const rare = "Math.floor(row / 9_000) % 2 === 1";
  const plain = await check({ strategy: longWhile(rare), data: ONE_COIN });
  expect(plain.lookAhead).toMatch(/^passed: .* It covered 1 of the first 10 bars with orders: .*--check/);
  const reader = await check({ strategy: longWhile(rare, { top: peeking() }), data: ONE_COIN });
  expect(reader.lookAhead).toMatch(/^not checked: .* It made 3 of 13 cuts/);
  expect(Math.max(plain.passes, reader.passes)).toBeLessThanOrEqual(3);
});

test("chance, and an edge that lasts one bar, are still found", async () => {
  const data = {
    BTCUSDT: {
      ...HOURS,
      open: [1_000, ...HOURS.close.slice(0, -1)],
      high: HOURS.close.map(() => 1e5),
      low: HOURS.close.map(() => 1),
    },
  };
  const dice = await check({ strategy: longWhile("Math.random() < 0.5", { every: 100 }), data });
  expect(dice.lookAhead).toMatch(/^critical: A second run sent other orders/);
  const quick = longWhile("row % 100 === 0 && all[row / 100] > close", { top: peeking() });
  expect((await check({ strategy: quick, data, fee: 0, slippage: 0 })).delay).toMatch(/^warning/);
});
