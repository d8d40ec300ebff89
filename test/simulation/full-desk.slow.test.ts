import { expect, test } from "vitest";

import type { AgentFactory } from "../../src/agents/port.ts";
import { NS_PER_SECOND } from "../../src/core/units.ts";
import { KNOWN_ORDERS_MAX } from "../../src/desk/portfolio/known-orders.ts";
import { deskScenario, deskWorld } from "../../src/testing/desk/desk-world.ts";
import { quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import { RunsFolder, manifestOf } from "../../src/testing/recorded-run.ts";
import { compareBooks } from "../../src/world/audit/compare-books.ts";

/** Sends orders far from the market, and trades with one of each thousand. */
function sending(perSecond: number, seconds: number, timeInForce: "IOC" | "GTC" = "IOC"): AgentFactory {
  let sent = 0;
  return ({ market }) => ({
    onStart: (agent) => void agent.setTimer(2 * NS_PER_SECOND),
    onTimer: (agent) => {
      const priceTicks = ++sent % 1_000 === 0 ? 100_010 : 1;
      agent.submit(market, { side: "buy", qtyLots: 1, priceTicks, timeInForce });
      if (sent < perSecond * seconds) agent.setTimer(NS_PER_SECOND / perSecond);
    },
  });
}

test.each([
  { perSecond: 2_000, denied: [] },
  { perSecond: 40_000, denied: ["tooManyWorking"] },
])("a desk outlasts more orders than it can remember, at $perSecond a second", ({ perSecond, denied }) => {
  const seconds = (1.1 * KNOWN_ORDERS_MAX) / perSecond;
  const outside = { maker: scripted({ 1: quote(100_000, 10_000) }) };
  const world = deskWorld({ inside: { ann: sending(perSecond, seconds) }, outside, duration: "1h" });
  world.kernel.run((seconds + 200) * NS_PER_SECOND);
  const [desk] = world.desks;
  expect([...desk.record.denials[1].keys()]).toEqual(denied);
  expect(desk.path.portfolio.orders[0].hasRoom).toBe(true);
  expect(compareBooks(desk, world)).toEqual([]);
});

test.each([
  ["recent orders", "IOC"],
  ["working orders", "GTC"],
] as const)("an agent whose %s fill the desk is set aside before another's are denied", async (holds, timeInForce) => {
  using folder = new RunsFolder();
  const inside = { ann: sending(40_000, 60, timeInForce), ben: sending(10, 60) };
  const outside = { maker: scripted({ 1: quote(100_000, 10_000) }) };
  const scenario = deskScenario({ inside, outside, duration: "70s" });
  const manifest = { ...manifestOf(scenario), guardsAgents: true };
  const { summary } = await folder.record(scenario, { factories: { ...inside, ...outside }, manifest });
  expect(summary.setAside?.map(({ agent }) => agent)).toEqual(["ann-1"]);
  expect(summary.setAside?.[0].reason).toContain(holds);
  expect(JSON.stringify(summary)).not.toContain("tooManyWorking");
});
