import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { defineAgent } from "../../src/agents/define-agent.ts";
import { loadInputs } from "../../src/backtest/inputs/backtest-inputs.ts";
import type { BacktestRecord } from "../../src/backtest/run-backtest.ts";
import { openBacktest, runBacktest } from "../../src/backtest/run-backtest.ts";
import { joinFolds } from "../../src/backtest/sweep/walk-forward.ts";
import { writeResults } from "../../src/results/report/results/write-results.ts";
import { barsOf } from "../../src/testing/scripted-backtest.ts";
import { BAR_MS, inBacktest, START_MS } from "../../src/testing/strategy-hosts.ts";
import { Workplace } from "../e2e/command-line.ts";
import { scripted } from "./script.ts";

const place = new Workplace();
const fillsOf = ({ fills }: BacktestRecord): string[] =>
  fills.map(({ instrument, side, qty }) => `${instrument} ${side} ${qty}`);

test("if prices open higher, purchases are cut in proportion, whatever the order of the files", () => {
  const agent = defineAgent(() => ({ onBars: (self) => self.target({ A: 0.75, B: 0.25 }) }));
  const [a, b] = ["A", "B"].map((symbol) => Object.assign(barsOf([10, 12.5]), { symbol }));
  for (const [bars, other] of [
    [a, b],
    [b, a],
  ]) {
    const record = runBacktest({ agent, bars, others: [other], fee: 0, slippage: 0 });
    expect([fillsOf(record), record.counts.refusals]).toEqual([["A buy 600", "B buy 200"], { freeBalance: 2 }]);
  }
});

// The risk stage values a market purchase 5% above the price.
test.each([
  [{ positionsMax: 2 }, ["A buy 3000", "B sell 1000"]],
  [{ ordersPerSecondMax: 1 }, ["A buy 3000"]],
  [{ grossExposureMax: 60_000 }, ["A buy 3000", "B sell 1000", "C buy 190"]],
  [{ netExposureMax: 35_000 }, ["A buy 3000", "B sell 1000", "C buy 476"]],
])("%o holds over all markets, each with a grid of its own", (limits, fills) => {
  const agent = scripted({ 1: (self) => self.target({ A: 0.3, B: -0.2, C: 0.4 }) });
  const grids = new Map([["B", { lot: "0.0001" }]]);
  expect(
    fillsOf(inBacktest(agent, { closes: { A: [10, 10], B: [20, 20], C: [50, 50] }, past: 0 }, { limits, grids })),
  ).toEqual(fills);
});

test("a folder with funding: one instrument ends, one lists late, and the period is warm", async () => {
  const write = (path: string, head: string, first: number, rows: readonly string[]): void =>
    void place.write(path, [head, ...rows.map((row, at) => `2024-01-0${first + at},${row}`)].join("\n"));
  const candles = (symbol: string, first: number, closes: number[]): void =>
    write(
      `data/${symbol}.csv`,
      "Date,Open,High,Low,Close,Volume",
      first,
      closes.map((price) => `${price},${price},${price},${price},1000000`),
    );
  candles("OLD", 1, [10, 10, 10, 12]);
  candles("ALL", 1, [33.33, 33.33, 33.33, 33.33, 33.33, 33.33]);
  candles("NEW", 5, [5, 8]);
  write("funding/ALL-fundingRate.csv", "time,funding_rate", 4, ["0.01", "0"]);
  place.write(
    "hold.mjs",
    `export const bars = { warmUp: 1 };
export default () => ({ onBars(agent) {
  agent.plot("late", agent.late.length);
  if (!agent.state.holds) agent.target({ OLD: 0.5, ALL: 0.25 }, { tag: "once" });
  agent.state.holds = true;
} });`,
  );
  const [agent, data, funding] = ["hold.mjs", "data", "funding"].map((name) => place.file(name));
  const options = {
    ...(await loadInputs({
      agent,
      data: [data],
      funding,
      reading: { fromMs: Date.UTC(2024, 0, 2), fundingUnit: "fraction" },
    })),
    lot: "1",
    slippage: 0,
  };
  const record = runBacktest(options);
  expect(fillsOf(record)).toEqual(["ALL buy 75", "OLD buy 500", "OLD sell 500"]);
  expect(record.trades).toMatchObject([
    { entryMs: Date.UTC(2024, 0, 3), tag: "once", exitReason: "delisting", profit: 995 },
  ]);
  expect(record.daily.equity.at(-1)).toBeCloseTo(10_995 - 2_499.75 * 0.011, 6);
  expect(record.daily.price.at(-1)).toBeCloseTo((120 + 100 + 160) / 3);
  expect(record.plots?.map(({ value }) => value)).toEqual([0, 0, 0, 1, 1]);
  expect(record.findings?.map(({ sentence }) => sentence).join()).toMatch(/ends early \(in OLD.*OLD has no funding/);
  const { nextMs, step, finish } = openBacktest(options);
  while (nextMs() < Infinity) step();
  expect(finish().daily).toEqual(record.daily);
});

test("a start inside a longer bar gets that bar whole", () => {
  const seen: number[][] = [];
  const agent = scripted(
    {},
    { onBars: (_, [{ open, high, close }]) => void seen.push([open, high, close]) },
    { warmUp: 1 },
  );
  inBacktest(agent, { closes: { A: [5, 6, 9, 7] }, past: 2 }, { intervalMs: 2 * BAR_MS, fromMs: START_MS + BAR_MS });
  expect(seen).toEqual([
    [5, 6, 6],
    [6, 9, 7],
  ]);
});

test("walk-forward pays for moving from one instrument to another", () => {
  const series = [10, 50].map((price, at) =>
    Object.assign(
      barsOf(
        Array.from({ length: 6 }, () => price),
        86_400_000,
      ),
      { symbol: "AB"[at] },
    ),
  );
  const choices = ["A", "B"].map((symbol) => {
    const agent = defineAgent(() => ({ onBars: (self) => self.target({ [symbol]: 0.5 }) }));
    return {
      parameters: {},
      equityShare: 1,
      record: runBacktest({ agent, bars: series[0], others: [series[1]], fee: 0, slippage: 0 }),
    };
  });
  expect(joinFolds(choices, { trainDays: 2, testDays: 2 }, 0.01, series).totalReturn).toBeCloseTo(0.995 * 0.99 - 1, 9);
});

const FLAT = { closes: { A: [10, 10, 10, 10], B: [20, 20, 20, 20] }, past: 0 };
const aboutOrders = ({ findings = [] }: BacktestRecord): string[] =>
  findings.flatMap(({ severity, sentence }) => (/ cut | smaller /.test(sentence) ? `${severity}: ${sentence}` : []));

test("the price in equity.csv is the first instrument's", () => {
  const agent = defineAgent(() => ({ onBar: () => undefined }));
  const record = inBacktest(agent, { closes: { B: [10, 15], A: [20, 20] }, past: 0 });
  expect(writeResults(place.file("."), record)).toMatchObject({ benchmarkReturn: 0.25 });
  const rows = readFileSync(place.file("equity.csv"), "utf8").trim().split("\n");
  expect(rows.map((row) => row.split(",").slice(3, -1).join())).toEqual([
    "price,benchmark",
    "10,100",
    "10,100",
    "15,125",
  ]);
});

test.each([[{ A: 0.5, B: -0.5 }], [{ A: 1 }]])("room for the fee of %o is no reason to warn", (weights) => {
  const agent = defineAgent(() => ({ onBars: (self) => self.target(weights) }));
  const prices = "B" in weights ? FLAT : { ...FLAT, closes: { A: FLAT.closes.A } };
  expect(aboutOrders(inBacktest(agent, prices, { fee: 0.001 }))).toEqual([expect.stringMatching(/^note: .* fees/)]);
});

test("each reason for a refusal has its own advice", () => {
  const agent = scripted({
    1(self, a, b) {
      self.submit(a, { side: "sell", orderType: "market", qty: 1, reduceOnly: true });
      self.submit(b, { side: "buy", orderType: "market", qty: self.equity / 10 });
    },
  });
  expect(aboutOrders(inBacktest(agent, FLAT))).toEqual([expect.stringMatching(/nothing left to close.*--leverage/)]);
});

test("a strategy's notes come before all warnings", () => {
  // An order at the start keeps the warm-up in the results, so only the note tells of it.
  const agent = scripted({}, { onStart: (self) => void self.buy("A", { qty: 1 }) }, { warmUp: 2 });
  const { findings } = writeResults(place.file("."), inBacktest(agent, FLAT));
  expect(findings.map(({ severity }) => severity)).toContain("warning");
  expect(findings.find(({ severity }) => severity !== "critical")?.check).toBe("history");
});

test("the note on a warm-up that the heading tells of comes after the warnings", () => {
  const agent = scripted({ 3: (self) => self.target({ A: 0.5 }) }, {}, { warmUp: 2 });
  const { findings, record } = writeResults(place.file("."), inBacktest(agent, FLAT));
  const lastWarning = findings.findLastIndex(({ severity }) => severity === "warning");
  expect(record.warmUp).toBeDefined();
  expect(lastWarning).toBeGreaterThanOrEqual(0);
  expect(findings.findIndex(({ check }) => check === "history")).toBeGreaterThan(lastWarning);
});
