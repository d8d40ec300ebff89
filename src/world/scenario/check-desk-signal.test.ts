import { expect, test } from "vitest";

import { UserError } from "../../core/errors.ts";
import { scenarioText } from "../../testing/scenario-text.ts";
import { parseScenario } from "./parse.ts";

function problemsOf(desk: string): string[] {
  const population = ["{ kind: momentum, name: follower, desk: alpha, strategy: trends }"];
  try {
    parseScenario(`${scenarioText({ population })}desks:\n  - { name: alpha, ${desk} }\n`, "x.yaml");
  } catch (error) {
    if (error instanceof UserError) return error.problems.map(({ path, message }) => `${path}: ${message}`);
    throw error;
  }
  return [];
}

test("features and strategies of a desk are a scenario", () => {
  const features = "features: [{ name: a, kind: ema, every: 500ms, length: 3 }, { name: b, kind: macd, fast: 5 }]";
  const strategies =
    "strategies: [{ name: trends, criteria: { loss: 0.5, fillRate: 10 }, switches: [{ at: 5m, to: shadow }] }]";
  expect(problemsOf(`${features}, ${strategies}`)).toEqual([]);
});

test("every problem of features and strategies is reported at once", () => {
  const features =
    "features: [{ name: a, kind: mid, length: 3 }, { name: a, kind: ema, every: 1us }, { name: c, kind: macd, fast: 26 }]";
  const strategies =
    "strategies: [{ name: trend }, { name: trends, switches: [{ at: 9h, to: shadow }] }, { name: trends }]";
  expect(problemsOf(`${features}, ${strategies}`).toSorted()).toEqual([
    "desks[0].features[0].length: the feature mid takes none",
    "desks[0].features[1].every: expected from 1ms to 24h",
    "desks[0].features[1].name: another feature is called a, too",
    "desks[0].features[2].fast: expected less than the length of 26, found 26",
    'desks[0].strategies[0].name: there is no strategy trend; did you mean "trends"?',
    "desks[0].strategies[1].switches[0].at: expected a time within the run's duration",
    "desks[0].strategies[2].name: trends is there twice",
  ]);
});
