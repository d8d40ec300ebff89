import { expect, test } from "vitest";

import { deskScenario } from "../../src/testing/desk/desk-world.ts";
import { quote, scripted } from "../../src/testing/desk/scripted-agent.ts";
import { RunsFolder, manifestOf } from "../../src/testing/recorded-run.ts";
import { sending } from "./order-flood.ts";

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
