import { describe, expect, test } from "vitest";
import { defineAgent } from "../../../src/agents/define-agent.ts";
import type { Market } from "../../../src/agents/market.ts";
import type { RunningAgent } from "../../../src/agents/port.ts";
import { onBarsOf } from "../../../src/agents/strategy/declared-agent.ts";
import { bookOfRows } from "../../../src/backtest/books/recorded-book.ts";
import { type BacktestOptions, runBacktest } from "../../../src/backtest/run-backtest.ts";
import { DAY_MS, HOUR_MS } from "../../../src/core/bar-interval.ts";
import { MadeUpRows } from "../../../src/testing/recorded-market.ts";
import { barsOf } from "../../../src/testing/scripted-backtest.ts";
import { IN_STEP, LAWS, swarm } from "./swarms.ts";

type Action = (agent: RunningAgent, market: Market, close: number) => unknown;

const PRICE = 1e6;
const CANDLE = [PRICE, 1.01 * PRICE, 0.99 * PRICE, PRICE, 1e6];
const DAYS = barsOf([CANDLE, CANDLE, CANDLE, CANDLE], DAY_MS);
/** How far the square-root law moves the price in such a candle, with Parkinson's volatility. */
const peak = (qty: number): number => (PRICE * Math.log(1.01 / 0.99) * Math.sqrt(qty / 1e6)) / Math.sqrt(4 * Math.LN2);
const average = (qty: number): number => Math.round((2 / 3) * peak(qty));

/** A strategy that acts at its first closes. */
const acting = (...script: (Action | undefined)[]) =>
  onBarsOf(
    defineAgent(({ market }) => {
      let closes = 0;
      return { onBar: (agent, { close }) => void script.at(closes++)?.(agent, market, close) };
    }),
    {},
  );
const trade =
  (qty: number, rest: object = {}): Action =>
  (agent, market) =>
    agent[qty > 0 ? "buy" : "sell"](market, { qty: Math.abs(qty), ...rest });

function run(members: Parameters<typeof swarm>[0], options: Partial<BacktestOptions> = {}) {
  const account = { tick: "1", lot: "1", fee: 0, slippage: 0, cash: 1e12, marketModel: LAWS["square root"] };
  const record = runBacktest({ agent: swarm(members), bars: DAYS, ...account, ...options });
  return { ...record, moves: record.fills.map(({ price }) => price - PRICE) };
}

describe("orders of one moment", () => {
  test.each([{}, { at: "close" }])("pay the price of their sum, and the result says who caused what: %j", (when) => {
    const { moves, members, costs, daily, openTrades } = run({
      a: acting(trade(10_000, when)),
      b: acting(trade(30_000, when)),
    });
    const move = average(40_000);
    expect(moves).toEqual([move, move]);
    expect(members).toMatchObject([
      { impact: 10_000 * move, impactOfOthers: 10_000 * (move - average(10_000)) },
      { impact: 30_000 * move, impactOfOthers: 30_000 * (move - average(30_000)) },
    ]);
    expect(costs.impact).toBe(40_000 * move);
    expect(openTrades).toMatchObject([{ entryPrice: PRICE + move }, { profit: -30_000 * move }]);
    // The cost is in the equity of the day of the fill.
    expect(daily.equity[2]).toBe(1e12 - costs.impact);
  });

  test("of opposite sides pay for their net", () => {
    const { moves, costs } = run({ a: acting(trade(40_000)), b: acting(trade(-30_000)) });
    expect(moves).toEqual([average(10_000), average(10_000)]);
    expect(costs.impact).toBe(10_000 * average(10_000));
    expect(run({ a: acting(trade(500)), b: acting(trade(-500)) }).moves).toEqual([0, 0]);
  });

  test("keep to their limits, and what a limit spares the buyer is no gain for the seller", () => {
    const capped = acting(trade(40_000, { price: PRICE + 7 }));
    expect(run({ a: capped, b: acting(trade(50_000)) }).moves).toEqual([7, average(90_000)]);
    expect(run({ a: capped, b: acting(trade(-30_000)) }).moves).toEqual([7, 0]);
  });

  test("include the stops of one side in a candle, whatever their prices", () => {
    const stop = (side: "buy" | "sell", distance: number) =>
      acting((agent, market) =>
        agent.submit(market, { side, qty: 10_000, orderType: "stop", triggerPrice: PRICE + distance }),
      );
    expect(run({ a: stop("buy", 10), b: stop("buy", 11), c: stop("sell", -10) }).moves).toEqual([
      10 + average(20_000),
      11 + average(20_000),
      -10 - average(10_000),
    ]);
  });

  test("meet although one member pauses inside the candle, at the close of another market", () => {
    const create = acting((agent, market) => {
      if (market.symbol === "X")
        agent.submit(market, { side: "buy", qty: 10_000, orderType: "stop", triggerPrice: PRICE + 10 });
    });
    const later = { ...barsOf([CANDLE, CANDLE, CANDLE], DAY_MS, DAY_MS / 2), symbol: "Y" };
    const { moves } = run(
      { a: { create, symbols: ["X"] }, b: create },
      { bars: { ...DAYS, symbol: "X" }, others: [later] },
    );
    expect(moves).toEqual([10 + average(20_000), 10 + average(20_000)]);
  });

  test("in different markets, or at different venues, leave each other alone", () => {
    const member = { create: acting(trade(10_000)) };
    const [x, y] = ["X", "Y"].map((symbol) => ({ ...DAYS, symbol }));
    const bySymbol = { a: { ...member, symbols: ["X"] }, b: { ...member, symbols: ["Y"] } };
    expect(run(bySymbol, { bars: x, others: [y] }).moves).toEqual([average(10_000), average(10_000)]);
    const [one, two] = ["one", "two"].map((venue) => ({ ...DAYS, symbol: `${venue}:X`, venue }));
    const at = (exchange: string) => ({ ...member, exchanges: [exchange] });
    expect(run({ a: at("one"), b: at("two"), c: at("two") }, { bars: one, others: [two] }).moves).toEqual(
      [10_000, 20_000, 20_000].map((qty) => average(qty)),
    );
  });
});

describe("in a reactive market", () => {
  const marketModel = { ...LAWS.reactive, permanentShare: 1 };

  test("a member pays for another's earlier order, and not for a later one", () => {
    const { moves, members } = run({ z: acting(trade(10_000)), a: acting(undefined, trade(30_000)) }, { marketModel });
    const both = (2 / 3) * (40_000 * peak(40_000) - 10_000 * peak(10_000));
    expect(moves).toEqual([average(10_000), Math.round(both / 30_000)]);
    expect(members).toMatchObject([{ impactOfOthers: 30_000 * (moves[1] - average(30_000)) }, { impactOfOthers: 0 }]);
  });

  test("all members see the move in the candle of the orders, also one without weight", () => {
    const seen: number[] = [];
    const look: Action = (_agent, _market, close) => seen.push(close - PRICE);
    const buyer = acting(trade(20_000));
    run({ a: { create: acting(look, look), weight: 0 }, b: buyer, c: buyer }, { marketModel });
    expect(seen).toEqual([0, Math.round(peak(40_000))]);
  });

  test("members that push the price for each other gain nothing together", () => {
    const pusher = acting(undefined, trade(90_000, { price: PRICE }), trade(-90_000));
    const rider = acting(trade(10_000, { price: PRICE }), undefined, trade(-10_000));
    const { costs, fills, daily } = run({ pusher, rider }, { marketModel });
    expect(fills).toHaveLength(4);
    expect([costs.impact, daily.equity.at(-1)]).toEqual([0, 1e12]);
  });
});

test("the loss limit of the sum counts what the members cost each other", () => {
  const buyer = acting(trade(10_000), trade(1));
  const drawdownMax = 20_000 * average(20_000);
  expect(run({ a: buyer, b: buyer }, { limits: { drawdownMax } }).fills).toHaveLength(2);
  expect(run({ a: buyer, b: buyer }, { limits: { drawdownMax: drawdownMax + 1 } }).fills).toHaveLength(4);
});

test("without impact the members' results have no such figures", () => {
  expect(run({ a: acting(), b: acting() }, { marketModel: undefined }).members?.[0]).not.toHaveProperty("impact");
});

test("a recorded book is refused for several funded members, and so is a loss limit of the sum on trades", () => {
  const made = new MadeUpRows(3);
  for (const line of ["clear &", "snapshotLevel bid 99 10 &", "snapshotLevel ask 101 10"]) made.add(line);
  const book = bookOfRows(made.columns, { tick: "1", lot: "1" });
  const bars = { ...barsOf([100, 100], HOUR_MS), kind: "trades", intervalMs: 0 } as const;
  const members = { a: acting(), b: acting() };
  expect(() => run(members, { bars, book })).toThrow("would take the same lots: use --market queue");
  const oneFunded = { ...members, b: { create: acting(), weight: 0 } };
  expect(run(oneFunded, { bars, book }).members).toMatchObject([{ impactOfOthers: 0 }, { impact: 0 }]);
  expect(() => run(members, { bars, limits: IN_STEP })).toThrow("need plain bars");
});
