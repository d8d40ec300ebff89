import { expect, test } from "vitest";

import type { AgentFactory } from "../../../agents/port.ts";
import { sum } from "../../../core/statistics/descriptive.ts";
import { discardingJournal } from "../../../kernel/journal-port.ts";
import { deskScenario, deskWorld } from "../../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../../testing/desk/scripted-agent.ts";
import { RunsFolder } from "../../../testing/recorded-run.ts";
import { FEW, scenarioOf } from "../../../testing/scenario-text.ts";
import { World } from "../../../world/world.ts";
import { portfolioRows } from "../../report/results/portfolio-panels.ts";
import { summarize } from "../../summary/summary.ts";
import { netProfit } from "../performance.ts";
import { RunTracker } from "./run-tracker.ts";
import { makerResultOf } from "../maker/maker-result.ts";

const trader = scripted({
  3: (agent, market) => void agent.submit(market, { side: "buy", qtyLots: 10, orderType: "market" }),
  7: (agent, market) => void agent.submit(market, { side: "sell", qtyLots: 15, orderType: "market" }),
});
const maker = scripted({ 1: quote(100_000), 5: quote(100_100) });
const OPTIONS = { inside: { ann: trader }, outside: { bob: trader, maker }, duration: "10s" };

test("agents with and without a desk get the same trades, and the totals equal the summary's", async () => {
  using folder = new RunsFolder();
  const { results, summary } = await folder.record(deskScenario(OPTIONS), {
    factories: { ...OPTIONS.inside, ...OPTIONS.outside },
  });
  const { record } = results ?? expect.unreachable();
  const [ann, bob] = ["ann", "bob"].map((name) => record.trades.find(({ agent }) => agent.startsWith(name)));
  // Bought at 1,000.10 and sold at 1,000.90, with half a spread of 0.10 each way.
  for (const trade of [ann, bob]) expect((trade?.profit ?? 0) + (trade?.fees ?? 0)).toBeCloseTo(8, 8);
  expect(
    record.fills
      .slice(0, 4)
      .map(({ spread }) => spread?.toFixed(2) ?? "")
      .toSorted(),
  ).toEqual(["-1.00", "-1.00", "1.00", "1.00"]);
  const profit = sum([...summary.groups, ...summary.desks].map((each) => Number(each.profit)));
  expect(netProfit(record)).toBeCloseTo(profit, 5);
  expect(sum([...record.trades, ...record.openTrades].map((trade) => trade.profit))).toBeCloseTo(profit, 5);
  const { units, markets, profit: ofParts } = makerResultOf(record.maker ?? expect.unreachable());
  expect(ofParts).toBeCloseTo(profit, 8);
  expect([units.unexplained, units.unmeasured]).toEqual([0, 0]);
  // Each trader pays 0.10 on 25 lots, and the maker earns both.
  expect(markets).toMatchObject([
    { spread: -2.5, orders: 2 },
    { spread: 2.5, passiveFills: 4, orders: 6 },
  ]);
  expect(markets[1].quotedBothSides).toBeCloseTo(0.9, 2);
  expect(record.startingCash).toBe(10e6 + 2 * (100e6 + 100_000 * 1_000));
  expect(summary.performance?.fees).toBeCloseTo(sum(summary.money.map(({ fees }) => Number(fees))), 8);

  const untracked = deskWorld(OPTIONS);
  untracked.kernel.run(untracked.endNs);
  expect(summarize(untracked, "time").tape).toBe(summary.tape);
});

test("an AI trader's costs and stamp reach the record", () => {
  const world = deskWorld(OPTIONS);
  const tracker = RunTracker.attach(world);
  world.kernel.run(world.endNs);
  const summary = summarize(world, "time");
  const counts = {
    decisions: 1,
    refusedCalls: 0,
    tokens: 9,
    costMicroUsd: 250_000,
    expectations: 0,
    expectationsMet: 0,
  };
  const totals = {
    ...counts,
    agent: "ann",
    model: "m",
    isStandIn: true,
    abstentions: {},
    lastFailure: null,
    rung: "normal" as const,
  };
  expect(tracker?.finish({ ...summary, desks: [{ ...summary.desks[0], aiTraders: [totals] }] })).toMatchObject({
    costs: { model: 0.25 },
    stamps: ["scripted stand-in, not a language model"],
  });
});

test("a run of background agents alone is not tracked", () => {
  const world = new World(scenarioOf({ population: FEW }), { journal: discardingJournal, factories: new Map() });
  expect(RunTracker.attach(world)).toBeUndefined();
});

test("a short run is titled by all that it traded, and has no annual turnover", async () => {
  const everywhere =
    (side: "buy" | "sell"): AgentFactory =>
    (setup) =>
      scripted({
        3: (agent) => {
          for (const market of setup.markets) agent.submit(market, { side, qtyLots: 1, priceTicks: 100 });
        },
      })(setup);
  const listed = ["ACME", "BOLT"].map((name) => `{ symbol: ${name}, base: ACME, quote: USD, tick: 0.01, lot: 1 }`);
  const [inside, outside] = [{ cat: scripted({}) }, { ann: everywhere("buy"), bob: everywhere("sell") }];
  const venues = [`{ name: XSIM, instruments: [${listed.join(", ")}] }`];
  using folder = new RunsFolder();
  const { results } = await folder.record(deskScenario({ inside, outside, venues, duration: "5s" }), {
    factories: { ...inside, ...outside },
  });
  const { record, portfolio } = results ?? expect.unreachable();
  expect(record.market).toBe("ACME, BOLT");
  expect(portfolioRows(portfolio).map(([name]) => name)).toEqual(["Instruments"]);
});
