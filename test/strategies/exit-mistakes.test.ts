import { expect, test } from "vitest";
import { inBacktest } from "../../src/testing/strategy-hosts.ts";
import type { Steps } from "./script.ts";
import { scripted } from "./script.ts";

function run(steps: Steps, closes = [100, 100, 100, 100]) {
  const { fills, findings } = inBacktest(scripted(steps), { closes: { A: closes }, past: 0 });
  return { fills: fills.length, said: JSON.stringify(findings) };
}

test.each<[object, string]>([
  [{ value: 100 }, "order: expected exactly one of qty, value, equity and risk, found qty and value"],
  [{ qty: undefined, equity: 0.25 }, "order.equity: expected a per cent as text"],
  [{ qty: undefined, risk: "1%" }, "order.risk: expected a stop in exits"],
  [{ stopLoss: "2%" }, "order.stopLoss: expected it inside exits"],
  [{ expireAfter: 3 }, "order.expireAfter: expected a length"],
  [{ exits: { stopLoss: "2%", stopPrice: 98 } }, "exits: expected stopLoss or stopPrice, found both"],
  [{ exits: { takeProfit: "2%", targets: [{ at: "1%" }] } }, "exits: expected takeProfit or targets, found both"],
  [{ exits: { stopLoss: 0.02 } }, "exits.stopLoss: expected a per cent as text"],
  [{ exits: { stopLoss: "-2%" } }, "without a sign"],
  [{ exits: { stoploss: "2%" } }, 'did you mean "stopLoss"?'],
  [{ exits: { stopLoss: undefined } }, "exits: expected an exit"],
  [{ exits: { trailAfter: "2%" } }, "exits.trailAfter: expected a trail"],
  [{ exits: { takeProfit: { 30: "2%" } } }, 'takeProfit: an age: expected a length such as "30m"'],
  [{ exits: { takeProfit: { "60m": "2%", "1h": "1%" } } }, "expected each age once"],
  [{ exits: { targets: ["1%", "2%"].map((at) => ({ at, share: 0.6 })) } }, "shares of at most 1 in all, found 1.2"],
  [{ exits: { targets: [{ at: "1%", share: 50 }] } }, "targets[0].share: expected a share above 0 and up to 1"],
  [{ exits: { targets: [{ at: "1%" }, { at: "2%" }] } }, "targets[1]: the targets before it leave nothing"],
  [
    { exits: { targets: [{ at: "2%", share: 0.5 }, { at: "1%" }] } },
    "targets[1].at: expected the nearest target first",
  ],
])("%j is named", (order, message) => {
  expect(() => run({ 1: (agent) => agent.buy("A", { qty: 1, ...order }) })).toThrow(message);
});

const LONG: Steps = { 1: (agent) => agent.buy("A", { qty: 300 }) };

test.each<[string, number, Steps]>([
  ["beyond the price, and was denied", 0, { 1: (agent) => agent.buy("A", { qty: 1, exits: { stopPrice: 100.5 } }) }],
  ["and was denied", 0, { 1: (agent) => agent.sell("A", { qty: 1, price: 100, exits: { stopPrice: 99.5 } }) }],
  ["the wrong side of the position", 1, { ...LONG, 2: (agent) => agent.setExits("A", { stopPrice: 102 }) }],
  ["A stop price of 0.02 is far", 1, { 1: (agent) => agent.buy("A", { qty: 1, exits: { stopPrice: 0.02 } }) }],
  ["0.02 is far from the price of A", 1, { ...LONG, 2: (agent) => agent.setExits("A", { stopPrice: 0.02 }) }],
  ["A trail of 0.01", 1, { 1: (agent) => agent.buy("A", { qty: 1, exits: { trail: 0.01 } }) }],
  ["losing side, and was denied", 0, { 1: (agent) => agent.buy("A", { qty: 1, exits: { targets: [{ at: 0.02 }] } }) }],
  ["1 tiny position was left", 2, { ...LONG, 2: (agent) => agent.sell("A", { qty: 299 }) }],
  [
    "never expires",
    0,
    { 1: (agent, a) => agent.submit(a, { side: "buy", qty: 1, price: 90, timeInForce: "GTD", expireTimeNs: 1.7e18 }) },
  ],
])("a finding says %s", (text, fills, steps) => {
  expect(run(steps)).toEqual({ fills, said: expect.stringContaining(text) as string });
});

test("a stop that is trailed by hand closes a position whose price has passed it", () => {
  expect(run({ ...LONG, 3: (agent) => agent.setExits("A", { stopPrice: 108 }) }, [100, 110, 104, 104]).fills).toBe(2);
});
