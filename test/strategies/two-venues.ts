import { defineAgent } from "../../src/agents/define-agent.ts";
import type { AgentFactory } from "../../src/agents/port.ts";
import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../src/core/units.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { World } from "../../src/world/world.ts";

const PRICES: Readonly<Record<string, number>> = { X: 100, Y: 200 };

const dealer = defineAgent(({ markets, number }) => ({
  onStart: (self) => void self.setTimer(NS_PER_MILLISECOND),
  onTimer(self) {
    self.setTimer(NS_PER_SECOND);
    for (const market of markets) {
      const price = PRICES[market.venue];
      self.submit(market, { side: number === 1 ? "buy" : "sell", qty: 1, price });
      self.submit(market, { side: "buy", qty: 100, price: price - 0.01 });
      self.submit(market, { side: "sell", qty: 100, price: price + 0.01 });
    }
  },
}));

/** Three bars on a simulated desk. A and B cost 100 at X, and 200 at Y. */
export function atTwoVenues(agent: AgentFactory, group = "venues: [Y, X]"): World {
  const instruments = ["B", "A"].map((symbol) => ({ symbol, base: symbol, quote: "USD", tick: 0.01, lot: 1 }));
  const scenario = parseScenario(
    `version: 1
name: two
duration: 1h
venues: ${JSON.stringify(Object.keys(PRICES).map((name) => ({ name, instruments })))}
desks: [{ name: alpha, cash: { USD: 100000 } }]
agents:
  - { name: mine, file: agent, desk: alpha, barInterval: 4s, capital: 10000, ${group} }
  - { name: atA, file: dealer, markets: [A], count: 2, account: { cash: 100000000, inventory: 100000 } }
  - { name: atB, file: dealer, markets: [B], count: 2, account: { cash: 100000000, inventory: 100000 } }`,
    "two.yaml",
  );
  const factories = new Map(Object.entries({ agent, dealer }));
  const world = new World(scenario, { journal: discardingJournal, factories });
  world.kernel.run(13 * NS_PER_SECOND);
  return world;
}
