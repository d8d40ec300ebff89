// Exits, limit orders and values at a simulated pool of 4,000 WETH at 2,500 USDC, whose blocks take 12 seconds.
import { afterAll, expect, test } from "vitest";
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { Market } from "../../src/agents/market.ts";
import type { RunningAgent } from "../../src/agents/port.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { manifestOf, replay, RunsFolder } from "../../src/testing/recorded-run.ts";
import { scenarioOf } from "../../src/testing/scenario-text.ts";
import { compareBooks } from "../../src/world/audit/compare-books.ts";

const runs = new RunsFolder();
afterAll(() => runs[Symbol.dispose]());

const GRID = "quote: USDC, tick: 0.01, lot: 0.01";
const POOL = "{ uniswap: v2, liquidity: 4000 }";

type Script = Record<number, (agent: RunningAgent, market: Market) => unknown>;

/**
 * @param script the trader's calls, by second
 * @param swaps another's WETH in each block, negative for a sale. Its swaps go first
 */
async function play(script: Script, swaps: number[], { trader = "desk: alpha", venue = "", limits = "" } = {}) {
  const fills: { block: number; qty: number; price: number; exit: string | undefined }[] = [];
  const refusals: string[] = [];
  const scripted = defineAgent(({ market }) => ({
    onStart: (agent) => {
      for (const second of Object.keys(script)) agent.setTimer(Number(second) * NS_PER_SECOND, Number(second));
    },
    onTimer: (agent, second) => void script[second](agent, market),
    onOrder: (_, { status, reason }) => void ((status === "rejected" || status === "denied") && refusals.push(reason)),
    onFill: (agent, { side, qty, price, exit }) =>
      void fills.push({ block: Math.floor(agent.nowNs / 12e9), qty: side === "buy" ? qty : -qty, price, exit }),
  }));
  const mover = defineAgent(({ market }) => ({
    onStart: (agent) => {
      for (const [block, qty] of swaps.entries())
        if (qty !== 0) agent.setTimer((12 * block + 11) * NS_PER_SECOND, block);
    },
    onTimer: (agent, block) => {
      const [side, priceTicks] = swaps[block] > 0 ? (["buy", 1e6] as const) : (["sell", 1] as const);
      agent.submit(market, { side, priceTicks, qtyLots: 100 * Math.abs(swaps[block]), priorityFeeGwei: 50 });
    },
  }));
  const isOnDesk = trader.includes("desk");
  const scenario = scenarioOf({
    duration: `${12 * (swaps.length + 4) + 6}s`,
    venues: [
      `{ name: DEX, ${venue} localChain: { etherPrice: { USDC: 2500 }, pools: { ETH: ${POOL}, LP: ${POOL} } }, instruments: [` +
        `{ symbol: ETH, base: WETH, ${GRID}, referencePrice: 2500 },` +
        `{ symbol: LP, base: WETH_USDC, sharesOf: WETH, ${GRID}, referencePrice: 100 }] }`,
    ],
    fundamentals: [],
    population: [],
    agents: ["{ name: mover, file: mover }", `{ name: trader, file: trader, ${trader} }`],
    desks: isOnDesk ? [`{ name: alpha, cash: { USDC: 1000000 }, limits: [${limits}] }`] : [],
  });
  const factories = { mover, trader: isOnDesk ? onBarsOf(scripted, { interval: "1s", preload: 0 }) : scripted };
  const run = await runs.record(scenario, { factories, manifest: manifestOf(scenario) });
  expect([run.failure, run.summary.setAside]).toEqual([undefined, undefined]);
  expect(run.world.desks.flatMap((desk) => compareBooks(desk, run.world))).toEqual([]);
  /** What has traded, by block. A swap may be two fills. */
  const traded = Object.entries(Object.groupBy(fills, ({ block }) => block)).map(([block, own = []]) => [
    Number(block),
    Math.round(100 * own.reduce((sum, { qty }) => sum + qty, 0)) / 100,
  ]);
  return { ...run, factories, fills, traded, refusals, reverted: run.summary.chains?.[0].reverted };
}

const GUARDED: Script = { 5: (agent, market) => agent.buy(market, { qty: 4, exits: { stopLoss: "2%" } }) };

test("a stop that is overtaken sells in the next block, and the run replays", async () => {
  const { traded, reverted, fills, directory, factories } = await play(GUARDED, [0, -60, -40, -30]);
  expect([traded, reverted]).toEqual([
    [
      [1, 4],
      [4, -4],
    ],
    1,
  ]);
  expect(fills.at(-1)?.exit).toBe("stop");
  expect((await replay(directory.journal, { factories })).proof).toBe("equal");
});

test("exitSlippageBps bounds a stop, which then sells in the first calm block", async () => {
  const { traded, reverted } = await play(GUARDED, [0, -60, -40, -30], { venue: "exitSlippageBps: 30," });
  expect([traded, reverted]).toEqual([
    [
      [1, 4],
      [5, -4],
    ],
    2,
  ]);
});

test("a position that is too large for the collar is closed in parts", async () => {
  const script: Script = {
    ...Object.fromEntries([5, 17, 29].map((second) => [second, (agent, market) => agent.buy(market, { qty: 10 })])),
    40: (agent, market) => agent.close(market),
  };
  const limits = "{ scope: portfolio, limit: collarMax, value: 1% }";
  const { traded, refusals } = await play(script, [0, 0, 0, 0], { limits });
  const sales = traded.filter(([, qty]) => qty < 0).map(([, qty]) => -qty);
  expect(sales.length).toBeGreaterThan(1);
  expect([sales.reduce((sum, qty) => sum + qty), refusals]).toEqual([expect.closeTo(30), []]);
});

test("a limit order waits for its price, can be moved and canceled, and costs no gas meanwhile", async () => {
  let [moved, canceled] = [0, 0];
  const script: Script = {
    5: (agent, market) => (moved = agent.buy(market, { qty: 4, price: 2000 })),
    6: (agent, market) => (canceled = agent.buy(market, { qty: 2, price: 2480 })),
    15: (agent, market) => agent.replace(market, moved, { price: 2470, qty: 4 }),
    16: (agent, market) => agent.cancel(market, canceled),
  };
  const { traded, fills, refusals, summary } = await play(script, [0, 0, -60]);
  expect([traded, refusals]).toEqual([[[4, 4]], []]);
  expect(fills[0].price).toBeLessThan(2470);
  expect(summary.chains?.[0]).toMatchObject({ swaps: 2, reverted: 0 });
});

test("shares are valued at what the pool would pay for them", async () => {
  const script: Script = {
    5: (agent, market) => agent.submit(market, { side: "buy", qtyLots: 10_000, orderType: "market" }),
  };
  const { summary } = await play(script, [0, -1000], { trader: "symbol: LP" });
  // Ether falls by 36%, so 100 shares at 100 lose a fifth. The way in and out costs 0.15% each.
  const pnl = Number(summary.groups.find(({ name }) => name === "trader")?.profit);
  expect(pnl).toBeGreaterThan(-2040);
  expect(pnl).toBeLessThan(-2000);
});
