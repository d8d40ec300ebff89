import { afterAll, describe, expect, test } from "vitest";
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
  "{ name: alpha, cash: { USDC: 1000000, WETH: 100 }, limits: [{ scope: portfolio, limit: orderLotsMax, value: 1000 }] }";

type Script = readonly (readonly [seconds: number, action: NewOrder | "cancel"])[];

/** Plays each agent's script in a pool of 1,000 WETH at 2,500 USDC. `paid` leaves out gas, and is in 0.0001 USDC. */
async function play(
  scripts: Record<string, Script>,
  { chain = "", uniswap = "v2", ...sections }: ScenarioSections & { chain?: string; uniswap?: string } = {},
) {
  const names = Object.keys(scripts);
  const agents = Object.fromEntries(
    names.map((name) => [name, { events: [] as string[], saw: [] as number[], lots: 0, paid: 0, gas: 0 }]),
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
          own.lots += qtyLots;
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
      `{ name: DEX, instruments: [${instrument}], localChain: { etherPrice: { USDC: 2500 }, pools: { ETH: { uniswap: ${uniswap}, liquidity: 1000 } }, ${chain} } }`,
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
  const reserved = [...world.groups, ...world.desks]
    .flatMap(({ accounts }) => accounts)
    .some((account) => world.ledger.reserved(account, 0) + world.ledger.reserved(account, 1) > 0);
  expect(reserved).toBe(report.pending + report.deposits > report.withdrawals);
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

describe.each([
  ["sell", "buy", 1],
  ["buy", "sell", -1],
] as const)("a range order to %s", (side, other, sign) => {
  const V3 = { uniswap: "v3", duration: "70s" };
  const RANGE = { side, qtyLots: 1000, priceTicks: 250_000 + sign * 100, postOnly: "reject" } as const;
  /** 100 WETH move the price by 1.7 %, and a range is 0.6 % wide. */
  const THROUGH = { ...BUY, side: other, qtyLots: 10_000 };
  const BACK = { ...THROUGH, side, priorityFeeGwei: 5 };
  // The range's edges are powers of 1.0001^60, and its average price is their geometric mean.
  const AVERAGE =
    100 * 1.0001 ** (60 * (Math.floor(Math.log(RANGE.priceTicks / 100) / Math.log(1.0001) / 60) + sign + 0.5));

  test("is cut by the desk, fills once it is crossed, and earns the pool's fee", async () => {
    const { agents, report } = await play(
      { "desk-a": [[1, { ...RANGE, qtyLots: 5000 }]], b: [[13, THROUGH]] },
      { ...V3, chain: "baseFeeGwei: 0.001, priorityFeeGwei: 0.001" },
    );
    const { events, paid, gas } = agents["desk-a"];
    expect([events, paid]).toEqual([["filled at 36"], 1000 * sign * Math.floor(sign * AVERAGE)]);
    expect(gas / paid).toBeCloseTo(-0.003, 4);
    expect(report).toMatchObject({ deposits: 1, withdrawals: 1, swaps: 1 });
  });

  test("goes on if the price comes back before its withdrawal, and keeps its earnings when canceled", async () => {
    const { agents, report, world, summary } = await play(
      {
        "desk-a": [
          [1, RANGE],
          [37, "cancel"],
        ],
        b: [
          [13, THROUGH],
          [25, BACK],
        ],
      },
      V3,
    );
    expect(agents["desk-a"]).toMatchObject({ events: ["canceledByOwner"], lots: 0 });
    expect(report).toMatchObject({ reverted: 1, withdrawals: 1 });
    const earned =
      Number(summary.instruments[0].charges["gas"]) - Number(world.desks[0].path.portfolio.charged[0].fee) / 1e4;
    expect(earned / (AVERAGE / 10)).toBeCloseTo(0.006, 3);
    expect(summary.desks).toMatchObject([{ alerts: [] }]);
  });

  test("fills in part if it expires with the price inside its range", async () => {
    const order = { ...RANGE, qtyLots: 20_000, timeInForce: "GTD", expireTimeNs: 30 * NS_PER_SECOND } as const;
    const { a } = (await play({ a: [[1, order]], b: [[13, THROUGH]] }, V3)).agents;
    expect(a.events).toEqual(["expired"]);
    expect(a.lots).toBeGreaterThan(5000);
    expect(a.lots).toBeLessThan(10_000);
    expect(sign * (a.paid / a.lots - RANGE.priceTicks)).toBeGreaterThan(0);
    expect(sign * (a.paid / a.lots - AVERAGE)).toBeLessThan(0);
  });

  test("never takes liquidity", async () => {
    const { agents, report } = await play(
      {
        a: [
          [1, RANGE],
          [13, RANGE],
          [14, { ...RANGE, priceTicks: 250_000 * 100 ** sign, qtyLots: 1 }],
        ],
        b: [[2, { ...THROUGH, priorityFeeGwei: 5 }]],
        "desk-c": [[13, { ...RANGE, postOnly: "slide" }]],
      },
      V3,
    );
    expect(agents["a"].events).toEqual(["postOnlyWouldTrade", "postOnlyWouldTrade", "invalidPrice"]);
    expect(report).toMatchObject({ reverted: 1, deposits: 1, withdrawals: 0 });
  });
});

test.each([1, 5, 100])(
  "twin, ledger and desk agree while range orders come and go in a pool of %i bp",
  async (feeBps) => {
    const quoting = (phase: number): Script =>
      Array.from({ length: 60 }, (_, step) => {
        const [side, sign] = step % 2 === 0 ? (["sell", 1] as const) : (["buy", -1] as const);
        const order = {
          side,
          qtyLots: 1 + ((step * 331) % 900),
          priceTicks: 250_000 + sign * ((step * 97) % 500),
          postOnly: "slide",
        } as const;
        return [1 + 4 * step, step % 11 === phase ? "cancel" : order];
      });
    const swaps: Script = Array.from({ length: 40 }, (_, step) => [
      2 + 6 * step,
      {
        ...BUY,
        side: (step + 2) % 8 < 4 ? "buy" : "sell",
        qtyLots: 3000 + ((step * 977) % 3000),
        priorityFeeGwei: 0.5 + (step % 3),
      },
    ]);
    const { agents, report } = await play(
      { a: quoting(4), "desk-b": quoting(9), c: swaps },
      { uniswap: `v3, feeBps: ${feeBps}`, duration: "5m" },
    );
    expect(Math.min(report.withdrawals, report.swaps, agents["a"].lots, agents["desk-b"].lots)).toBeGreaterThan(20);
  },
);

/** A chain whose first instrument, `X`, has no pool of its own. Agents trade it unless they are named `eth`. */
function derived(instrument: string, uniswap: string, names: readonly string[]): ScenarioSections {
  const instruments = [
    `symbol: X, ${instrument}, quote: USDC`,
    "symbol: ETH, base: WETH, quote: USDC, referencePrice: 2500",
    "symbol: ETHSOL, base: WETH, quote: SOL, referencePrice: 20",
  ].map((fields) => `{ ${fields}, tick: 0.01, lot: 0.01 }`);
  const pools = ["X", "ETH", "ETHSOL"].map(
    (symbol) =>
      `${symbol}: { uniswap: ${uniswap}, liquidity: 1000, feeBps: ${uniswap === "v3" && symbol === "ETHSOL" ? 5 : 30} }`,
  );
  return {
    venues: [
      `{ name: DEX, instruments: [${instruments.join()}], localChain: { etherPrice: { USDC: 2500, SOL: 20 }, pools: { ${pools.join()} } } }`,
    ],
    agents: names.map(
      (name) =>
        `{ file: ${name}, name: ${name}, symbol: ${name === "eth" ? "ETH" : "X"}, ${name.startsWith(ON_DESK) ? "desk: alpha" : ""} }`,
    ),
  };
}

test.each([
  ["v2", "{ token: WETH }", 0.997 * 0.997],
  ["v3", "{ token: WETH, fee: 500 }", 0.9995 * 0.997],
])(
  "an order over two hops of %s pays both fees, and can be overtaken in one of its pools",
  async (uniswap, hop, kept) => {
    const small = { ...BUY, qtyLots: 10 };
    const scripts: Record<string, Script> = {
      "desk-a": [[1, small]],
      b: [
        [13, { ...small, side: "sell" }],
        [25, small],
      ],
      eth: [[26, { ...BUY, qtyLots: 10_000, priorityFeeGwei: 5 }]],
    };
    const { agents } = await play(
      scripts,
      derived(`base: SOL, via: [${hop}], referencePrice: 125`, uniswap, Object.keys(scripts)),
    );
    expect(agents["desk-a"].paid / 1000).toBeCloseTo(125 / kept, 2);
    expect(agents["b"].paid / 1000).toBeCloseTo(125 * kept, 2);
    expect(agents["b"].events).toEqual(["filled at 24", "swapReverted"]);
  },
);

test("a V2 pool's shares are bought within the desk's limits, and earn the fees of the swaps in between", async () => {
  const large = { ...BUY, qtyLots: 10_000 };
  const scripts: Record<string, Script> = {
    "desk-a": [
      [1, large],
      [37, { ...BUY, side: "sell" }],
    ],
    eth: [
      [13, large],
      [25, { ...large, side: "sell" }],
    ],
  };
  const sections = derived("base: LP, sharesOf: WETH, referencePrice: 100", "v2", Object.keys(scripts));
  const [busy, quiet] = [await play(scripts, sections), await play({ ...scripts, eth: [] }, sections)].map(
    ({ agents }) => agents["desk-a"],
  );
  expect(busy).toMatchObject({ events: ["filled at 12", "filled at 48"], lots: 2000 });
  expect(quiet.paid / quiet.lots / 100).toBeCloseTo(100, 1);
  // By V2's formula the swaps leave 1,503 USDC in the pool. The desk owns 1/5,001 of it, worth twice its part of the USDC.
  expect((busy.paid - quiet.paid) / 10_000).toBeCloseTo((2 * 1503) / 5001, 2);
});

function withOtherRoot(content: { answer: object }): object {
  return { ...content, answer: { ...content.answer, stateRoot: `0x${"0".repeat(64)}` } };
}
