import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

import { deskScenario } from "../../testing/desk/desk-world.ts";
import { quote, scripted } from "../../testing/desk/scripted-agent.ts";
import { RunsFolder } from "../../testing/recorded-run.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { describeSimulation } from "../kinds/descriptions.ts";

const trader = scripted({
  3: (agent, market) => void agent.submit(market, { side: "buy", qtyLots: 10, orderType: "market" }),
  7: (agent, market) => void agent.submit(market, { side: "sell", qtyLots: 10, orderType: "market" }),
});
const maker = scripted({ 1: quote(100_000), 5: quote(100_100) });
const factories = { ann: trader, bob: trader, maker };
const RIVALS = deskScenario({ inside: { ann: trader }, outside: { bob: trader, maker }, duration: "10s" });

async function run(scenario: Scenario) {
  using folder = new RunsFolder();
  const { summary, directory } = await folder.record(scenario, { factories });
  const page = readFileSync(directory.report, "utf8");
  const hasVerdict = page.includes("Equity and drawdown");
  expect("totalReturn" in (describeSimulation(directory.path).performance ?? {})).toBe(hasVerdict);
  return { summary, hasVerdict, page };
}

test("rivals get their own figures, and no verdict", async () => {
  const { summary, hasVerdict, page } = await run(RIVALS);
  expect(/<h2>(.*?)</.exec(page)?.[1]).toContain("rivals");
  expect(hasVerdict).toBe(false);
  expect(summary.rivals?.parties).toMatchObject([
    { isDesk: true, profit: summary.desks[0].profit, trading: { fills: 2, trades: 1, winRate: 1 } },
    { name: "bob", profit: summary.groups[0].profit, trading: { fills: 2, trades: 1, winRate: 1 } },
    { name: "maker", profit: summary.groups[1].profit, trading: { fills: 4, trades: 1, winRate: 0 } },
  ]);
});

test("the groups of one desk, or of one owner, are one strategy", async () => {
  const outside = RIVALS.agents.filter(({ desk }) => desk === undefined);
  const owned = outside.map((group) => ({ ...group, account: { ...group.account, owner: "firm" } }));
  const oneDesk = deskScenario({ inside: { ann: trader, bob: trader }, outside: {}, duration: "10s" });
  for (const scenario of [oneDesk, { ...RIVALS, desks: [], agents: owned }]) {
    const { summary, hasVerdict } = await run(scenario);
    expect([summary.rivals, hasVerdict]).toEqual([undefined, true]);
  }
});
