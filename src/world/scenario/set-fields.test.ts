import { expect, test } from "vitest";

import { errorText } from "../../core/errors.ts";
import { FEW, scenarioText } from "../../testing/scenario-text.ts";
import { parseScenario } from "./parse.ts";
import { setFields } from "./set-fields.ts";

const TEXT = scenarioText({
  network: "{ kind: routed, topology: { kind: mesh, places: [a, b] }, links: [{ between: [a, b], delay: 5ms }] }",
  population: FEW,
  agents: [
    "{ name: one, file: a.ts, account: &rich { cash: 5 }, parameters: { count: 7, exits: { stop: 1 } } }",
    "{ name: one.b, file: a.ts, account: *rich }",
    "{ name: twin, file: a.ts, parameters: { size: 1 } }",
    "{ name: XSIM.ACME, file: a.ts }",
  ],
});
const changed = (set: readonly string[], text = TEXT) => parseScenario(setFields(text, "s.yaml", set).text, "s.yaml");

function refusal(...set: string[]) {
  try {
    changed(set);
  } catch (error) {
    return errorText(error);
  }
  return expect.unreachable();
}

test.each([
  ["network.links[0].delay=10ms", "network.links.0.delay", 10e6],
  ["network.links.0.delay=10ms", "network.links.0.delay", 10e6],
  ["network.links[a-b].delay=10ms", "network.links.0.delay", 10e6],
  ["network.link.jitter={ kind: uniform, high: 2ms }", "network.link.jitter.high", 2e6],
  ["network.routing.convergence=3s", "network.routing.convergence", 3e9],
  ["venues.XSIM.instruments.ACME.tick=0.05", "venues.0.instruments.0.tick", "0.05"],
  ["population.value.count=9", "population.1.count", 9],
  ["value.count=9", "population.1.count", 9],
  ["value.meanInterval=7s", "population.1.parameters.meanInterval", 7e9],
  ["value.account.cash=12", "population.1.account.cash", "12"],
  ["one.count=9", "agents.0.parameters.count", 9],
  ["agents.one.count=9", "agents.0.count", 9],
  ["one.exits.trail=2%", "agents.0.parameters.exits", { stop: 1, trail: "2%" }],
  ["one.exits=null", "agents.0.parameters.exits", null],
  ["one.b.note=a=b: c", "agents.1.parameters.note", "a=b: c"],
  ['one.b.note="7"', "agents.1.parameters.note", "7"],
  ["twin.size=2", "agents.2.parameters.size", 2],
  ["agents[4]={ name: late, file: b.ts }", "agents.4.name", "late"],
  ["network.links[0].delay=null", "network.links.0", { between: ["a", "b"], direction: "both" }],
])("%s", (setting, path, value) => {
  expect(changed([setting])).toHaveProperty(path, value);
});

test("the rest of the scenario stays as it is, also where an alias shares the changed mapping", () => {
  const edited = TEXT.replace("account: *rich", "account: { cash: 6 }");
  expect(changed(["one.b.account.cash=6"])).toEqual(parseScenario(edited, "s.yaml"));
});

test("a section that the file leaves out begins as its default", () => {
  const text = scenarioText().replace(/^network: .*\n/m, "");
  expect(changed(["network.delay=3ms"], text).network).toEqual({ kind: "constant", delay: 3e6 });
});

test("indices count as in the file, whatever was removed before", () => {
  const { population } = changed(["noise=null", "population[1]=null", "population[2].count=4"]);
  expect(population.map(({ name, count }) => `${count} ${name}`)).toEqual(["4 momentum", "1 maker"]);
});

test.each([
  ["netwrk.local=1ms", "did you mean network?"],
  ["network.lnks[2].delay=1ms", 'did you mean "links"?'],
  ["network.links[0].dely=1ms", 'did you mean "delay"?'],
  ["network.links[2].delay=1ms", "has no item 2; its last index is 0, and it has a-b"],
  ["population.nois.count=1", "did you mean noise?"],
  ["valeu.count=1", "did you mean value?"],
  ["value.cuont=1", "did you mean count?"],
  ["value.meanIntervall=1s", "did you mean meanInterval?"],
  ["XSIM.fees.takerBps=1", "did you mean venues.XSIM.fees.takerBps?"],
  ["XSIM.size=1", "did you mean XSIM.ACME.size?"],
  ["duration.unit=s", "duration is a single value"],
  ["network..local=1ms", "expected a path such as"],
  ["network.local", "found no value"],
  ["network.link.loss=null", "nothing to remove"],
  ["venues[0].instruments[0].tick=0.10000000000000001", "more digits"],
  [`one${".a".repeat(40)}=1`, "at most 32 steps"],
])("%s is refused", (setting, message) => {
  expect(refusal(setting)).toContain(message);
});

test("a change may refine an earlier one, but not undo it", () => {
  expect(changed(["one.exits={ a: 1 }", "one.exits.b=2"]).agents[0].parameters["exits"]).toEqual({ a: 1, b: 2 });
  expect(refusal("value.count=2", "population[1].count=3")).toContain("undo the earlier change of population[1].count");
});
