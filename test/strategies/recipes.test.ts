// The manual's recipes, taken from its pages and run on hourly bars that open at the close before them.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileFunction } from "node:vm";
import { expect, onTestFinished, test } from "vitest";
import type { Bar } from "../../src/agents/bar.ts";
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { Market } from "../../src/agents/market.ts";
import type { RunningAgent } from "../../src/agents/port.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { HOUR_MS } from "../../src/core/bar-interval.ts";
import { runBacktest } from "../../src/backtest/run-backtest.ts";
import { loadFreshAgent } from "../../src/loading/inputs/agent-modules.ts";
import { barsOf } from "../../src/testing/scripted-backtest.ts";
import { inBacktest, START_MS } from "../../src/testing/strategy-hosts.ts";
import { examplesOf } from "../manual-examples.ts";

type Recipe = (agent: RunningAgent, market?: Market, bar?: Bar) => void;

const PAGES = [
  "strategies/bars",
  "strategies/exits",
  "reference/strategies",
  "strategies/portfolios",
  "strategies/state",
  "backtesting/backtests",
  "live/protection",
  "reference/desk-orders",
];
const EXAMPLES = PAGES.flatMap((page) => examplesOf(page, "ts"));
const TERMS = { cash: 100_000, fee: 0, tick: "0.01", lot: "1" };
const BRACKET = "Stop-loss and take-profit";
const OCO = "OCO: one cancels the other";
const POST_ONLY = "Post-only and time in force";

const times = <Item>(count: number, item: Item): Item[] => Array.from({ length: count }, () => item);

/** The recipe for each close, the closes after the first at 100, and the fills with the number of their bar. */
const CASES: [string[], number[], string][] = [
  [
    ["Position sizing"],
    [100, 97],
    "1: buy 10 at 100, 1: buy 20 at 100, 1: buy 250 at 100, 1: buy 500 at 100, 2: stop 500 at 98",
  ],
  [["Limit entry"], [100, 100, 94], "3: buy 20 at 95"],
  [["Limit entry"], [100, 100, 100, 94], ""],
  [["Trading at the close"], [102, 104], "1: buy 250 at 102"],
  [[BRACKET], [100, 97], "1: buy 100 at 100, 2: stop 100 at 98"],
  [[BRACKET], [100, 105], "1: buy 100 at 100, 2: takeProfit 100 at 104"],
  [["Take-profit by age"], [100, 105], "1: buy 100 at 100, 2: takeProfit 100 at 104"],
  [["Take-profit by age"], [100, 100, 105], "1: buy 100 at 100, 3: takeProfit 100 at 101"],
  [["Trailing stop"], [101.9, 90], "1: buy 100 at 100, 2: stop 100 at 95"],
  [["Trailing stop"], [110, 90], "1: buy 100 at 100, 2: trailingStop 100 at 108.9"],
  [
    ["Partial take-profits and break-even"],
    [102, 104],
    "1: buy 100 at 100, 1: target1 50 at 101, 2: target2 50 at 103",
  ],
  [
    ["Partial take-profits and break-even"],
    [100.5, 102, 97],
    "1: buy 100 at 100, 2: target1 50 at 101, 3: breakEven 50 at 100",
  ],
  [["Time limit"], times(50, 100), "1: buy 100 at 100, 49: time 100 at 100"],
  [[BRACKET, "Changing exits"], [100, 105, 97], "1: buy 100 at 100, 3: stop 100 at 99"],
  [times(3, "Adding to a position"), [96, 92, 80], "1: buy 100 at 100, 2: buy 100 at 96, 3: stop 200 at 88.2"],
  [[BRACKET, "Closing", "Closing"], [101, 102, 102], "1: buy 100 at 100, 2: sell 25 at 101, 3: sell 75 at 102"],
  [times(7, "Pausing after a loss"), times(7, 97), "1: buy 100 at 100, 1: stop 100 at 98, 5: buy 100 at 97"],
  [["Size and stop-loss"], [100, 97], "1: buy 100 at 100, 2: stop 100 at 98"],
  [["Size and stop-loss"], [100, 106], "1: buy 100 at 100, 2: takeProfit 100 at 105"],
  [["Trading at the close 2"], [102, 104], "1: buy 10 at 100, 1: sell 10 at 102"],
  [["Short selling"], [100, 103], "1: sell 100 at 100, 2: stop 100 at 102"],
  [times(7, "Previous candles"), [103, 101, 102, 104, 105, 106], "5: buy 10 at 104"],
  [["Logging and plotting"], [100], "1: buy 10 at 100"],
  [["Stop and stop-limit entries"], [104, 106, 100], "2: buy 10 at 105, 3: stop 10 at 102.9"],
  [[OCO], [106, 90], "1: buy 10 at 105"],
  [[OCO], [90, 106], "1: sell 10 at 95"],
  [["Time limit", `${OCO} 2`], [100, 111, 90], "1: buy 100 at 100, 2: sell 10 at 110"],
  [["Time limit", `${OCO} 2`], [100, 90, 111], "1: buy 100 at 100, 2: sell 10 at 95"],
  [[POST_ONLY], [100, 98], "2: buy 10 at 99"],
  [["Closing", POST_ONLY], [98, 97], ""],
  [[POST_ONLY, "Canceling an order"], [100, 98], ""],
  [["Exits"], [98, 106], "1: buy 10 at 99, 2: takeProfit 10 at 105"],
  [["Kelly and volatility sizing"], [99, 94], "1: buy 200 at 100, 2: stop 200 at 95"],
  [["TWAP and other large orders"], times(4, 100), "1: buy 100 at 100, 2: buy 100 at 100, 3: buy 100 at 100"],
  [["Stops at the exchange"], [100, 97], "1: buy 5 at 100, 2: stop 5 at 98"],
];

/** The recipe for each close, and the fills. Both symbols stay at 100 for two bars, and then fall to 90. */
const PORTFOLIO_CASES: [string[], string][] = [
  [["Targets"], "buy 600 AAA at 100, buy 300 BBB at 100"],
  [["Pairs trading and long-short portfolios"], "buy 300 AAA at 100, sell 300 BBB at 100"],
  [["A stop-loss for each holding"], "buy 500 AAA at 100, stop 500 AAA at 95"],
  [
    ["Targets", "Sales pay for purchases"],
    "buy 600 AAA at 100, buy 300 BBB at 100, sell 600 AAA at 100, buy 600 BBB at 100",
  ],
];

/** A whole file, the closes after the first at 100, and the fills. */
const FILE_CASES: [string, number[], string][] = [
  ["ATR stop", [...times(7, [98, 100]).flat(), 100, 90], "15: buy 250 at 100, 16: sell 250 at 96"],
  ["Multiple timeframes", [...times(99, 100), 101, 99, 99], "101: buy 10 at 101, 102: sell 10 at 99"],
  // The bars begin at 04:00 in New York.
  ["Trading hours", times(20, 100), "6: buy 10 at 100, 11: sell 10 at 100"],
  ["Reacting to fills", [100, 102], "1: buy 10 at 100, 2: sell 10 at 101"],
  ["State", times(40, 100), "1: buy 10 at 100, 15: buy 10 at 100, 39: buy 10 at 100"],
];

/** A line that replaces the `bars` of the strategy under "State", and the bar of its first fill. */
const SETTINGS_CASES: [string, number][] = [
  ["Changing the shape of the state", 1],
  ["Warm-up", 51],
];

const STOPPED = [101, 90, ...times(22, 90), 91, 92, 93];
const RISING = [...times(24, 100), 101, 104, 104, 105, 106, 106.5];

/** A whole file, the closes after the first of each symbol, and the entries under a cap of three. Later symbols have more volume. */
const SYMBOLS_CASES: [string, number[][], string][] = [
  ["Reading the other symbols", [STOPPED, STOPPED, [100, 100, 101, 102]], "2: A, 2: B, 26: A, 26: B"],
  ["Slots, a cool-down and the busiest pairs", times(7, RISING), "26: G, 26: F, 26: E, 27: D, 27: C, 30: G"],
];

test("every example has a case", () => {
  const all = [...CASES, ...PORTFOLIO_CASES, ...FILE_CASES, ...SETTINGS_CASES, ...SYMBOLS_CASES];
  const tested = new Set(all.flatMap(([names]) => names));
  expect(EXAMPLES.map(({ name }) => name).toSorted()).toEqual([...tested].toSorted());
});

test.each(CASES)("%j trades as the page says (%#)", (names, closes, expected) => {
  const recipes = names.map(recipeOf);
  const fills: string[] = [];
  let closed = 0;
  const create = defineAgent(({ market }) => ({
    onBar: (agent, bar) => recipes.at(closed++)?.(agent, market, bar),
    onFill: (_, { exit, side, qty, price }) => void fills.push(`${closed}: ${exit ?? side} ${qty} at ${price}`),
  }));
  runBacktest({ agent: onBarsOf(create, { interval: "1h" }), bars: hoursOf(closes), ...TERMS });
  expect(fills.join(", ")).toBe(expected);
});

test("the trading hours move with daylight saving time, which begins ten days later", async () => {
  const fills = await fillsOfFile(codeOf("Trading hours"), times(11 * 24, 100));
  const entryHours = fills.filter((fill) => fill.includes("buy")).map((fill) => Number.parseInt(fill, 10) % 24);
  expect(entryHours).toEqual([...times(10, 6), 5]);
});

test.each(PORTFOLIO_CASES)("%j trades a portfolio as the page says", (names, expected) => {
  const recipes = names.map(recipeOf);
  const fills: string[] = [];
  const create = defineAgent(() => ({
    onBars: (agent) => recipes.shift()?.(agent),
    onFill: (_, { exit, side, qty, market, price }) =>
      void fills.push(`${exit ?? side} ${qty} ${market.symbol} at ${price}`),
  }));
  const closes = [100, 100, 90];
  inBacktest(create, { closes: { AAA: closes, BBB: closes }, past: 0 });
  expect(fills.join(", ")).toBe(expected);
});

test.each(FILE_CASES)("the file under %j trades as the page says", async (name, closes, expected) => {
  const fills = await fillsOfFile(codeOf(name), closes);
  expect(fills.join(", ")).toBe(expected);
});

test.each(SYMBOLS_CASES)("the file under %j trades several symbols as the page says", async (name, all, expected) => {
  const [bars, ...others] = all.map((closes, at) =>
    Object.assign(hoursOf(closes, 1e6 * (at + 1)), { symbol: "ABCDEFG"[at] }),
  );
  const agent = await agentOf(codeOf(name));
  const { fills } = runBacktest({ agent, bars, others, limits: { positionsMax: 3 }, ...TERMS });
  const entries = fills.filter(({ side }) => side === "buy");
  expect(entries.map(({ timeMs, instrument }) => `${(timeMs - START_MS) / HOUR_MS}: ${instrument}`).join(", ")).toBe(
    expected,
  );
});

test.each(SETTINGS_CASES)("a strategy takes the settings under %j", async (name, firstBar) => {
  const code = codeOf("State").replace(/^export const bars.*/m, codeOf(name));
  const fills = await fillsOfFile(code, times(60, 100));
  expect(fills[0]).toBe(`${firstBar}: buy 10 at 100`);
});

test("the strategy of the backtest page invests half of its equity while the trend lasts", async () => {
  const agent = await loadFreshAgent(`${import.meta.dirname}/../../examples/strategies/trend.ts`);
  const closes = [...times(60, 90), ...times(30, 100), ...times(30, 80)];
  const { fills } = inBacktest(agent, { closes: { A: closes }, past: 55 });
  expect(fills).toMatchObject([
    { side: "buy", qty: 500, price: 100 },
    { side: "sell", qty: 500, price: 80 },
  ]);
});

function codeOf(name: string): string {
  const example = EXAMPLES.find((each) => each.name === name);
  if (example === undefined) throw new Error(`the manual has no example under "${name}"`);
  return example.code;
}

function recipeOf(name: string): Recipe {
  return compileFunction(codeOf(name).replaceAll(" as const", ""), ["agent", "market", "bar"]) as Recipe;
}

function hoursOf(closes: readonly number[], volume = 1e6): ReturnType<typeof barsOf> {
  const rows = [100, ...closes].map((close, at, all) => {
    const open = all[Math.max(0, at - 1)];
    return [open, Math.max(open, close), Math.min(open, close), close, volume];
  });
  return barsOf(rows, HOUR_MS, START_MS);
}

function agentOf(code: string): ReturnType<typeof loadFreshAgent> {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-recipe-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "recipe.ts");
  writeFileSync(path, code);
  return loadFreshAgent(path);
}

async function fillsOfFile(code: string, closes: readonly number[]): Promise<string[]> {
  const { fills } = runBacktest({ agent: await agentOf(code), bars: hoursOf(closes), ...TERMS });
  return fills.map(({ timeMs, side, qty, price }) => `${(timeMs - START_MS) / HOUR_MS}: ${side} ${qty} at ${price}`);
}
