import { expect, test } from "vitest";

import { UserError } from "../../core/errors.ts";
import { scenarioText, VENUE } from "../../testing/scenario-text.ts";
import { limitValue } from "../desk/limit-value.ts";
import { parseScenario } from "./parse.ts";

const AGENTS = ["{ kind: momentum, name: follower, count: 2, desk: alpha, strategy: trends }"];

function problemsOf(desk: string, population = AGENTS, venues = [VENUE]): string[] {
  try {
    parseScenario(`${scenarioText({ population, venues, fundamentals: [] })}desks:\n  - ${desk}\n`, "x.yaml");
  } catch (error) {
    if (error instanceof UserError) return error.problems.map(({ path, message }) => `${path}: ${message}`);
    throw error;
  }
  return [];
}

test("a desk with limits at every scope is a scenario", () => {
  const limits = [
    "{ limit: grossExposureMax, value: 1000.50 }",
    "{ scope: agent, of: follower-2, limit: orderLotsMax, value: 5 }",
    "{ scope: strategy, of: trends, limit: stopRequired, value: false }",
    "{ scope: venue, of: XSIM, limit: collarMax, value: 1.5% }",
    "{ scope: instrument, of: ACME, limit: referenceAgeMax, value: 500ms }",
  ].map((limit) => (limit.includes("scope") ? limit : limit.replace("{", "{ scope: portfolio,")));
  expect(problemsOf(`{ name: alpha, reports: USD, cash: { USD: 1000 }, limits: [${limits.join(", ")}] }`)).toEqual([]);
});

test("a desk of which something is wrong is a desk all the same", () => {
  const limits = "limits: [{ scope: portfolio, limit: orderLots, value: 5 }]";
  expect(problemsOf(`{ name: alpha, reports: USB, limts: [], ${limits} }`)).toEqual([
    'desks[0].reports: no instrument has USB; did you mean "USD"?',
    'desks[0].limts: unknown key; did you mean "limits"?',
    expect.stringContaining("desks[0].limits[0].limit: expected orderLotsMax, "),
  ]);
});

test("no limit is set twice, or so late that it never holds", () => {
  const limit = "scope: portfolio, limit: orderLotsMax";
  const limits = [`{ ${limit}, value: 5 }`, `{ ${limit}, value: 500 }`, `{ ${limit}, value: 5, at: 99h }`];
  expect(problemsOf(`{ name: alpha, limits: [${limits.join(", ")}] }`)).toEqual([
    "desks[0].limits[1].limit: orderLotsMax is set above already: leave one out",
    "desks[0].limits[2].at: expected a time within the run's duration",
  ]);
});

test("every problem of a desk is reported at once, with what was meant", () => {
  const desk =
    "{ name: alpha, watcher: {}, reports: USB, cash: { ACM: 1 }, rateLimits: [{ messages: 5, per: 1s, venue: XSAM }], feeds: [{ venue: XSMI, maxAge: 5s }], kill: [{ at: 9h, grade: halt, scope: venue, of: XSIN }], limits: [{ scope: agent, of: follower-3, limit: orderLotsMax, value: 1.5 }] }";
  const population = [
    ...AGENTS,
    "{ kind: momentum, name: lost, desk: alfa }",
    "{ kind: momentum, name: free, strategy: x }",
  ];
  expect(problemsOf(desk, population).toSorted()).toEqual([
    'desks[0].cash.ACM: no instrument has ACM; did you mean "ACME"?',
    'desks[0].feeds[0].venue: there is no venue XSMI; did you mean "XSIM"?',
    "desks[0].kill[0].at: expected a time within the run's duration",
    'desks[0].kill[0].of: there is no venue XSIN; did you mean "XSIM"?',
    'desks[0].limits[0].of: there is no agent follower-3; did you mean "follower-1"?',
    "desks[0].limits[0].value: expected a whole number of lots, found 1.5",
    'desks[0].rateLimits[0].venue: there is no venue XSAM; did you mean "XSIM"?',
    'desks[0].reports: no instrument has USB; did you mean "USD"?',
    "desks[0].watcher: expected the rule killSwitch at XSIM: by it the watcher halts the desk there",
    'population[1].desk: there is no desk alfa; did you mean "alpha"?',
    "population[2].strategy: expected a desk beside it: strategies are a desk's",
  ]);
});

test("the error for a desk without agents explains how to add some", () => {
  expect(problemsOf("{ name: alpha }", ["{ kind: momentum, name: free }"])).toEqual([
    "desks[0]: no group of agents is on the desk alpha: give one `desk: alpha`",
  ]);
});

test("a desk can value its agents' trades, over as many markets as it takes", () => {
  const listed = (...pairs: readonly string[]): string => {
    const instruments = pairs.map((pair) => {
      const [base, quote] = pair.split("/");
      return `{ symbol: ${base}, base: ${base}, quote: ${quote}, tick: 0.01, lot: 1, referencePrice: 10 }`;
    });
    return `{ name: XSIM, instruments: [${instruments.join(", ")}] }`;
  };
  const problems = (venue: string): string[] => problemsOf("{ name: alpha, reports: USD }", AGENTS, [venue]);
  expect(problems(listed("ACME/EUR", "BOLT/USD"))).toEqual([
    "population[0].desk: alpha counts in USD, and no instrument leads there from EUR: list one, or set what the desk `reports`",
  ]);
  expect(problems(listed("ACME/EUR", "EUR/CHF", "USD/CHF"))).toEqual([]);
});

test("a desk's name fits into an order's id", () => {
  expect(problemsOf("{ name: Alpha-1 }").join()).toContain("expected 2 to 6 small letters");
});

test.each([
  ["money", "2500.5", 250_050],
  ["money", 3_000_000, 300_000_000],
  ["money", "0.001", undefined],
  ["money", -1, undefined],
  ["millionths", "2.5%", 25_000],
  ["millionths", "0.00001%", undefined],
  ["millionths", 10_000, undefined],
  ["millionths", "%", undefined],
  ["lots", 7, 7],
  ["lots", true, undefined],
  ["ns", "5s", 5e9],
  ["ns", 5, undefined],
  ["time of day", "16:00", 57_600e9],
  ["time of day", "6h", undefined],
  ["yes or no", true, 1],
  ["yes or no", "yes", undefined],
  ["count", "many", undefined],
] as const)("%s: %s", (unit, value, expected) => {
  expect(limitValue(unit, value, 2)).toBe(expected);
});
