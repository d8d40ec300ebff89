import { expect, test } from "vitest";

import { CHANGED_RULES, CURRENT_EDITION, KEPT_RULES, RULE_NAMES } from "./changed-rules.ts";
import { OPTIONAL_RULES, type Rules, rulesOf, TODAYS_RULES, without } from "./rules.ts";
import {
  backtestFieldsOf,
  checkEdition,
  correctionsSince,
  rulesOfBacktest,
  rulesOfSimulation,
  simulationFieldsOf,
  stampOfTape,
  TODAYS_STAMP,
} from "./stored-rules.ts";

const off = (rules: Rules) => OPTIONAL_RULES.filter((name) => !rules[name]).join(" ");
const newerThan = (edition: number) => OPTIONAL_RULES.filter((name) => CHANGED_RULES[name].edition > edition).join(" ");
const SINCE_0_2 = `one-budget widened-candles ${newerThan(3)}`;
const ALL = `strategy-layer instrument-kinds series files-as-meant session-bars fair-start ${SINCE_0_2}`;
const OF_COINS = `instrument-kinds files-as-meant session-bars fair-start ${SINCE_0_2}`;

test("the table is in the order of the editions, and a rule needs only a kept one above it", () => {
  const editions = RULE_NAMES.map((name) => CHANGED_RULES[name].edition);
  expect(editions).toEqual(editions.toSorted((a, b) => a - b));
  expect(editions.at(-1)).toBe(CURRENT_EDITION);
  for (const [at, name] of KEPT_RULES.entries())
    expect([undefined, ...KEPT_RULES.slice(0, at)]).toContain(CHANGED_RULES[name].needs);
});

test.each([
  [{}, ""],
  [{ rules: "0.3.0" }, newerThan(3)],
  [{ rules: "0.2.0" }, SINCE_0_2],
  [{ rules: 2 }, SINCE_0_2],
  [{ rules: "2c63eb4" }, `series files-as-meant session-bars fair-start ${SINCE_0_2}`],
  [{ rules: 1 }, `files-as-meant session-bars fair-start ${SINCE_0_2}`],
  [{ rules: "1" }, `files-as-meant session-bars fair-start ${SINCE_0_2}`],
  [{ rules: "ccf46b9" }, ALL],
  [{ legacyBars: true }, ALL],
  [{ rules: 2, legacyInstruments: true }, OF_COINS],
  [{ rules: "no-instrument-kinds" }, OF_COINS],
  [{ legacySeries: true }, "series"],
  [{ rules: "no-fair-start, no-series" }, "series fair-start"],
  [{ rules: "no-series,1" }, `series files-as-meant session-bars fair-start ${SINCE_0_2}`],
])("%j turns off: %s", (choice, names) => {
  expect(off(rulesOf(choice))).toBe(names);
});

test("a part is off exactly when its rule is", () => {
  expect(rulesOf({ rules: "no-fair-start" })).toEqual({ ...TODAYS_RULES, "fair-start": false, "sweep-clock": false });
});

test.each([
  ["5", "expected one of ccf46b9, 2c63eb4, 0.2.0, 0.3.0, 0.4.0, no-strategy-layer"],
  ["0", "found 0"],
  ["", "found nothing"],
  ["0.1.0", "three releases have that number"],
  ["f61a103", "that release had no backtests"],
  ["fair-start", "did you mean no-fair-start?"],
  ["no-fairstart", "did you mean no-fair-start?"],
  ["no-constructor", "found no-constructor"],
  ["ccf46b9,2c63eb4", "expected one release"],
  ["no-position-exits", "cannot be turned off"],
  ["no-sweep-clock", "use no-fair-start"],
  ["no-fitting-answers", "not a rule of backtests: use the trader's parameter answerReader: 1"],
])("--rules %j is refused", (rules, message) => {
  expect(() => rulesOf({ rules })).toThrow(message);
});

test.each([
  ["ccf46b9", {}, ALL],
  [
    "2c63eb4",
    { legacyBars: false, legacyInstruments: false },
    `series files-as-meant session-bars fair-start ${SINCE_0_2}`,
  ],
  ["0.2.0", { legacyBars: false, legacyInstruments: false, legacySeries: false, rules: 2 }, SINCE_0_2],
])("a backtest of %s follows the rules of that release", (release, stored, names) => {
  expect([off(rulesOfBacktest(stored)), off(rulesOf({ rules: release }))]).toEqual([names, names]);
});

test("a backtest of edition 4 that was made before quotes moved keeps that", () => {
  const stored = { legacyBars: false, legacyInstruments: false, legacySeries: false, rules: 4 };
  expect(off(rulesOfBacktest(stored))).toBe("moved-quotes");
});

test("a backtest's fields give back every choice of rules", () => {
  const choices = [TODAYS_RULES];
  for (const name of OPTIONAL_RULES)
    choices.push(...choices.filter((rules) => rules[name]).map((rules) => without(rules, [name])));
  for (const rules of choices) expect(off(rulesOfBacktest(backtestFieldsOf(rules)))).toBe(off(rules));
});

test.each([
  [{ rules: 2 }, { legacyBars: false, legacyInstruments: false, legacySeries: false, rules: 2 }],
  [{ rules: 1 }, { legacyBars: false, legacyInstruments: false, legacySeries: false, rules: 1 }],
  [{ legacyInstruments: true }, { legacyBars: false, legacyInstruments: true, legacySeries: false, rules: 1 }],
  [{ legacyBars: true }, { legacyBars: true, legacyInstruments: true, legacySeries: true, rules: 1 }],
])("%j is stored as 0.2.0 stored it", (choice, fields) => {
  expect(JSON.stringify(backtestFieldsOf(rulesOf(choice)))).toBe(JSON.stringify(fields));
});

test("a fork keeps its origin's kept rules, and takes today's corrections", () => {
  const fork = simulationFieldsOf({ forkedFrom: {} });
  expect([rulesOfSimulation(fork)["lone-quotes"], correctionsSince(fork)]).toEqual([false, []]);
  expect(rulesOfSimulation(simulationFieldsOf({}))["lone-quotes"]).toBe(true);
});

test.each([
  ["ccf46b9", { scenario: { desks: [{}] } }, "ways-out"],
  ["2c63eb4", { scenario: { desks: [{ credit: {} }] } }, "position-exits"],
])("a tape of %s lacks the later corrections", (_, header, first) => {
  expect(correctionsSince(stampOfTape(header))[0]).toBe(first);
});

test("a tape of 0.2.0 lacks no correction of its edition", () => {
  const since = correctionsSince(stampOfTape({ deskRules: 2, scenario: { desks: [] } }));
  expect(since.filter((name) => CHANGED_RULES[name].edition <= 2)).toEqual([]);
});

test("a newer edition is known by its number, or by a rule that the table lacks", () => {
  expect(() => checkEdition("run", TODAYS_STAMP)).not.toThrow();
  expect(() => checkEdition("run", { edition: 99, versions: { tradeswarm: "9.0.0" } })).toThrow(
    "run was made under edition 99 of the rules, by tradeswarm 9.0.0",
  );
  expect(() => checkEdition("run", { corrections: ["stops", "time-travel"] })).toThrow("rules, with time-travel, by");
});
