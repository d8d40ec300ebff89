import { expect, test } from "vitest";
import type { Bar } from "../agents/bar.ts";
import { defineAgent } from "../agents/define-agent.ts";
import type { AgentFactory, Fill } from "../agents/port.ts";
import { discardingJournal } from "../kernel/journal-port.ts";
import { parseScenario } from "./scenario/parse.ts";
import { World } from "./world.ts";

/** Second, price and quantity. The run starts at 09:30:05, so bars of ten seconds end after 5, 15 and 25. */
const TRADES = [
  [1, "100.5", "0.1"],
  [2, "103", "0.2"],
  [3, "99", "1"],
  [4, "101", "1"],
  [21, "102", "3"],
] as const;

const tape = defineAgent(({ market, number }) => ({
  onStart(agent) {
    for (const [index, [second]] of TRADES.entries()) agent.setTimer(second * 1e9, index);
    agent.submit(market, { side: "sell", qty: 5, price: 104 });
  },
  onTimer(agent, index) {
    const [, price, qty] = TRADES[index];
    agent.submit(market, { side: number === 1 ? "buy" : "sell", qty, price });
  },
}));

test.each(["account: { cash: 10000 }", "desk: fund"])("an agent with %s gets bars and trades decimals", (place) => {
  const bars: Bar[] = [];
  const fills: Fill[] = [];
  const strategy = defineAgent(({ market }) => ({
    onBar(agent, bar) {
      if (bars.push(bar) === 2) agent.submit(market, { side: "buy", qty: 0.39, price: bar.close + 1.9 });
    },
    onFill: (_, fill) => void fills.push(fill),
    onTimer: () => expect.unreachable("the timer of the bars is not the agent's"),
  }));
  const scenario = parseScenario(
    `
version: 1
name: bars
start: "09:30:05"
duration: 30s
venues: [{ name: X, instruments: [{ symbol: A, base: A, quote: USD, tick: 0.5, lot: 0.1 }] }]
agents:
  - { file: tape, name: tape, count: 2, account: { cash: 10000, inventoryCredit: 1000 } }
  - { file: strategy, name: strategy, barInterval: 10s, ${place} }
${place.startsWith("desk") ? "desks: [{ name: fund, cash: { USD: 10000 } }]" : ""}
`,
    "bars.yaml",
  );
  const factories = new Map<string, AgentFactory>(Object.entries({ tape, strategy }));
  new World(scenario, { journal: discardingJournal, factories }).kernel.run(scenario.duration);
  expect(bars).toMatchObject([
    { openMs: 34_200_000, closeMs: 34_210_000, open: 100.5, high: 103, low: 99, close: 101, volume: 2.3 },
    { openMs: 34_220_000, open: 102, high: 102, low: 102, close: 102, volume: 3 },
  ]);
  expect(fills).toMatchObject([{ priceTicks: 208, qtyLots: 3 }]);
});
