import { expect, test } from "vitest";
import type { AgentFactory } from "../../src/agents/port.ts";
import { BarSession } from "../../src/backtest/parity/bar-session.ts";
import type { Call } from "../hedges/pair-rig.ts";
import { deskOf, scripted, type Setting } from "./two-exchanges.ts";

const BY_HAND: Call[] = [
  (agent, x, y) => [agent.buy(x, { qty: 9 }), agent.sell(y, { qty: 9 })],
  (agent, x, y) => [agent.close(x), agent.close(y)],
];
const HEDGED: Call[] = [
  (agent, x, y) => agent.hedge(x, { in: y }),
  (agent, x) => agent.buy(x, { qty: 1 }),
  (agent, x, y) => agent.buy(x, { qty: -agent.holding(y).qty / 5 }),
  (agent, x) => agent.close(x),
];
const COPIES: Setting = { symbols: ["ETHUSDT", "SOLUSDT"], agents: [{ symbol: "ETHUSDT" }, { symbol: "SOLUSDT" }] };

function compared(traded: AgentFactory, setting: Setting, tested = traded) {
  const session = new BarSession();
  const rig = deskOf(traded, setting);
  rig.onPrepared = (desk) => session.watch(desk, rig.scenario);
  rig.start().run(27);
  for (const name of ["copy0-1", "copy1-1"]) session.loaders.set(name, () => Promise.resolve(tested));
  return session.run();
}

test.each<[string, AgentFactory, Setting, number]>([
  ["orders that each exchange's part cuts", scripted(BY_HAND), {}, 4],
  ["leverage for contracts only", scripted(BY_HAND), { agents: [{ leverage: 2 }] }, 4],
  [
    "copies",
    scripted([(agent, x, y) => [agent.buy(x, { qty: 0.5 }), agent.sell(y, { qty: 0.2 })], BY_HAND[1]], "onBar"),
    COPIES,
    8,
  ],
  ["a hedge", scripted(HEDGED), {}, 3],
  ["a hedge at one exchange", scripted(HEDGED), { kinds: ["contract"], symbols: ["ETHUSDT", "ETHUSDT_240628"] }, 3],
])("a session equals its backtest: %s", async (_, agent, setting, orders) => {
  expect(await compared(agent, setting)).toMatchObject([{ orders, equal: orders, difference: null }]);
});

test("the same order at another exchange is a difference", async () => {
  const buysAt = (venue: number) => scripted([(agent, ...markets) => agent.buy(markets[venue], { qty: 1 })]);
  expect(await compared(buysAt(0), {}, buysAt(1))).toMatchObject([{ difference: { session: "1 ETHUSDT@x: buy" } }]);
});
