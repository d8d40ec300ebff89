// The manual's recipes, taken from its pages and run on hourly bars that open at the close before them.
import { readFileSync } from "node:fs";
import { compileFunction } from "node:vm";
import { expect, test } from "vitest";
import type { Bar } from "../../src/agents/bar.ts";
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { Market } from "../../src/agents/market.ts";
import type { RunningAgent } from "../../src/agents/port.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { HOUR_MS } from "../../src/core/bar-interval.ts";
import { runBacktest } from "../../src/lab/backtest/run-backtest.ts";
import { loadFreshAgent } from "../../src/runs/inputs/agent-modules.ts";
import { barsOf } from "../../src/testing/scripted-backtest.ts";
import { inBacktest, START_MS } from "../../src/testing/strategy-hosts.ts";

type Recipe = (agent: RunningAgent, market: Market, bar: Bar) => void;

const BRACKET = "Stop-loss and take-profit";
const RECIPES = new Map<string, Recipe>();
for (const page of ["strategies/exits", "backtesting/backtests"]) {
  for (const section of readFileSync(`docs/${page}.md`, "utf8").split(/^#+ /m)) {
    const code = /```ts\n(?!import)([^]*?)```/.exec(section)?.[1];
    if (code !== undefined)
      RECIPES.set(section.split("\n")[0], compileFunction(code, ["agent", "market", "bar"]) as Recipe);
  }
}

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
  [["Partial targets and break-even"], [102, 104], "1: buy 100 at 100, 1: target1 50 at 101, 2: target2 50 at 103"],
  [
    ["Partial targets and break-even"],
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
];

test("every recipe has a case", () => {
  expect(new Set(CASES.flatMap(([names]) => names))).toEqual(new Set(RECIPES.keys()));
});

test.each(CASES)("%j trades as the page says (%#)", (names, closes, expected) => {
  const fills: string[] = [];
  let closed = 0;
  const create = defineAgent(({ market }) => ({
    onBar(agent, bar) {
      const recipe = RECIPES.get(names[closed++]);
      recipe?.(agent, market, bar);
    },
    onFill: (_, { exit, side, qty, price }) => void fills.push(`${closed}: ${exit ?? side} ${qty} at ${price}`),
  }));
  const rows = [100, ...closes].map((close, at, all) => {
    const open = all[Math.max(0, at - 1)];
    return [open, Math.max(open, close), Math.min(open, close), close, 1e6];
  });
  const agent = onBarsOf(create, { interval: "1h" });
  runBacktest({ agent, bars: barsOf(rows, HOUR_MS, START_MS), cash: 100_000, fee: 0, tick: "0.01", lot: "1" });
  expect(fills.join(", ")).toBe(expected);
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
