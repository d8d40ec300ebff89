import { describe, expect, test } from "vitest";

import type { ModelAnswer, ModelFailure } from "../../src/agents/ai/model-protocol.ts";
import { NO_USAGE } from "../../src/agents/ai/model-protocol.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { Expenses } from "../../src/desk/portfolio/expenses.ts";
import { askEvenInStandstill } from "./always-asked.ts";
import { BUY, calls, CONCLUSION, flyTrader, inTurn, says } from "./trader-flight.ts";

const buys = calls(["place_market_order", BUY]);
const fails = (kind: ModelFailure["kind"], more = {}): ModelAnswer => ({
  failure: { kind, message: kind, ...more },
  usage: NO_USAGE,
});

test("a price move, an exit, an alert and the longest interval each wake the agent", async () => {
  askEvenInStandstill();
  const { decisions } = await flyTrader({
    model: inTurn(buys),
    seconds: 65,
    mids: { 20: 99_520, 30: 99_500 },
    parameters: { wake: { intervalMin: "1s", intervalMax: "20s" } },
    desk: { kill: [{ at: "60s", grade: "halt" }] },
  });
  expect(decisions.map(({ wokenBy }) => wokenBy.join())).toEqual(["start", "price move", "exit", "interval", "alert"]);
});

describe("latency", () => {
  const slow = { parameters: { model: { latency: "3s" } }, mids: { 12: 100_300 } };

  test("an order trades at the prices of its reply's arrival", async () => {
    const { decisions } = await flyTrader({ ...slow, model: inTurn(buys) });
    expect(decisions[0]).toMatchObject({ snapshot: { markets: [{ ask: "1000.10" }] }, fills: [{ price: "1003.10" }] });
  });

  test("moveMax holds an order against the snapshot", async () => {
    const { results } = await flyTrader({ ...slow, model: inTurn(buys), limits: { moveMax: "0.1%" } });
    expect(results).toMatchObject([{ status: "denied", rule: "marketMoved", asked: "30 bps", allowed: "10 bps" }]);
  });

  test("a reply after the timeout does nothing", async () => {
    const { decisions, lots } = await flyTrader({ model: inTurn(buys), parameters: { model: { latency: "8.5s" } } });
    expect(decisions).toMatchObject([{ status: "abstained", failure: { kind: "tooSlow" }, requests: [{}], calls: [] }]);
    expect(lots).toBe(0);
  });

  test("a retry waits as long as the provider demands", async () => {
    const { decisions } = await flyTrader({ model: inTurn(fails("rateLimited", { retryAfterMs: 3000 })) });
    expect(decisions[0].status).toBe("concluded");
    expect(Number(decisions[0].latencyNs) / NS_PER_SECOND).toBeCloseTo(5, 2);
  });
});

test.each([
  [100_100, true],
  [100_010, false],
  [99_900, false],
])("an expected rise to a mid of %i is scored %s", async (mid, isRight) => {
  const { decisions } = await flyTrader({ seconds: 35, mids: { 15: mid } });
  expect(decisions[0].outcome).toMatchObject({ expectations: [{ isRight, moveBps: (mid - 100_000) / 10 }] });
  expect(decisions[2].snapshot).toMatchObject({ past_decisions: [{ expectations: [{ isRight }] }] });
});

describe("a failing model", () => {
  const refusals = (count: number) => Array.from({ length: count }, () => fails("refused"));

  test.each([
    ["close", "close", 0],
    ["keep", "noEntries", 10],
  ])("walks down the ladder under the policy %s", async (positions, last, left) => {
    const opens = calls(
      ["place_market_order", BUY],
      ["place_limit_order", { ...BUY, limit_price: "998", time_in_force: "GTC" }],
    );
    const { decisions, lots, desk } = await flyTrader({
      model: inTurn(opens, ...refusals(4)),
      seconds: 59,
      parameters: { onFailure: { closeAfter: "25s", positions } },
    });
    expect(decisions.map(({ rung }) => rung)).toEqual(["normal", "abstain", "abstain", "noEntries", last]);
    expect([lots, desk.path.execution.orders.working]).toEqual([left, []]);
  });

  test("opens nothing until it has completed a decision again", async () => {
    const { results } = await flyTrader({ model: inTurn(fails("wrongKey"), buys, buys), seconds: 39 });
    expect(results).toMatchObject([{ rule: "noEntries" }, { status: "accepted" }]);
  });

  test.each([
    ["brokenAnswer", says({ reason: 1 })],
    ["tooManyRequests", calls(["get_balance", {}])],
  ])("abstains with %s", async (kind, answer) => {
    const { decisions } = await flyTrader({ model: () => answer });
    expect(decisions).toMatchObject([{ failure: { kind }, rung: "abstain" }]);
  });
});

describe("the budget", () => {
  // 0.02 USD at Sonnet's prices.
  const model = () => ({ ...says(CONCLUSION), usage: { ...NO_USAGE, input: 5000, output: 1000 } });

  test.each([{ usdPerDay: 0.17 }, { tokensPerDay: 38_000 }])(
    "%j stops requests before it is passed, and they stand in the P&L",
    async (budget) => {
      const { desk, requests, decisions } = await flyTrader({
        model,
        seconds: 59,
        parameters: { budget: { ...budget, pace: false } },
      });
      expect(requests).toHaveLength(3);
      expect(decisions[3].failure?.message).toContain(Object.keys(budget)[0]);
      expect(desk.equity.profitOf(1)).toBe(-6);
    },
  );

  test("outlives a restart, and is renewed the next day", async () => {
    const { desk } = await flyTrader({ model });
    const restarted = new Expenses(2, () => 0);
    for (const entry of desk.memory.entries()) restarted.follow(entry);
    expect([0, 1].map((day) => restarted.onDay(1, day).millionths)).toEqual([20_000, 0]);
  });
});
