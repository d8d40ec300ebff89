import { printable } from "../../../core/printable.ts";
import { amountText, moneyText, plural } from "../../../core/figure-text.ts";
import { withPairsJoined } from "../../performance/hedged-trades.ts";
import type { Figure } from "../../performance/headline-figures.ts";
import { type ResultSummary, type SummaryCurve, summaryOf } from "../../performance/result-summary.ts";
import type { Results } from "../../performance/results.ts";
import type { Finding } from "../../../model/finding.ts";
import { heightMark } from "../sparkline.ts";
import { carryRows } from "./carry-rows.ts";
import { groupLines } from "./group-tables.ts";
import { makerLines } from "./maker-rows.ts";
import { memberLines } from "./member-panels.ts";
import type { FigureRow } from "./part-rows.ts";
import { portfolioRows } from "./portfolio-panels.ts";
import { findingText } from "../../performance/findings/finding-text.ts";

const COLUMNS = 80;
const NAME_COLUMNS = 14;
const VALUE_COLUMNS = 13;
/** With a column for the rerun under limits, the values must be narrower to leave the remarks their room. */
const NARROW_COLUMNS = { value: 10, limited: 11, held: 12 };
const LIMITED_LEGEND = '"With limits" is a rerun under the default loss limits of paper and live.';
const CURVE_COLUMNS = 60;
/** A doubt on many symbols can be longer than the screen. */
const DOUBT_LINES_MAX = 8;

/** The summary, and the tables of trades, members or a maker, in 80 columns. It ends with a line break. */
export function resultsText(results: Results, summary: ResultSummary = summaryOf(results)): string {
  const tables = tableLines(results);
  return screenText([...summaryLines(summary, results.record.mode), ...(tables.length > 0 ? ["", ...tables] : [])]);
}

/** @param kind such as "backtest" */
function summaryLines(summary: ResultSummary, kind: string): string[] {
  const { madeUp = "", title, period, stamps, verdict, figures, curve, doubts } = summary;
  const hasHeld = figures.some(({ held }) => held !== undefined);
  const hasLimited = figures.some(({ limited }) => limited !== undefined);
  const remark = hasHeld ? `of ${summary.benchmark}, ${hasLimited ? "no" : "without"} costs` : "";
  const head = { name: "", value: "Strategy", limited: "With limits", held: "Buy and hold", remark };
  const rows = hasHeld || hasLimited ? [head, ...figures] : figures;
  const indent = indentFor(doubts);
  const ofDoubts = [...doubts.flatMap((doubt) => shortened(findingLines(doubt, indent))), ...foldedLines(summary)];
  return [
    ...wrap(madeUp, COLUMNS),
    `${title} (${kind})`,
    ...wrap(period, COLUMNS),
    ...wrap(stamps.join("; "), COLUMNS),
    "",
    `Verdict: ${verdict.text} (${verdict.remark})`,
    "",
    ...rows.flatMap((figure) => figureLines(figure, { hasHeld, hasLimited })),
    ...curveLines(curve),
    ...(hasLimited ? [`  ${LIMITED_LEGEND}`] : []),
    ...(ofDoubts.length > 0 ? ["", ...ofDoubts] : []),
  ];
}

/** The summary with every finding. It ends with a line break. */
export function unfoldedText(summary: ResultSummary, kind: string): string {
  const findings = [...summary.doubts, ...summary.otherDoubts, ...summary.notes, ...summary.passed];
  const opening = summaryLines({ ...summary, doubts: [], otherDoubts: [], notes: [] }, kind);
  return screenText([...opening, "", ...findings.flatMap((finding) => findingLines(finding, indentFor(findings)))]);
}

/** Names the subjects of all that is left to the report. */
function foldedLines({ otherDoubts, notes }: ResultSummary): string[] {
  const counted = (findings: readonly Finding[], noun: string): string[] => {
    const checks = [...new Set(findings.map(({ check }) => check))];
    return findings.length === 0 ? [] : [`${plural(findings.length, noun)} (${checks.join(", ")})`];
  };
  const parts = [...counted(otherDoubts, "more doubt"), ...counted(notes, "note")];
  return parts.length === 0
    ? []
    : wrap(`The report has ${parts.join(" and ")}.`, COLUMNS - 2).map((line) => `  ${line}`);
}

/** Both curves on one scale, a line each. */
function curveLines({ timeMs, equity, held }: SummaryCurve): string[] {
  const spanMs = timeMs[timeMs.length - 1] - timeMs[0];
  let point = 0;
  const points = Array.from({ length: CURVE_COLUMNS }, (_, column) => {
    while (timeMs[point + 1] <= timeMs[0] + (spanMs * column) / (CURVE_COLUMNS - 1)) point++;
    return point;
  });
  const curves = Object.entries({ Equity: equity, "Buy and hold": held })
    .map(([name, values]) => ({ name, values: points.map((at) => values[at]) }))
    .filter(({ values }) => values.some((value) => value !== null));
  const known = curves.flatMap(({ values }) => values.filter((value) => value !== null));
  // On a plain scale, a market that has multiplied would flatten the other curve.
  const warp = known.every((value) => value > 0) ? Math.log : Number;
  const scale = { low: warp(Math.min(...known)), high: warp(Math.max(...known)) };
  const markOf = (value: number | null): string => (value === null ? " " : heightMark(warp(value), scale));
  return curves.map(({ name, values }) => `  ${name.padEnd(NAME_COLUMNS)}${values.map(markOf).join("")}`);
}

/** What follows the summary. The tables are an empty line apart. */
function tableLines(byLeg: Results): string[] {
  const results = { ...byLeg, record: withPairsJoined(byLeg.record) };
  const { record, carry, maker, members, portfolio } = results;
  const rowLines = ([name, value, remark]: FigureRow): string[] => figureLines({ name, value, remark });
  const rows: FigureRow[] = portfolioRows(portfolio).filter(([name]) => carry === undefined || name !== "Instruments");
  if (record.interest !== undefined) {
    const remark = `${amountText(100 * (record.cashRate ?? 0))}% a year on cash, included in the net return`;
    rows.push(["Interest", moneyText(record.interest), remark]);
  }
  const lines = members === undefined ? [] : memberLines(members, record.startingCash);
  if (maker !== undefined) return [...lines, ...makerLines(maker, rowLines)].slice(0, -1);
  for (const table of [carry === undefined ? [] : carryRows(carry), rows])
    if (table.length > 0) lines.push(...table.flatMap(rowLines), "");
  if (members === undefined) lines.push(...groupLines(results));
  return lines.slice(0, -1);
}

/** The column in which the sentences of these findings begin. */
function indentFor(findings: readonly Finding[]): number {
  return (findings.some(({ severity }) => severity === "not checked") ? "  not checked  " : "  critical  ").length;
}

function findingLines(finding: Finding, indent: number): string[] {
  const { severity } = finding;
  return wrap(findingText(finding), COLUMNS - indent).map(
    (line, at) => (at === 0 ? `  ${severity}` : "").padEnd(indent) + line,
  );
}

function shortened(lines: readonly string[]): readonly string[] {
  if (lines.length <= DOUBT_LINES_MAX) return lines;
  return lines.toSpliced(DOUBT_LINES_MAX - 1, Infinity, `${lines[DOUBT_LINES_MAX - 1]} …`);
}

/** Each line is made to fit, and ends with a line break. */
export function screenText(lines: readonly string[]): string {
  return lines.map((line) => `${clip(printable(line).trimEnd())}\n`).join("");
}

/** A remark that is too long goes on in further lines, from one of its semicolons if it has any. */
function figureLines(
  { name, value, limited = "", held = "", remark }: Figure,
  { hasHeld = false, hasLimited = false } = {},
): string[] {
  const cells = hasLimited
    ? [
        value.padStart(NARROW_COLUMNS.value),
        limited.padStart(NARROW_COLUMNS.limited),
        held.padStart(NARROW_COLUMNS.held),
      ]
    : [value.padStart(VALUE_COLUMNS), held.padStart(VALUE_COLUMNS)];
  const start = `  ${name.padEnd(NAME_COLUMNS)}${(hasHeld ? cells : cells.slice(0, -1)).join(" ")}   `;
  const room = COLUMNS - start.length;
  const [first = "", ...rest] =
    remark.length > room ? remark.split("; ").flatMap((part) => wrap(part, room)) : [remark];
  return [start + first, ...rest.map((part) => " ".repeat(start.length) + part)];
}

export function wrap(text: string, width: number): string[] {
  return printable(text).match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S{${width}}`, "g")) ?? [];
}

function clip(line: string): string {
  return line.length > COLUMNS ? `${line.slice(0, COLUMNS - 1)}…` : line;
}
