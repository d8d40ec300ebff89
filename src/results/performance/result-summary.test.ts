import { expect, test } from "vitest";
import { dailyRecord, fillsFor } from "../../testing/track-records.ts";
import { resultsPage } from "../report/results/results-page.ts";
import { resultsText } from "../report/results/results-text.ts";
import { weighFindings } from "./findings/weigh.ts";
import { summaryOf } from "./result-summary.ts";
import { resultsOf } from "./results.ts";
import type { Finding } from "../../model/finding.ts";
import { findingText, printedFindings } from "./findings/finding-text.ts";

/** From "severity/check", with that as its sentence unless one is given. */
function finding(name: string, sentence = name): Finding {
  const [severity, check] = name.split("/");
  return { severity: severity as Finding["severity"], check, sentence };
}

test("doubts about the profit outweigh those about mechanics, and rounding is a note", () => {
  const heaviestFirst = [
    "critical/liquidation",
    "warning/funding",
    "warning/series",
    "warning/luck",
    "warning/best trades",
    "warning/timing",
    "warning/delay",
    "note/best trades",
    "warning/orders",
    "not checked/reruns",
    "warning/live limits",
  ];
  const given = ["warning/lots", "note/history", "passed/data", ...heaviestFirst.toReversed()];
  const { doubts, notes, passed } = weighFindings(given.map((name) => finding(name)));
  expect(doubts.map(({ sentence }) => sentence)).toEqual(heaviestFirst);
  expect(notes).toEqual([finding("note/lots", "warning/lots"), finding("note/history")]);
  expect(passed).toEqual([finding("passed/data")]);
});

test.each([
  [["warning/timing", "critical/look-ahead"], "Do not rely on it", "2 doubts"],
  [["not checked/reruns", "warning/timing", "note/history"], "Not proven", "2 doubts"],
  [["not checked/reruns", "passed/data"], "Not fully checked", "1 doubt"],
  [["warning/timing", "note/benchmark"], "Not proven", "1 doubt"],
  [["note/borrowing"], "No warnings", "no doubts"],
  [["warning/lots", "note/history"], "No warnings", "no doubts"],
])("the verdict on %j is %s, and counts only problems", (names, text, remark) => {
  expect(weighFindings(names.map((name) => finding(name))).verdict).toMatchObject({ text, remark });
});

test("the caveat on a hedged pair's Sharpe ratio is its heaviest warning", () => {
  const findings = ["warning/length", "warning/best trades", "warning/significance"].map((name) => finding(name));
  const heaviest = (hasHedgedPairs: boolean) => weighFindings(findings, { hasHedgedPairs }).doubts[0].check;
  expect([heaviest(true), heaviest(false)]).toEqual(["significance", "length"]);
});

test("the findings of members are merged where their cause is the same", () => {
  const findings = [
    { ...finding("warning/lots", "225 orders were rounded (first at 00:00): use more --cash."), members: ["ann"] },
    {
      ...finding("warning/lots", "1 order was rounded (at 09:00): use more --cash."),
      members: ["bob", "c", "d", "e", "f", "g", "h"],
    },
    { ...finding("warning/orders", "Orders were refused: trade less."), members: ["ann"] },
    { ...finding("warning/orders", "Orders were refused: check the limits."), members: ["bob"] },
    // These name symbols, which members may be named after.
    finding("note/data", "ann: 1 gap."),
    finding("note/data", "bob: 2 gap."),
  ];
  const { doubts, notes } = weighFindings(findings);
  expect(doubts).toEqual(findings.slice(2, 4));
  expect(notes.map(findingText)).toEqual([
    `ann: ${findings[0].sentence} Likewise bob, c, d, e, f and 2 more.`,
    "ann: 1 gap.",
    "bob: 2 gap.",
  ]);
});

test("a stored finding has its member beside its sentence, and terminal, page and JSON name that member", () => {
  const ofAnn = { ...finding("critical/liquidation", "It was liquidated."), members: ["ann"] };
  const results = resultsOf({ ...dailyRecord([100, 105], fillsFor([5]), [10, 12]), findings: [ofAnn] });
  const { doubts } = summaryOf(results);
  expect(doubts[0]).toEqual(ofAnn);
  for (const text of [resultsText(results), resultsPage(results)]) expect(text).toContain("ann: It was liquidated.");
  expect(printedFindings(doubts)[0]).toEqual({ ...ofAnn, sentence: "ann: It was liquidated." });
});

test("terminal and page open with the origin, the verdict and the same three doubts, and fold the rest", () => {
  const findings = ["warning/lots", "warning/orders", "warning/luck", "warning/rules"].map((name) => finding(name));
  const record = { ...dailyRecord([100, 105], fillsFor([5]), [10, 12]), findings, madeUp: "Made-up prices." };
  const results = resultsOf(record);
  const text = resultsText(results);
  expect(text).toMatch(
    /^Made-up prices\.\n.*Verdict: Not proven.*Net return +\+5\.0% +\+20\.0%.*▁.*█.*\/rules.*\/luck.*covers/s,
  );
  expect(text).not.toMatch(/\/orders|\/lots/);
  expect(text.replaceAll(/\s+/g, " ")).toContain(
    "3 more doubts (sample size, fees, orders) and 2 notes (benchmark, lots)",
  );
  const [open, folded] = resultsPage(results).split('<article class="results">')[1].split("<details>");
  expect(open).toMatch(/^<p class="stamp">Made-up prices\..*Not proven.*\/rules.*\/luck.*covers/s);
  expect(open).not.toMatch(/\/orders|\/lots/);
  expect(folded).toMatch(/\/orders.*\/lots.*\+5\.0%.*buy and hold <b>\+20\.0%/s);
});

test("the curve is short, and keeps its ends and extremes", () => {
  const equity = Array.from({ length: 2_000 }, (_, day) => ({ 777: 50, 778: 150, 1_999: 101 })[day] ?? 100);
  const prices = equity.map((_, day) => day + 1);
  const { curve } = summaryOf(resultsOf(dailyRecord(equity, [], prices)));
  expect(curve.equity.length).toBeLessThan(303);
  expect(curve.equity.filter((each) => each !== 100)).toEqual([50, 150, 101]);
  expect([curve.held[0], curve.held.at(-1)]).toEqual([100, 200_000]);
});
