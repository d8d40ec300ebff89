import { expect, test } from "vitest";

import { deadlineWarnings } from "./deadline-warnings.ts";
import { parseScenario } from "./scenario/parse.ts";

function scenarioWith(network: string, population: string, more = "") {
  const instrument = "{ symbol: A, base: A, quote: USD, tick: 0.01, lot: 1, referencePrice: 100 }";
  const text = `version: 1
name: far
duration: 1m
venues: [{ name: X, instruments: [${instrument}] }]
fundamentals: [{ symbol: A, mean: 100, kappaPerNs: 1e-12, sigmaTicksPerSqrtNs: 1e-4 }]
network: ${network}
population: [${population}]
${more}`;
  return parseScenario(text, "far.yaml");
}

const members = (parameters = ""): string =>
  `{ kind: coalitionMember, name: coalition, count: 2, parameters: { ${parameters} } }`;
const overHub = (delay: string): string =>
  `{ kind: routed, topology: { kind: star, places: [hub, a, b] }, link: { delay: ${delay} }, at: { coalition: [a, b] } }`;

test("a coalition whose agreements cannot arrive in time is told its round trip", () => {
  expect(deadlineWarnings(scenarioWith(overHub("60ms"), members()))).toEqual([
    "coalition: the expiry of 200ms is too short for the round trip of 240ms between coalition-1 and coalition-2, so agreements come too late, and a member may trade alone: raise it above 240ms",
  ]);
});

test.each([
  [overHub("50ms"), members(), []],
  [overHub("60ms"), members("expiry: 250ms"), []],
  ["{ kind: constant, delay: 101ms }", members(), ["round trip of 202ms"]],
  ["{ kind: uniform, low: 50ms, high: 250ms }", members(), ["round trip of 300ms"]],
  [
    "{ kind: matrix, places: [a, b], delays: [[0s, 10ms], [195ms, 0s]], at: { coalition-2: b } }",
    members(),
    ["round trip of 205ms"],
  ],
  ["{ kind: constant, delay: 600ms }", members("expiry: 2s"), ["offers expire on their way: raise it above 300ms"]],
  [
    "{ kind: constant, delay: 3s }",
    "{ kind: informationBroker, name: few, count: 500 }, { kind: signalBuyer, name: one, parameters: { brokers: few } }",
    ["interval of 5s is too short for the round trip of 6s"],
  ],
  [
    "{ kind: constant, delay: 600ms }",
    "{ kind: informant, name: few, parameters: { audience: one } }, { kind: peerFollower, name: one, parameters: { informants: few } }",
    ["estimates come after the follower has decided: raise it above 1.2s"],
  ],
])("%s with %s", (network, population, parts) => {
  const expected = parts.map((part): unknown => expect.stringContaining(part));
  expect(deadlineWarnings(scenarioWith(network, population))).toEqual(expected);
});

test("members of one desk need no network", () => {
  const population = "{ kind: coalitionMember, name: coalition, count: 2, desk: alpha }";
  expect(
    deadlineWarnings(scenarioWith("{ kind: constant, delay: 1s }", population, "desks: [{ name: alpha }]")),
  ).toEqual([]);
});
