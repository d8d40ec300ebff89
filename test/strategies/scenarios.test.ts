import { expect, test } from "vitest";
import { defineAgent } from "../../src/agents/define-agent.ts";
import { unixMsOf } from "../../src/core/iso-time.ts";
import { discardingJournal } from "../../src/kernel/journal-port.ts";
import { withBarDesks } from "../../src/loading/inputs/bar-desks.ts";
import { scenarioText } from "../../src/testing/scenario-text.ts";
import { parseScenario } from "../../src/world/scenario/parse.ts";
import { World } from "../../src/world/world.ts";
import { Workplace } from "../e2e/command-line.ts";

const place = new Workplace();

test("an agent gets a desk by its handlers, whatever its file says", async () => {
  place.write("rule.mjs", "export default () => ({ onBar() {} });");
  place.write("imports.mjs", 'export { default } from "./rule.mjs";');
  place.write("talks.mjs", "/* no onBar */ export default () => ({ onQuote() {} });");
  const agents = ["{ file: talks.mjs, name: a }", "{ file: imports.mjs, name: b }"];
  const scenario = await withBarDesks(parseScenario(scenarioText({ agents }), "s.yaml"), place.file("s.yaml"));
  expect(scenario.agents.map(({ desk }) => desk)).toEqual([undefined, "desk"]);
});

test("an agent that reads a later value of the fundamental is noted, and one that reads the present is not", () => {
  const agent = defineAgent(({ fundamental, number }) => ({
    onStart: (self) => void self.setTimer(1_000),
    onTimer: ({ nowNs }) => void fundamental?.valueAt(nowNs + number - 1),
  }));
  const scenario = parseScenario(scenarioText({ agents: ["{ file: agent, name: a, count: 2 }"] }), "s.yaml");
  const world = new World(scenario, { journal: discardingJournal, factories: new Map([["agent", agent]]) });
  world.kernel.run(1e6);
  expect([...world.failures.lookedAhead]).toEqual(["a-2"]);
});

test.each(["1970-01-01T00:00Z", "2000-02-29T23:59:59.999Z", "2100-03-01T09:30:05Z"])("%s in milliseconds", (iso) => {
  expect(unixMsOf(iso)).toBe(Date.parse(iso));
});
