import { expect, test } from "vitest";
import { defineAgent } from "../../agents/define-agent.ts";
import { onBarsOf } from "../../agents/strategy/declared-agent.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import { discardingJournal } from "../../kernel/journal-port.ts";
import { parseScenario } from "../scenario/parse.ts";
import { World } from "../world.ts";

const PRICES: Readonly<Record<string, number>> = { BTCUSDT: 100, USDTUSD: 0.9 };

const dealer = defineAgent(({ market, number }) => ({
  onStart: (self) => void self.setTimer(NS_PER_SECOND / 10),
  onTimer(self) {
    const price = PRICES[market.symbol];
    self.setTimer(NS_PER_SECOND / 2);
    self.submit(market, { side: number === 1 ? "buy" : "sell", qty: 1, price });
    self.submit(market, { side: number === 1 ? "buy" : "sell", qty: 9, price: price + (number === 1 ? -0.01 : 0.01) });
  },
}));

/** What a member at the venue of USDT, whose part is 500 USD, takes for its equity. */
function equityWith(usdt: number): number {
  let equity = NaN;
  const member = onBarsOf(
    defineAgent(() => ({ onBar: (self) => void (equity = self.equity) })),
    {},
  );
  const account = "count: 2, account: { cash: 1000000, inventory: 10000 }";
  const scenario = parseScenario(
    `version: 1
name: mixed
duration: 20s
venues:
  - { name: A, instruments: [{ symbol: USDTUSD, base: USDT, quote: USD, tick: 0.01, lot: 1 }] }
  - { name: B, instruments: [{ symbol: BTCUSDT, base: BTC, quote: USDT, tick: 0.01, lot: 1 }] }
desks:
  - name: book
    reports: USD
    cash: { USD: 1000, USDT: ${2 * usdt} }
    budget: 1000
    division: { A: 1, B: 1 }
    swarm: { weights: { btc: 1, idle: 1 }, venues: { btc: [B], idle: [A] } }
agents:
  - { name: btc, file: member, desk: book, venue: B, symbol: BTCUSDT, barInterval: 2s }
  - { name: idle, file: idle, desk: book, venue: A }
  - { name: atA, file: dealer, venue: A, ${account} }
  - { name: atB, file: dealer, venue: B, ${account} }`,
    "mixed.yaml",
  );
  const factories = new Map(Object.entries({ member, dealer, idle: defineAgent(() => ({})) }));
  new World(scenario, { journal: discardingJournal, factories }).kernel.run(10 * NS_PER_SECOND);
  return equity;
}

test("a venue's part of the budget is covered by its own quote asset, at the market's rate", () => {
  expect([equityWith(600), equityWith(500)]).toEqual([500, 450]);
});
