import { printable } from "../../../core/printable.ts";
import { numberText, percentText, plural, amountText, moneyText } from "../../performance/figure-text.ts";
import type { Results } from "../../performance/results.ts";
import type { Finding } from "../../performance/track-record.ts";
import { ReportClock } from "./clock.ts";
import { headlineRows } from "./headline.ts";
import { memberLines } from "./member-panels.ts";
import { portfolioRows } from "./portfolio-panels.ts";
import { groupLines } from "./group-tables.ts";
import { withPairsJoined } from "../../performance/hedged-trades.ts";
import { carryRows } from "./carry-rows.ts";
import { makerLines } from "./maker-rows.ts";

const COLUMNS = 80;
const REMARK_COLUMN = 32;
/** Leaves room on a screen of 24 lines for the report's path and the prompt. */
export const LINES_MAX = 21;

/** What fits on a screen before the count of checks. */
export interface Screen {
  readonly lines: readonly string[];
  /** The findings that are on it. */
  readonly shown: readonly Finding[];
  /** The lines that still fit. */
  readonly freeLines: number;
}

interface ScreenOptions {
  /** Whether a table will follow, which takes the place of the lesser figures. */
  readonly hasTable?: boolean;
  /** The lines that will follow. They take the room of notes, and never that of a warning. */
  readonly laterLines?: number;
}

/** The results for a terminal, in at most 21 lines of 80 columns and the tables of trades, members or a maker. It ends with a line break. */
export function resultsText(results: Results): string {
  const { lines, shown } = screenOf(results);
  const hidden = results.findings.filter((finding) => finding.severity !== "passed" && !shown.includes(finding));
  return screenText([...lines, tallyLine(results.findings, hidden)]);
}

/** The figures, and the worst findings. */
export function screenOf(byLeg: Results, { hasTable = false, laterLines = 0 }: ScreenOptions = {}): Screen {
  const results = { ...byLeg, record: withPairsJoined(byLeg.record) };
  const { record, carry, maker, performance, checklist, findings } = results;
  const { sortino, volatility } = performance;
  const passed = checklist.filter((item) => item.passed);
  const rows = [
    ...headlineRows(results).toSpliced(4, 0, [
      "Sortino ratio",
      numberText(sortino),
      volatility === null ? "" : `volatility ${percentText(volatility)} a year`,
    ]),
    ...portfolioRows(results.portfolio).filter(([name]) => carry === undefined || name !== "Instruments"),
    ...(record.interest === undefined
      ? []
      : [
          [
            "Interest",
            moneyText(record.interest),
            `${amountText(100 * (record.cashRate ?? 0))}% a year on cash, included in the net return`,
          ],
        ]),
    ["Targets met", `${passed.length} of ${checklist.length}`, "common ones, such as a Sharpe ratio above 1.5"],
  ];
  const ofTrades = !hasTable && maker === undefined ? groupLines(results) : [];
  const groups = [
    ...(maker === undefined ? [] : makerLines(maker, figureLines)),
    ...(carry === undefined || maker !== undefined ? [] : [...carryRows(carry).flatMap(figureLines), ""]),
    ...(results.members === undefined ? ofTrades : memberLines(results.members, record.startingCash)),
  ];
  const lines = [
    `${record.name} on ${record.market ?? record.instrument} (${record.mode})`,
    ...wrap(new ReportClock(record).period, COLUMNS),
    ...wrap((record.stamps ?? []).join("; "), COLUMNS),
    "",
    ...(maker === undefined ? rows.slice(0, hasTable ? 4 : undefined) : headlineRows(results)).flatMap(figureLines),
    "",
    ...groups,
  ];
  const doubts = findings.filter(({ severity }) => severity !== "passed");
  const indent = indentFor(doubts);
  const shown: Finding[] = [];
  const linesMax = LINES_MAX + groups.length - 1;
  for (const finding of doubts) {
    const wrapped = findingLines(finding, indent);
    const reserved = finding.severity === "note" && !leadsWarning(finding, doubts) ? laterLines : 0;
    const room = linesMax - reserved - lines.length;
    if (wrapped.length > room && (shown.length > 0 || room < 1 || reserved > 0)) break;
    // A finding on many symbols can be longer than the screen.
    if (wrapped.length > room) wrapped.splice(room - 1, Infinity, `${wrapped[room - 1]} …`);
    lines.push(...wrapped);
    shown.push(finding);
  }
  return { lines, shown, freeLines: linesMax - lines.length };
}

/** A strategy's own notes come before all warnings. */
function leadsWarning(note: Finding, doubts: readonly Finding[]): boolean {
  return doubts.slice(doubts.indexOf(note)).some(({ severity }) => severity !== "note");
}

/** The column in which the sentences of these findings begin. */
export function indentFor(findings: readonly Finding[]): number {
  return (findings.some(({ severity }) => severity === "not checked") ? "  not checked  " : "  critical  ").length;
}

export function findingLines({ severity, sentence }: Finding, indent: number): string[] {
  return wrap(sentence, COLUMNS - indent).map((line, at) => (at === 0 ? `  ${severity}` : "").padEnd(indent) + line);
}

/** @param hidden those that have not passed, and are not on the screen */
export function tallyLine(findings: readonly Finding[], hidden: readonly Finding[]): string {
  const doubts = findings.filter(({ severity }) => severity !== "passed");
  const unchecked = doubts.filter(({ severity }) => severity === "not checked").length;
  const warnings = hidden.filter(({ severity }) => severity === "critical" || severity === "warning").length;
  const rest = warnings > 0 ? plural(warnings, "more warning") : plural(hidden.length, "more finding");
  const more = hidden.length > 0 ? `; the report has ${rest}` : "";
  return `  ${findings.length - doubts.length} of ${plural(findings.length, "check")} passed${unchecked > 0 ? `, ${unchecked} not checked` : ""}${more}.`;
}

/** Each line is made to fit, and ends with a line break. */
export function screenText(lines: readonly string[]): string {
  return lines.map((line) => `${clip(printable(line).trimEnd())}\n`).join("");
}

/** A remark in two parts takes two lines where one is too short. */
function figureLines([name, value, remark]: readonly string[]): string[] {
  const [first, ...rest] = REMARK_COLUMN + remark.length > COLUMNS ? remark.split("; ") : [remark];
  return [
    `  ${name.padEnd(14)}${value.padStart(13)}   ${first}`,
    ...rest.map((part) => " ".repeat(REMARK_COLUMN) + part),
  ];
}

export function wrap(text: string, width: number): string[] {
  return printable(text).match(new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S{${width}}`, "g")) ?? [];
}

function clip(line: string): string {
  return line.length > COLUMNS ? `${line.slice(0, COLUMNS - 1)}…` : line;
}
