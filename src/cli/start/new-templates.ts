import { deskNameOf } from "../trade/desk-name.ts";

const COINS = ["BTCUSDT", "ETHUSDT", "BNBUSDT", "SOLUSDT", "XRPUSDT", "ADAUSDT"];

/** The templates of `new strategy`, which are files of examples/strategies/, and what to try each on. */
export const STRATEGY_SYMBOLS: Readonly<Record<string, readonly string[]>> = {
  dip: ["BTCUSDT"],
  dip_table: ["BTCUSDT"],
  pairs: ["BTCUSDT", "ETHUSDT"],
  rotation: COINS,
  rotation_table: COINS,
  grid: ["BTCUSDT"],
  carry: ["BTCUSDT"],
  ladder: ["BTCUSDT"],
  "hedged-maker": ["BTCUSDT"],
  ai: ["BTCUSDT"],
  headlines: ["BTCUSDT"],
  "tuned-maker": ["BTCUSDT"],
  debate: ["BTCUSDT"],
  team: ["BTCUSDT"],
};

/** A table is a function on a pandas frame, so it exists only in Python. */
export function isTableTemplate(template: string | undefined): boolean {
  return template?.endsWith("_table") === true;
}

/** The templates on order books, and the exchanges to record for each. */
export const MAKER_EXCHANGES: Readonly<Partial<Record<string, readonly string[]>>> = {
  ladder: ["binance-usdm"],
  "tuned-maker": ["binance-usdm"],
  "hedged-maker": ["binance", "binance-usdm"],
};

interface Names {
  readonly name: string;
  readonly file: string;
}

export function traderTemplate(name: string): string {
  return `# An AI trader, for tradeswarm backtest, paper and live.
version: 1
name: "${name}"
venues:
  # local needs no network. For real prices, name an exchange such as binance, and give paper a new --desk folder.
  - { name: MARKET, exchange: local, instruments: [{ symbol: BTCUSDT }] }
population:
  - kind: aiTrader
    name: trader
    desk: "${deskNameOf(name)}"
    parameters:
      # standIn is a free script. For Claude, write anthropic and set ANTHROPIC_API_KEY.
      model: { provider: standIn, name: claude-sonnet-5-6 }
      entry: Buy pullbacks in an uptrend. Always set a stop. Never sell short.
      timeframes: [4h, 1d]
      horizon: 4h
      toolSet: 2 # with trailing stops, and indicators of any length
      wake: { intervalMin: 4h, intervalMax: 4h }
      onFailure: { closeAfter: 12h }
      budget: { usdPerDay: 2 }
desks:
  - name: "${deskNameOf(name)}"
    # Its capital in every mode. Live, it uses no more of the account. --cash gives another amount.
    cash: { USDT: 10000 }
    limits:
      - { scope: portfolio, limit: stopRequired, value: true }
      - { scope: portfolio, limit: tradeRiskMax, value: 100 }
      # A market order's risk counts from this far beyond the mid. Exits obey it too, so widen it for a thin market.
      - { scope: portfolio, limit: collarMax, value: 1% }
      # The portfolio's losses would include those of your other coins.
      - { scope: strategy, of: trader, limit: dailyLossMax, value: 300 }
      - { scope: strategy, of: trader, limit: drawdownMax, value: 2500 }
`;
}

export function agentTemplate(): string {
  return `import { defineAgent, NS_PER_SECOND } from "tradeswarm/agents";

interface Settings {
  readonly lots?: number;
  readonly bandTicks?: number;
}

/** Buys below a moving average of the mid, and sells above it. */
export default defineAgent<Settings>(({ market, parameters }) => {
  let average = 0;
  let isWaiting = false;
  return {
    onStart: (agent) => {
      agent.subscribe(market, { mode: "conflated", intervalNs: NS_PER_SECOND });
    },
    onQuote: (agent, { bidTicks, askTicks }) => {
      const { lots = 10, bandTicks = 20 } = parameters;
      // A price of 0 means that this side of the book is empty.
      if (bidTicks === 0 || askTicks === 0) return;
      const mid = (bidTicks + askTicks) / 2;
      average = average === 0 ? mid : average + (mid - average) / 60;
      const missing = (mid < average ? lots : -lots) - agent.position(market);
      if (isWaiting || missing === 0 || Math.abs(mid - average) < bandTicks) return;
      // The position changes only when the fill arrives, so wait for it before ordering again.
      isWaiting = true;
      agent.submit(market, { side: missing > 0 ? "buy" : "sell", qtyLots: Math.abs(missing), orderType: "market" });
    },
    onFill: (_agent, { leavesLots }) => {
      isWaiting = leavesLots > 0;
    },
    onOrder: (_agent, { leavesLots }) => {
      isWaiting = leavesLots > 0;
    },
  };
});
`;
}

/** The other groups have a dot in their names, so that the new agent's cannot clash with them. */
export function scenarioTemplate({ name, file }: Names): string {
  return `version: 1
name: "${name}"
seed: 1
duration: 30m
venues:
  - name: X.SIM
    fees: { makerBps: -0.1, takerBps: 0.3 }
    instruments:
      - { symbol: ACME, base: ACME, quote: USD, tick: 0.01, lot: 1, referencePrice: 1000.00 }
network: { kind: uniform, low: 1ms, high: 5ms }
fundamentals:
  - { symbol: ACME, mean: 1000.00, kappaPerNs: 1.0e-11, sigmaTicksPerSqrtNs: 2.0e-4 }
population:
  - { kind: dealer, name: market.dealer, count: 2, account: { cash: 1000000000 } }
  - { kind: investor, name: market.investor, count: 12, account: { cash: 1000000000 } }
agents:
  - name: "${name}"
    file: ${file}
    account: { cash: 100000 }
    parameters: { lots: 10, bandTicks: 20 }
`;
}

export function testTemplate({ name, file }: Names): string {
  return `import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { eventsOf } from "tradeswarm/events";
import { discardingJournal, parseScenario, World } from "tradeswarm/world";
import agent from "./${file}";

const scenario = parseScenario(readFileSync(new URL("${name}.yaml", import.meta.url), "utf8"), "${name}.yaml");

/** Runs the scenario, and returns the agent's position after each of its fills. */
function positions(seed: number): number[] {
  const factories = new Map([["${file}", agent]]);
  const world = new World({ ...scenario, seed }, { journal: discardingJournal, factories });
  const held = [0];
  eventsOf(world).subscribe(
    ({ agent: taker, counterAgent: maker, side, qty = 0 }) => {
      const role = Number(taker === "${name}-1") - Number(maker === "${name}-1");
      if (role !== 0) held.push(held[held.length - 1] + role * (side === "buy" ? qty : -qty));
    },
    { sources: ["venue"], filter: ({ kind }) => kind === "trade" },
  );
  world.kernel.run(world.endNs);
  return held;
}

for (const seed of [1, 2, 3]) {
  await test(\`goes long and short by 10 lots and no further, with seed \${seed}\`, () => {
    const held = positions(seed);
    assert.deepEqual([Math.min(...held), Math.max(...held)], [-10, 10]);
  });
}
`;
}
