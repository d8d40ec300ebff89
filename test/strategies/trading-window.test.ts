// A trading window acts alike on a desk and in a backtest.
import { expect, test } from "vitest";
import type { AgentFactory } from "../../src/agents/port.ts";
import type { BacktestOptions } from "../../src/backtest/run-backtest.ts";
import { BAR_MS, inBacktest, inSimulation, type Prices, START_MS } from "../../src/testing/strategy-hosts.ts";
import { closeOf, scripted, type Steps } from "./script.ts";

/** Bars last 4 seconds from 09:00 on, and rise by 1 each: the tenth closes at 09:00:40, at 110. */
const rising = Array.from({ length: 26 }, (_, at) => 100 + at);
const ONE: Prices = { closes: { AAA: rising }, past: 1 };
const TWO: Prices = { closes: { AAA: rising, BBB: rising }, past: 1 };
const END_MS = START_MS + 25 * BAR_MS;
/** Closed from the 12th close to the 18th, and closing from the 10th on. */
const WINDOW = { windowOpens: "09:01:12", windowCloses: "09:00:48", closeAhead: "8s" };

/** @returns what the strategy sees on each host: its fills, and its position and orders whenever they change */
function seenOnBoth(steps: Steps, limits: BacktestOptions["limits"], prices = ONE): string[][] {
  return [inBacktest, inSimulation].map((host) => {
    const seen: string[] = [];
    let last = "";
    const agent = scripted(steps, {
      onFill: (_, { side, qty, price, exit }) =>
        void seen.push(`${side} ${qty} at ${Math.round(price)} ${exit ?? ""}`.trim()),
      onBars(self, bars) {
        const [{ closeMs }] = bars;
        const now = `holds ${bars.map(({ market }) => self.holding(market).qty).join()} with ${self.orders.length} orders`;
        if (now !== last) seen.push(`${closeOf(closeMs)}: ${now}`);
        last = now;
        const { qty, barsHeld } = self.holding(bars[0].market);
        if (closeMs === END_MS && qty !== 0) seen.push(`held for ${barsHeld}`);
      },
    });
    host(agent, prices, { limits });
    return seen;
  });
}

test.each([
  ["buy", 3],
  ["sell", -3],
] as const)("after a %s, the window's end closes the position, and entries wait until it opens", (side, held) => {
  const enter: Steps[number] = (agent, market) => agent[side](market, { qty: 3, exits: { stopLoss: "40%" } });
  const [backtest, desk] = seenOnBoth({ 2: enter, 11: enter, 15: enter, 19: enter }, WINDOW);
  expect(backtest).toEqual([
    "1: holds 0 with 0 orders",
    `${side} 3 at 102`,
    `3: holds ${held} with 0 orders`,
    "11: holds 0 with 0 orders",
    `${side} 3 at 119`,
    `20: holds ${held} with 0 orders`,
    "held for 6",
  ]);
  expect(desk).toEqual(backtest);
});

test("it closes each market of a portfolio, cancels a resting order, and leaves a stop entry waiting", () => {
  const steps: Steps = {
    2(agent, first, second) {
      agent.buy(first, { qty: 1 });
      agent.buy(second, { qty: 1 });
      agent.buy(first, { qty: 1, price: 90 });
      agent.buy(first, { qty: 2, triggerPrice: 121.5 });
    },
  };
  const [backtest, desk] = seenOnBoth(steps, WINDOW, TWO);
  expect(backtest).toContain("11: holds 0,0 with 1 orders");
  expect(desk).toEqual(backtest);
});

test("with mayHold the position stays, and only an order that would add to it goes", () => {
  const steps: Steps = {
    2(agent, market) {
      agent.buy(market, { qty: 1 });
      agent.buy(market, { qty: 1, price: 90 });
    },
    15: (agent, market) => agent.close(market),
  };
  const [backtest, desk] = seenOnBoth(steps, { ...WINDOW, mayHold: true });
  expect(backtest.slice(-3)).toEqual(["13: holds 1 with 0 orders", "sell 1 at 115", "16: holds 0 with 0 orders"]);
  expect(desk).toEqual(backtest);
});

const holder = (): AgentFactory => scripted({ 2: (agent, market) => agent.buy(market, { qty: 1 }) });

test("an end within a candle closes at that candle's close, and says so if that is after the window", () => {
  const inTime = inBacktest(holder(), ONE, { limits: { windowCloses: "09:00:40", closeAhead: "1s" }, fee: 0.01 });
  const late = inBacktest(holder(), ONE, { limits: { windowCloses: "09:00:38", closeAhead: "1s" } });
  const exit = { exitMs: START_MS + 39_999, exitPrice: 110, exitReason: "end of the trading window" };
  expect([inTime.trades, late.trades]).toMatchObject([[{ ...exit, profit: 5.88 }], [exit]]);
  const isLate = ({ findings = [] }: typeof late): boolean => findings.some(({ check }) => check === "trading window");
  expect([isLate(inTime), isLate(late)]).toEqual([false, true]);
});
