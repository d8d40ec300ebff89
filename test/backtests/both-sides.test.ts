import { describe, expect, test } from "vitest";
import { defineAgent } from "../../src/api/agents.ts";
import { backtest } from "../../src/api/lab.ts";
import type { Step } from "../../src/testing/scripted-backtest.ts";
import { buy, cents, days, fillsOf, profitOf, scripted, sell } from "./markets.ts";

const only =
  (symbol: string, step: Step): Step =>
  (agent, market) => {
    if (market.symbol !== symbol) return;
    if (typeof step === "function") step(agent, market);
    else agent.submit(market, step);
  };

const FUTURE = {
  kind: "future",
  multiplier: 10,
  tick: 1,
  lot: 1,
  margin: { initial: 1_000, maintenance: 800 },
} as const;
/** 10,000 dollars, and a euro is worth two. */
const TWO_CONTRACTS = {
  currency: "USD",
  fixedRates: { EUR: 2 },
  instruments: { HOME: { ...FUTURE, currency: "USD" }, ABROAD: { ...FUTURE, currency: "EUR" } },
};

describe.each([
  { name: "long", sign: 1, open: buy, close: sell },
  { name: "short", sign: -1, open: sell, close: buy },
])("$name", ({ sign, open, close }) => {
  const flat = days([1_000, 1_000, 1_000, 1_000]);
  /** On the third day it goes 900 points against the position, and comes back. */
  const spike = days([1_000, 1_000, sign > 0 ? [1_000, 1_000, 100, 1_000] : [1_000, 1_900, 1_000, 1_000], 1_000]);

  test.each([
    ["ABROAD", "HOME", 6],
    ["HOME", "ABROAD", 4],
  ])("two contracts %s leave margin for so many %s: %i", async (first, second, qty) => {
    const script = [[only(first, close(2))], [only(second, open(99))]];
    const { fills } = await scripted({ HOME: flat, ABROAD: flat }, script, TWO_CONTRACTS);
    expect(fills.map((fill) => fill.qty)).toEqual([2, qty]);
  });

  // Two of each need 1,600 + 3,200 dollars, so 5,200 can be lost: at 20 a point at home, and at 40 abroad.
  test.each([
    ["HOME", "ABROAD", 260],
    ["ABROAD", "HOME", 130],
  ])("the margin call in %s counts the margin of %s in the account's currency", async (moving, other, points) => {
    const script = [[only(moving, open(2)), only(other, close(2))]];
    const result = await scripted({ [moving]: spike, [other]: flat }, script, TWO_CONTRACTS);
    expect(result.fills.slice(2)).toMatchObject([
      { instrument: moving, exit: "marginCall", price: 1_000 - sign * points },
    ]);
    expect(profitOf(result)).toBe(-5_200);
  });

  test("a candle that reaches a target, and the stop that this moves to the entry, takes both", async () => {
    const at = (gain: number) => 100 + sign * gain;
    const exits = { stopLoss: "10%", targets: [{ at: "5%", share: 0.5, thenStop: "entry" }] } as const;
    const enter: Step = (agent, market) => agent[sign > 0 ? "buy" : "sell"](market, { qty: 10, exits });
    const wide = [at(1), Math.max(at(6), at(-2)), Math.min(at(6), at(-2)), at(4)] as const;
    const { fills } = await scripted({ A: days([100, 100, [...wide], at(4)]) }, [[enter]]);
    expect(fills.slice(1)).toMatchObject([
      { qty: 5, price: at(5), exit: "target1" },
      { qty: 5, price: at(0), exit: "breakEven" },
    ]);
  });

  // The euro opens at 2 and closes at 3 on the day of the entry, and opens at 4 and closes at 5 on that of the exit.
  const rates = { EURUSD: days([1, [2, 3, 2, 3], [4, 5, 4, 5], 6]) };
  test.each([
    ["a share's whole value", {}, 330 - 200, 480 - 200],
    ["a future's profit alone", FUTURE, 100 * 3, 200 * 4],
  ])("%s is converted at the rate of the fill, not at its bar's close", async (_, terms, whileOpen, atEnd) => {
    const data = { X: days([100, [100, 110, 100, 110], 120, 120]) };
    const instruments = { X: { ...terms, currency: "EUR" } };
    const result = await scripted(data, [[open(1)], [close(1)]], { currency: "USD", rates, instruments, borrow: 0 });
    expect(result.equity.slice(2).map(({ equity }) => cents(sign * (equity - 10_000)))).toEqual([
      whileOpen,
      atEnd,
      atEnd,
    ]);
    expect(result.trades.map(({ profit }) => cents(profit))).toEqual([sign * atEnd]);
  });

  // Two targets want all of the buying power. Each costs 10 dollars a share, besides these costs.
  describe.each([
    { leverage: 1, rate: 1 },
    { leverage: 2, rate: 1 },
    { leverage: 2, rate: 2 },
  ])("with a leverage of $leverage and a euro at $rate", ({ leverage, rate }) => {
    test.each([
      ["an order", { perOrder: 100 / rate }, 100, 0],
      ["an order at least", { minimum: 100 / rate }, 100, 0],
      ["a share", { perShare: 0.5 / rate }, 0, 0.5],
      ["the value", { rate: "1%" as const }, 0, 0.1],
    ])("targets are cut alike, to pay a fee for %s", async (_, fees, ofOrder, ofShare) => {
      const prices = days([10 / rate, 10 / rate]);
      const terms = { currency: "EUR", lot: 1, fees };
      const weight = (sign * leverage) / 2;
      const result = await backtest({
        strategy: defineAgent(() => ({ onBars: (agent) => agent.target({ A: weight, B: weight }) })),
        data: { A: prices, B: prices },
        currency: "USD",
        fixedRates: { EUR: rate },
        instruments: { A: terms, B: terms },
        check: false,
        slippage: 0,
        leverage,
      });
      const qty = Math.floor((5_000 - ofOrder) / (10 / leverage + ofShare));
      expect(fillsOf(result)).toEqual(Array(2).fill(`01-02 ${sign > 0 ? "buy" : "sell"} ${qty} at ${10 / rate}`));
    });
  });
});
