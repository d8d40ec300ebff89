import { expect, test } from "vitest";

import { dailyRecord, fillsFor } from "../../testing/track-records.ts";
import { modelCaveats } from "./findings/models.ts";
import { headlineFigures } from "./headline-figures.ts";
import { profitFactor } from "./statistics/profit-factor.ts";
import { resultsOf } from "./results.ts";
import type { TrackRecord } from "./track-record.ts";

const FILLS = fillsFor(Array.from({ length: 50 }, (_, trade) => (trade % 5 === 0 ? -50 : 100))).map((fill) => ({
  ...fill,
  fee: 1,
}));
const growing = (perDay: number): TrackRecord =>
  dailyRecord(
    Array.from({ length: 801 }, (_, day) => 10_000 + perDay * day + 40 * (day % 2)),
    FILLS,
  );
const SOUND = growing(5);

test("a sound strategy passes every check and the checklist", () => {
  const { findings, checklist } = resultsOf(SOUND);
  expect(new Set(findings.map(({ severity }) => severity))).toEqual(new Set(["passed"]));
  expect(checklist.filter(({ passed }) => passed)).toHaveLength(5);
});

test("no share is given of a profit that rounds to nothing", () => {
  const fills = fillsFor([0.1, 0.2, 0.1, 0.1, 0.1, -0.599]);
  const even = dailyRecord([10_000, 9_997.001], fills);
  const results = resultsOf({ ...even, costs: { ...even.costs, fees: 3 } });
  expect(JSON.stringify([headlineFigures(results), results.findings])).not.toMatch(
    /% of the (gross )?profit|although it made/,
  );
  expect(profitFactor([5, 0.3 - (0.1 + 0.2)])).toBeNull();
});

test("a poor strategy fails the whole checklist", () => {
  const { checklist } = resultsOf({ ...dailyRecord([100, 70, 80], fillsFor([-30, 10])), limitsBroken: 1 });
  expect(checklist.filter(({ passed }) => !passed)).toHaveLength(5);
});

test.each<[string, string, TrackRecord]>([
  ["critical", "No order was filled", dailyRecord([100, 100])],
  [
    "critical",
    "the strategy's code has failed",
    { ...dailyRecord([100, 100]), findings: [{ check: "failure", severity: "warning", sentence: "It threw." }] },
  ],
  ["critical", "lost all its equity", dailyRecord([100, 0], FILLS)],
  ["critical", "made 90.00 before costs", dailyRecord([100, 90], FILLS)],
  ["warning", "50 closed trades for 3 parameters", { ...SOUND, parameters: { a: 1, b: 2, c: 3 } }],
  ["warning", "After 3 variants", { ...SOUND, trials: { sharpes: [2.4, -3, 0] } }],
  ["warning", "60.0% of splits", { ...SOUND, trials: { sharpes: [1, 1, 1, 1, 1], overfitting: 0.6, compared: 5 } }],
  ["warning", "best five trades made 125.0%", dailyRecord([100, 104], fillsFor([1, 1, 1, 1, 1, -1]))],
  ["warning", "Without the ten best days", growing(0.1)],
  ["warning", "Doubled fees", growing(0.1)],
  ["note", "-9.1% without fees and -10.9% with doubled fees", dailyRecord([100, 90], FILLS.slice(0, 1))],
  ["warning", "reaching 95% would take", growing(1)],
  ["warning", "suspiciously high", growing(20)],
])("a finding of severity %s says: %s", (severity, text, record) => {
  expect(resultsOf(record).findings.find(({ sentence }) => sentence.includes(text))?.severity).toBe(severity);
});

test("a finding from a rerun replaces the estimate", () => {
  const measured = { check: "fees", severity: "warning", sentence: "Measured." } as const;
  expect(resultsOf({ ...SOUND, findings: [measured] }).findings.filter(({ check }) => check === "fees")).toEqual([
    measured,
  ]);
});

test("only a model that may know the period is stamped as contaminated", () => {
  const [old, fresh] = [true, false].map((isContaminated) =>
    modelCaveats([
      {
        model: "m",
        isStandIn: false,
        history: { isContaminated, isAnonymised: false, dataFrom: null, knowledgeEnds: null },
      },
    ]),
  );
  expect([old.stamps, old.findings[0].severity, fresh.stamps]).toEqual([
    ["contaminated: m may remember this period"],
    "critical",
    [],
  ]);
});
