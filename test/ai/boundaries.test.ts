import { inspect } from "node:util";

import { expect, test } from "vitest";

import { NO_USAGE } from "../../src/agents/ai/model-protocol.ts";
import { quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { BUY, calls, flyTrader, inTurn, traderScenario } from "./trader-flight.ts";

test("a user's agent cannot reach the account's expenses, leases or records", async () => {
  const found: unknown[] = [];
  await flyTrader({ colleague: scripted({ 1: ({ desk }) => void found.push(typeof desk, desk?.account) }) });
  expect(found).toEqual(["object", undefined]);
});

test.each([
  { keyVariable: "gsk_canary" },
  { baseUrl: "http://127.0.0.1/v1?key=canary" },
  { apiKey: "canary" },
  { provider: "sk-ant-canary-0123456789abcdef" },
  { name: "sk-ant-canary-0123456789abcdef" },
])("a key pasted into a scenario as %j is refused, and not repeated", (model) => {
  let shown = "";
  try {
    parseScenario(traderScenario({ parameters: { model } }), "ai.yaml");
  } catch (error) {
    shown = inspect(error, { depth: null });
  }
  expect(shown).toContain("ai.yaml");
  expect(shown).not.toContain("canary");
});

test("an order that the venue has not answered is not sent again by the next decision", async () => {
  const buys = calls(["place_market_order", BUY]);
  const { results } = await flyTrader({
    model: inTurn(buys, buys),
    seconds: 40,
    delay: "2400ms",
    parameters: { model: { latency: "1ms" }, wake: { first: "30s", intervalMin: "1s", intervalMax: "1s" } },
  });
  expect(results).toMatchObject([{ status: "unknown" }, { rule: "duplicateOrder" }]);
});

test("a resting entry does not open once the loss limit is reached", async () => {
  const resting = { ...BUY, limit_price: "985", stop_price: "900", time_in_force: "GTC" };
  const { results, decisions } = await flyTrader({
    model: inTurn(calls(["place_market_order", BUY], ["place_limit_order", resting])),
    limits: { dailyLossMax: 50 },
    mids: { 14: 99_000, 17: 98_000 },
  });
  expect(results).toMatchObject([{ state: "done" }, { state: "working" }]);
  expect(decisions[0].fills.map(({ side }) => side)).toEqual(["buy", "sell"]);
});

test.each([
  ["long", BUY],
  ["short", { ...BUY, side: "sell", stop_price: "1005" }],
])("closing a %s position waits out an empty book with one exit, and trades once", async (_, entry) => {
  const failure = { failure: { kind: "refused", message: "no" }, usage: NO_USAGE } as const;
  const exits = new Set<number>();
  const { decisions, lots } = await flyTrader({
    model: inTurn(calls(["place_market_order", entry]), failure, failure),
    seconds: 39,
    parameters: { onFailure: { closeAfter: "1s" } },
    maker: scripted({ 1: quote(100_000), 15: (agent, market) => agent.cancelAll(market), 35: quote(100_000) }),
    onDesk: (desk) =>
      desk.observers.add({
        onValued() {
          for (const { number } of desk.agents.contingent.all) exits.add(number);
        },
      }),
  });
  expect(exits.size).toBe(1);
  expect([lots, decisions[0].fills.length]).toEqual([0, 2]);
});
