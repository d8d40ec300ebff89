import { expect, test } from "vitest";
import { exchangeContactOf } from "../../live/desk/venue-contact.ts";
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

test("a new desk has one budget for all copies, and keeps it", async () => {
  const first = await start({});
  const all = [first, await start({}, first), simulatedScenario(DIP, { cash: 500 })];
  expect(all.map(budgetsOf)).toEqual([[500], [500], [500]]);
});

test("a desk of an earlier release keeps its rule and is told, until --one-budget", async () => {
  const kept = await start({}, await start({}, { scenario: undefined }));
  expect([budgetsOf(kept), kept.lines.join()]).toEqual([[], expect.stringContaining("add --one-budget")]);
  await expect(start({ leverage: 2 }, kept)).rejects.toThrow("add --one-budget");
  expect((await start({}, kept, { ...DIP, symbols: ["BTCUSDT"] })).lines.join()).not.toContain("--one-budget");
  const adopted = await start({}, await start({ oneBudget: true }, kept));
  expect([budgetsOf(adopted), adopted.lines.join()]).toEqual([[500], expect.not.stringContaining("--one-budget")]);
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
