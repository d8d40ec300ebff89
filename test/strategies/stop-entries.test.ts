// `buy` and `sell` with a trigger, on every host, with one expectation.
import { describe, expect, test } from "vitest";
import type { TradeOptions } from "../../src/agents/strategy/strategy-calls.ts";
import { inBacktest } from "../../src/testing/strategy-hosts.ts";
import { HOSTS, scripted } from "./script.ts";

describe.each([
  ["backtest", "buy"],
  ["backtest", "sell"],
  ["simulation", "buy"],
  ["simulation", "sell"],
  ["spot", "buy"],
  ["contracts", "sell"],
] as const)("%s, entered by %s", (name, side) => {
  /** The price so many points in the direction of the entry. The trigger is at 100. */
  const at = (points: number): number => 100 + (side === "buy" ? points : -points);

  /** @returns what is held at each close */
  function play(options: TradeOptions, points: readonly number[]): number[] {
    const held: number[] = [];
    const agent = scripted(
      { 1: (self) => self[side]("A", { triggerPrice: 100, ...options }) },
      { onBars: (self) => void held.push(Math.abs(self.holding("A").qty)) },
    );
    HOSTS[name](agent, { closes: { A: points.map(at) }, past: 0 });
    return held;
  }

  test.each<[TradeOptions, number]>([
    [{ qty: 7 }, 7],
    [{ value: 5_000 }, 50],
    [{ equity: "10%" }, 100],
    [{ risk: "0.1%", exits: { stopLoss: "2%" } }, 50],
    [{ risk: "0.1%", exits: { stopPrice: at(-5) } }, 20],
    [{ value: 5_000, price: at(4) }, 50],
  ])("%j waits for its trigger, and is sized from there", (options, qty) => {
    expect(play(options, [-4, -1, 0.5, 0.5])).toEqual([0, 0, qty, qty]);
  });

  test("with a price, it does not trade beyond that", () => {
    expect(play({ qty: 7, price: at(-3) }, [-4, -1, 0.5, 0.5]).at(-1)).toBe(0);
  });
});

test.each<[object, string]>([
  [{ triggerPrice: 105, at: "close" }, 'buy: order.triggerPrice: an order with at: "close" has no triggerPrice'],
  [{ triggerPrice: "5%" }, "buy: order.triggerPrice: expected"],
  [{ triggerPrice: NaN }, "buy: order.triggerPrice: expected"],
])("%j is refused with its reason", (options, message) => {
  const agent = scripted({ 1: (self) => self.buy("A", { qty: 1, ...options }) });
  expect(() => inBacktest(agent, { closes: { A: [100, 100] }, past: 0 })).toThrow(message);
});
