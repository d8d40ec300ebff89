import { expect, test } from "vitest";

import type { BacktestCall } from "../../src/api/lab.ts";
import { RandomStream } from "../../src/core/random.ts";
import type { Step } from "../../src/testing/scripted-backtest.ts";
import { buy, cents, type Day, days, profitOf, scripted, sell } from "./markets.ts";

const limit = (price: number): object => ({ orderType: "limit", price });
const WIDE = [100, 150, 50, 100];
const ROUND = [[buy(10)], [], [sell(10)]];

test.each<[string, Day[], Step[][], number[], Partial<BacktestCall>?]>([
  [
    "bars before and after do not count",
    [WIDE, [100, 104, 97, 100], [100, 108, 99, 101], [102, 150, 50, 100]],
    ROUND,
    [2, 8, -3],
  ],
  ["a stop ends it", [100, [100, 103, 99, 100], WIDE], [[buy(10, { exits: { stopPrice: 95 } })]], [-5, 3, -5]],
  ["a target ends it", [100, 100, [98, 150, 50, 100]], [[buy(10, { exits: { profitPrice: 110 } })]], [10, 10, -2]],
  [
    "a limit entry has the low, but not the high",
    [110, [110, 150, 96, 101], 100],
    [[buy(10, limit(100))], [sell(10)]],
    [0, 1, -4],
  ],
  [
    "an addition was not there at the high",
    [100, 110, [110, 120, 88, 90], 90],
    [[buy(10)], [buy(10, limit(90))], [sell(20)]],
    [-10, 5, -12],
  ],
  [
    "a part that was sold gains no more",
    [100, 100, [100, 130, 100, 100], 100],
    [[buy(10)], [sell(5, limit(110))], [sell(5)]],
    [5, 20, 0],
  ],
  ["a split is no loss", [100, 100, { close: 50, high: 55, split: 2 }, 50], [[buy(10)], [], [sell(20)]], [0, 10, 0]],
  ["nor is a dividend", [100, 100, { close: 98, dividend: 2 }, 98], ROUND, [0, 0, 0]],
  [
    "a multiplier cancels out",
    [100, 100, WIDE, 101],
    ROUND,
    [1, 50, -50],
    { instruments: { ACME: { kind: "future", multiplier: 5 } } },
  ],
  [
    "the exchange rate counts",
    [100, 100, 100, 100],
    ROUND,
    [-10, 20, -10],
    { currency: "CHF", rates: { USDCHF: days([1, 1, 1.2, 0.9]) } },
  ],
])("return, run-up and drawdown: %s", async (...[, prices, script, percents, options]) => {
  const { trades } = await scripted({ ACME: days(prices) }, script, options);
  expect(
    trades.map((trade) => [trade.return, trade.runUp, trade.drawdown].map((share = NaN) => cents(100 * share))),
  ).toEqual([percents]);
});

/** Follows the cash of each trade through orders that fill at the next opening, one share at a time. */
function expectedExtremes(rows: readonly number[][], orders: readonly number[]): number[][] {
  const trades: { cash: number; entered: number; gains: number[] }[] = [];
  let held = 0;
  for (const [day, prices] of rows.slice(1).entries()) {
    const sign = Math.sign(orders[day]);
    for (let share = 0; share < Math.abs(orders[day]); share++) {
      if (held === 0) trades.unshift({ cash: 0, entered: 0, gains: [] });
      if (held * sign >= 0) trades[0].entered += prices[0];
      held += sign;
      trades[0].cash -= sign * prices[0];
      trades[0].gains.push(trades[0].cash + held * prices[0]);
    }
    for (const price of prices) trades.at(0)?.gains.push(trades[0].cash + held * price);
  }
  return trades.toReversed().map(({ gains, entered }) => [Math.max(...gains) / entered, Math.min(...gains) / entered]);
}

test.each([1, 2, 3, 4, 5, 6])(
  "random additions, exits and reversals agree with a count of the cash, seed %d",
  async (seed) => {
    const random = RandomStream.named(seed, "trades", "figures");
    const rows = Array.from({ length: 200 }, () => [
      95 + random.integer(0, 9),
      105 + random.integer(0, 8),
      95 - random.integer(0, 8),
      100,
    ]);
    const positions = rows.map(() => random.integer(0, 4) - 2);
    const orders = positions.map((qty, day) => qty - (day === 0 ? 0 : positions[day - 1]));
    const script = orders.map((qty, day) =>
      qty === 0 ? [] : [(qty > 0 ? buy : sell)(Math.abs(qty), { tag: `t${day % 3}` })],
    );
    const result = await scripted({ ACME: days(rows) }, script, {
      fee: "0.1%",
      cashRate: "3%",
      ...(seed % 2 === 0 && { benchmark: "ACME" }),
    });
    expect([...result.trades, ...result.openTrades].flatMap(({ runUp, drawdown }) => [runUp, drawdown])).toEqual(
      expectedExtremes(rows, orders)
        .flat()
        .map((share): unknown => expect.closeTo(share, 10)),
    );
    const { byExitReason, byTag, bySide, open } = result.tradeGroups;
    expect([byExitReason.length, byTag.length, bySide.length]).toEqual([3, 3, 2]);
    for (const groups of [byExitReason, byTag, bySide])
      expect(cents(groups.reduce((sum, { profit }) => sum + profit, open.profit + (result.interest ?? NaN)))).toBe(
        profitOf(result),
      );
  },
);
