import { printable } from "../../../core/printable.ts";
import { numberText, percentText, plural, amountText, moneyText } from "../../performance/figure-text.ts";
import type { Results } from "../../performance/results.ts";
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
const LINES_MAX = 21;

/**
 * The results for a terminal, in at most 21 lines of 80 columns and the tables of trades, members or a maker. It ends with a line break.
 * @param table lines that take the place of the lesser figures
 */
export function resultsText(byLeg: Results, table?: string): string {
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
  const ofTrades = table === undefined && maker === undefined ? groupLines(results) : [];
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
    ...(maker === undefined ? rows.slice(0, table === undefined ? undefined : 4) : headlineRows(results)).flatMap(
      figureLines,
    ),
    "",
    ...groups,
    ...(table?.split("\n") ?? []),
  ];
  const doubts = findings.filter(({ severity }) => severity !== "passed");
  const unchecked = doubts.filter(({ severity }) => severity === "not checked").length;
  const severityWidth = (unchecked > 0 ? "  not checked  " : "  critical  ").length;
  const tableLines = groups.length + (maker === undefined ? 0 : (table?.split("\n").length ?? 0));
  let shown = 0;
  for (const { severity, sentence } of doubts) {
    const wrapped = wrap(sentence, COLUMNS - severityWidth);
    const room = LINES_MAX + tableLines - 1 - lines.length;
    if (wrapped.length > room && (shown > 0 || room < 1)) break;
    // A finding on many symbols can be longer than the screen.
    if (wrapped.length > room) wrapped.splice(room - 1, Infinity, `${wrapped[room - 1]} …`);
    lines.push(...wrapped.map((line, index) => (index === 0 ? `  ${severity}` : "").padEnd(severityWidth) + line));
    shown++;
  }
  const more = shown < doubts.length ? `; the report has ${plural(doubts.length - shown, "more finding")}` : "";
  lines.push(
    `  ${findings.length - doubts.length} of ${plural(findings.length, "check")} passed${unchecked > 0 ? `, ${unchecked} not checked` : ""}${more}.`,
  );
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
