import { expect, test } from "vitest";
import { parseScenario } from "./parse.ts";

function parse(groups: string, dropsRemovedFields = true) {
  const text = `version: 1
name: old
venues: [{ name: X, exchange: binance, instruments: [{ symbol: ETHUSDT }] }]
desks: [{ name: old }]
${groups}`;
  return parseScenario(text, "old.yaml", undefined, { dropsRemovedFields });
}

const agent = (field: string): string => `agents: [{ name: a, file: a.ts, desk: old, ${field} }]`;
const trader = (parameters: string): string =>
  `population: [{ kind: aiTrader, name: a, desk: old, parameters: { ${parameters} } }]`;

test.each([
  [agent("legacyBars: VALUE"), "agents[0].legacyBars", false, true],
  [agent("legacySeries: VALUE"), "agents[0].legacySeries", false, true],
  [trader("answerReader: VALUE"), "population[0].parameters.answerReader", 2, 1],
  [trader("wake: { onlyIfAble: VALUE }"), "population[0].parameters.wake.onlyIfAble", true, false],
  [trader("wake: { atCloses: VALUE }"), "population[0].parameters.wake.atCloses", true, false],
])("an existing desk leaves out %s, and its group is off only if it has used that", (groups, place, today, old) => {
  const unused = parse(groups.replace("VALUE", String(today)));
  expect([unused.removedFields, unused.offGroups]).toEqual([[place], undefined]);
  const used = parse(groups.replace("VALUE", String(old)));
  expect([used.removedFields, used.offGroups?.["a"]]).toEqual([[place], expect.stringContaining(`${place} to ${old}`)]);
  expect(() => parse(groups.replace("VALUE", String(today)), false)).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ path: place })] }),
  );
});

test("groups that share their parameters through an alias are all off", () => {
  const { offGroups = {} } = parse(`population:
  - { kind: aiTrader, name: a, desk: old, parameters: &shared { answerReader: 1 } }
  - { kind: aiTrader, name: b, desk: old, parameters: *shared }`);
  expect(Object.keys(offGroups)).toEqual(["a", "b"]);
});

test("a parameter of the user's own agent stays, whatever its name", () => {
  const { agents, removedFields } = parse(agent("parameters: { delivers: false, answerReader: 1 }"));
  expect([agents[0].parameters, removedFields]).toEqual([{ delivers: false, answerReader: 1 }, undefined]);
});

test("a mistyped field is still refused", () => {
  expect(() => parse(agent("legacyBar: true"))).toThrow("old.yaml has 1 problem");
});
