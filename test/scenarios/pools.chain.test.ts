import { afterAll, expect, test } from "vitest";
import { pendingSwapOf, pendingTopic } from "../../src/agents/pending-swap.ts";
import type { AgentFactory, NewOrder } from "../../src/agents/port.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { readStructured, structuredRecords } from "../../src/model/structured.ts";
import { RecordKind } from "../../src/model/record.ts";
import { readOutline } from "../../src/runs/replay-run.ts";
import { RunsFolder } from "../../src/testing/recorded-run.ts";
import type { ScenarioSections } from "../../src/testing/scenario-text.ts";
import { scenarioOf } from "../../src/testing/scenario-text.ts";
import { PENDING_MAX } from "../../src/venues/pools/pool-venue.ts";
import { compareBooks } from "../../src/world/audit/compare-books.ts";

const runs = new RunsFolder();
afterAll(() => runs[Symbol.dispose]());

const BUY = { side: "buy", qtyLots: 1000, orderType: "market" } as const;
const TIGHT = { side: "buy", qtyLots: 1000, priceTicks: 254_000 } as const;
const ON_DESK = "desk-";
const DESK =
  "{ name: alpha, cash: { USDC: 1000000 }, limits: [{ scope: portfolio, limit: orderLotsMax, value: 1000 }] }";

type Script = readonly (readonly [seconds: number, action: NewOrder | "cancel"])[];

/** Plays each agent's script in a V2 pool of 1,000 WETH at 2,500 USDC. `paid` leaves out gas, and is in 0.0001 USDC. */
async function play(
  scripts: Record<string, Script>,
  { chain = "", ...sections }: ScenarioSections & { chain?: string } = {},
) {
  const names = Object.keys(scripts);
  const agents = Object.fromEntries(
    names.map((name) => [name, { events: [] as string[], saw: [] as number[], paid: 0, gas: 0 }]),
  );
  const factoryOf =
    (name: string): AgentFactory =>
    ({ market }) => {
      const own = agents[name];
      return {
        onStart: (agent) => {
          agent.listen(pendingTopic(market));
          for (const [step, [seconds]] of scripts[name].entries()) agent.setTimer(seconds * NS_PER_SECOND, step);
        },
        onTimer: (agent, step) => {
          const [, action] = scripts[name][step];
          if (action === "cancel") agent.cancelAll(market);
          else agent.submit(market, action);
        },
        onNote: (_agent, note) => void own.saw.push(pendingSwapOf(note, market)?.priorityFeeGwei ?? NaN),
        onOrder: (_agent, { status, reason }) => {
          if (status !== "accepted") own.events.push(reason === "none" ? status : reason);
        },
        onFill: (agent, { priceTicks, qtyLots, feeUnits, leavesLots }) => {
          own.paid += priceTicks * qtyLots;
          own.gas += feeUnits;
          if (leavesLots === 0) own.events.push(`filled at ${Math.floor(agent.nowNs / NS_PER_SECOND)}`);
        },
      };
    };
  const instrument = "{ symbol: ETH, base: WETH, quote: USDC, tick: 0.01, lot: 0.01, referencePrice: 2500 }";
  const scenario = scenarioOf({
    duration: "50s",
    venues: [
      `{ name: DEX, instruments: [${instrument}], localChain: { etherPrice: { USDC: 2500 }, pools: { ETH: { uniswap: v2, liquidity: 1000 } }, ${chain} } }`,
    ],
    fundamentals: [],
    population: [],
    agents: names.map((name) => `{ file: ${name}, name: ${name}, ${name.startsWith(ON_DESK) ? "desk: alpha" : ""} }`),
    desks: names.some((name) => name.startsWith(ON_DESK)) ? [DESK] : [],
    ...sections,
  });
  const run = await runs.record(scenario, {
    factories: Object.fromEntries(names.map((name) => [name, factoryOf(name)])),
  });
  const { world, summary, failure } = run;
  const [report] = summary.chains ?? [];
  expect(failure).toBeUndefined();
  expect(world.desks.flatMap((desk) => compareBooks(desk, world))).toEqual([]);
  const reserved = world.groups
    .flatMap(({ accounts }) => accounts)
    .some((account) => world.ledger.reserved(account, 0) + world.ledger.reserved(account, 1) > 0);
  expect(reserved).toBe(report.pending > 0);
  return { ...run, agents, report };
}

/** What 10 WETH cost in the untouched pool, by V2's formula. */
const FAIR = Math.ceil(((2_500_000 * 10) / (990 * 0.997)) * 10_000);

test("a desk cuts a swap to its limit, and its agent pays the pool's price and the gas", async () => {
  const { agents, report } = await play({
    "desk-a": [[30, { ...TIGHT, qtyLots: 5000, priorityFeeGwei: 3 }]],
  });
  expect(agents["desk-a"]).toMatchObject({ events: ["filled at 36"], paid: FAIR });
  // 4 gwei at 2,500 USDC an ether.
  expect(agents["desk-a"].gas).toBe(Math.ceil(report.gas / 10));
});

test("a desk does not take a quiet pool for a stale feed", async () => {
  const { summary } = await play({ "desk-a": [] }, { duration: "2m" });
  expect(JSON.stringify(summary.desks)).not.toContain("feedStale");
});

test("the higher priority fee goes first, and the loser pays for its revert", async () => {
  const { agents, report, summary } = await play({
    "desk-a": [[1, TIGHT]],
    b: [[2, { ...TIGHT, priorityFeeGwei: 1.001 }]],
  });
  expect(agents).toMatchObject({ "desk-a": { events: ["swapReverted"], saw: [1.001] }, b: { paid: FAIR, saw: [1] } });
  expect(report).toMatchObject({ blocks: 4, swaps: 1, reverted: 1 });
  expect(Number(summary.instruments[0].charges["gas"])).toBeGreaterThan(0);
});

test("a searcher sandwiches a public swap for the reported amount, and cannot see a hidden one", async () => {
  const population = ["{ kind: sandwicher, name: searcher }"];
  const { agents, report, summary } = await play(
    { a: [[1, BUY]], b: [[25, { ...BUY, hidden: true }]] },
    { population },
  );
  const loss = (agents["a"].paid - FAIR) / 10_000;
  expect(report.sandwiched).toMatchObject([{ block: 1, victim: "a-1", searcher: "searcher-1", loss: loss.toFixed(4) }]);
  expect(report.swaps).toBe(4);
  expect(Number(summary.groups[0].profit)).toBeGreaterThan(loss / 2);
});

test("in full blocks a sender's swaps keep their order, and the lowest bid expires", async () => {
  const bid = (priorityFeeGwei: number): NewOrder => ({ ...BUY, qtyLots: 1, priorityFeeGwei });
  const { agents, report } = await play(
    {
      a: [
        [1, bid(2)],
        [2, bid(9)],
      ],
      b: [[3, bid(3)]],
      c: [[1, bid(1)]],
    },
    { chain: "swapsPerBlock: 1, deadline: 40s" },
  );
  expect(Object.values(agents).map(({ events }) => events)).toEqual([
    ["filled at 24", "filled at 36"],
    ["filled at 12"],
    ["expired"],
  ]);
  expect(report.dropped).toBe(1);
});

test("a cancel costs a plain transaction, and a refused order nothing", async () => {
  const refused: NewOrder[] = [
    { ...TIGHT, priceTicks: 250_000 },
    { ...TIGHT, postOnly: "reject" },
    { ...BUY, qtyLots: 100_000 },
    { ...BUY, qtyLots: 50_000 },
  ];
  const { agents, report } = await play({
    a: refused.map((order, step) => [step + 1, order]),
    "desk-b": [
      [5, BUY],
      [6, "cancel"],
    ],
  });
  expect(agents["a"].events).toEqual(["swapWouldRevert", "notPermitted", "noLiquidity", "insufficientFunds"]);
  expect(report).toMatchObject({ swaps: 0, canceled: 1, gas: 21_000 });
});

test("a full mempool refuses further swaps", async () => {
  const { agents } = await play(
    { a: Array.from({ length: PENDING_MAX + 1 }, () => [1, { ...BUY, qtyLots: 1 }]) },
    { duration: "2s" },
  );
  expect(agents["a"].events).toEqual(["tooManyOrders"]);
});

test("a swap trades once although messages are repeated and the venue crashes while its block is mined", async () => {
  const network = `{ kind: routed, topology: { kind: mesh, places: [x, y] }, link: { delay: 2ms, duplicate: 0.9 }, transport: { orders: datagram }, at: { DEX: x, alpha: y }, faults: [{ kind: crash, at: 12s1ns, for: 5s, who: [DEX] }] }`;
  const { agents, report } = await play({ "desk-a": [[3, BUY]] }, { network });
  expect(agents["desk-a"]).toMatchObject({ events: ["filled at 17"], paid: FAIR });
  expect(report).toMatchObject({ blocks: 4, swaps: 1, reverted: 0 });
});

test("the state root enters the run's hash, and a fork checks it on the node", async () => {
  const { world, summary, directory } = await play({});
  const inputs = readOutline(directory.journal).inputs.map((input) =>
    "records" in input
      ? {
          ...input,
          records: structuredRecords(
            RecordKind.answer,
            withOtherRoot(readStructured(input.records, 0) as { answer: object }),
          ),
        }
      : input,
  );
  const forged = await runs.record(world.scenario, { inputs });
  expect(forged.summary.events).toBe(summary.events);
  expect(forged.summary.tape).not.toBe(summary.tape);
  const fork = await runs.record(world.scenario, { inputs: inputs.slice(0, 2), services: {} });
  expect(fork.failure?.message).toContain("block 1: expected the recorded state root 0x000");
});

function withOtherRoot(content: { answer: object }): object {
  return { ...content, answer: { ...content.answer, stateRoot: `0x${"0".repeat(64)}` } };
}
