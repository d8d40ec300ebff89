import { expect, test } from "vitest";
import { exchangeContactOf } from "../../live/desk/venue-contact.ts";
import { type StrategyTerms, strategyTermsOf } from "../../live/desk/kept-terms.ts";
import type { StrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";
import {
  type ExistingDesk,
  scenarioAtExchange,
  simulatedScenario,
  type StrategyScenario,
} from "./strategy-scenario.ts";

const DIP: StrategyFile = {
  path: "dip.ts",
  name: "dip",
  symbols: ["BTCUSDT", "ETHUSDT"],
  watched: [],
  layers: undefined,
  parameters: {},
  isPortfolio: false,
  intervalMs: 60_000,
  lacksInterval: false,
  warnings: [],
};

function start(flags: StrategyFlags, existing?: ExistingDesk, strategy = DIP): Promise<StrategyScenario> {
  return scenarioAtExchange(strategy, { cash: 500, ...flags, exchange: flags.exchange ?? "local-usdm" }, existing);
}

function budgetsOf({ scenario }: StrategyScenario): unknown[] {
  return scenario.desks[0].strategies.map(({ budget }) => budget);
}

/** The desk as a start has left it. */
function after({ scenario }: StrategyScenario): ExistingDesk {
  return { scenario, terms: strategyTermsOf(scenario.desks[0]) };
}

function lossLimitsOf({ scenario }: StrategyScenario): StrategyTerms["lossLimits"] | undefined {
  return strategyTermsOf(scenario.desks[0])?.lossLimits;
}

/** A desk of release 0.1.0, with its default limits. */
const EARLY: ExistingDesk = {
  scenario: undefined,
  terms: { budget: 500, sharesBudget: false, lossLimits: { dailyLossMax: 50, drawdownMax: 125 } },
};

test("a new desk has one budget for all copies, and keeps it", async () => {
  const first = await start({});
  const all = [first, await start({}, after(first)), simulatedScenario(DIP, { cash: 500 })];
  expect(all.map(budgetsOf)).toEqual([[500], [500], [500]]);
});

test("copies that count only their own profit go on so, until another --cash", async () => {
  const kept = await start({}, after(await start({}, EARLY)));
  expect([budgetsOf(kept), kept.lines.join()]).toEqual([[], expect.stringContaining("With another --cash")]);
  await expect(start({ leverage: 2 }, after(kept))).rejects.toThrow("give it another --cash");
  expect((await start({}, EARLY, { ...DIP, symbols: ["BTCUSDT"] })).lines.join()).not.toContain("another --cash");
  const shared = await start({}, after(await start({ cash: 600 }, after(kept))));
  expect([budgetsOf(shared), shared.lines.join()]).toEqual([[500], expect.not.stringContaining("another --cash")]);
});

test.each<[string, string[], StrategyFlags, object]>([
  ["the default shares", [], {}, { dailyLossShareMax: "10%", drawdownShareMax: "25%" }],
  ["a stricter share", ["dailyLossMax=2%"], {}, { dailyLossShareMax: "2%", drawdownShareMax: "25%" }],
  ["a stricter amount", ["drawdownMax=20"], { cash: 5_000 }, { dailyLossShareMax: "10%", drawdownMax: 20 }],
  ["the default for a looser share", ["dailyLossMax=50%"], {}, { dailyLossShareMax: "10%", drawdownShareMax: "25%" }],
  ["the default amount for none", ["dailyLossMax=none"], {}, { dailyLossMax: 50, drawdownShareMax: "25%" }],
  [
    "what --limit says now",
    ["dailyLossMax=2%"],
    { limit: ["dailyLossMax=400"] },
    { dailyLossMax: 400, drawdownShareMax: "25%" },
  ],
])("a restart has %s", async (_, limit, flags, expected) => {
  expect(lossLimitsOf(await start(flags, after(await start({ limit }))))).toEqual(expected);
});

test("default limits in money stay amounts, and follow the budget", async () => {
  expect(lossLimitsOf(await start({}, EARLY))).toEqual({ dailyLossMax: 50, drawdownMax: 125 });
  expect(lossLimitsOf(await start({ cash: 1_000 }, EARLY))).toEqual({ dailyLossMax: 100, drawdownMax: 250 });
});

test("a desk whose limits are not known gets the defaults in both units, and keeps them", async () => {
  const both = { dailyLossMax: 50, dailyLossShareMax: "10%", drawdownMax: 125, drawdownShareMax: "25%" };
  const first = await start({}, { scenario: undefined, terms: "unknown" });
  expect([lossLimitsOf(first), lossLimitsOf(await start({}, after(first)))]).toEqual([both, both]);
});

test("--leverage gets a loan beside the budget, except at a spot exchange", async () => {
  for (const { scenario } of [await start({ leverage: 3 }), simulatedScenario(DIP, { cash: 500, leverage: 3 })]) {
    expect(scenario.desks[0]).toMatchObject({ budget: 500, credit: { USDT: "10000" } });
    expect(scenario.agents.map(({ leverage }) => leverage)).toEqual([3, 3]);
  }
  await expect(start({ leverage: 3, exchange: "local" })).rejects.toThrow("local is a spot market and lends nothing");
});

test("--orders reaches the venue and its stored contact, and is refused where orders have one way", async () => {
  const { scenario } = await start({ orders: "rest" });
  expect(exchangeContactOf(scenario, "dip").exchanges).toMatchObject([{ orders: "rest" }]);
  await expect(start({ orders: "rest", exchange: "okx" })).rejects.toThrow("--orders applies only to binance");
});
