import type { CheckedBacktest } from "../../backtest/checked-backtest.ts";
import { HARDER_MARKETS_HEAD, harderMarketLine } from "../../backtest/checks/harder-markets.ts";
import { type Check, type CheckOutcome, pendingFinding } from "../../backtest/checks/check.ts";
import { LAYERS, layersText } from "../../backtest/layers/compare-layers.ts";
import type { Results } from "../../runs/performance/results.ts";
import type { Finding } from "../../runs/performance/track-record.ts";
import { WITHOUT_MEMBER_HEAD, withoutMemberLine } from "../../runs/report/results/member-panels.ts";
import {
  findingLines,
  indentFor,
  LINES_MAX,
  screenOf,
  screenText,
  tallyLine,
} from "../../runs/report/results/results-text.ts";
import type { RunDirectory } from "../../runs/run-directory.ts";
import type { ProgressBar } from "../shell/progress.ts";
import type { Terminal } from "../shell/terminal.ts";
import { adviceLines, withoutAgainst } from "./advice-text.ts";
import type { DataNotices } from "./data-notices.ts";
import { luckLines, withoutLuck } from "./luck-text.ts";
import { previousRunLine } from "./previous-run-line.ts";

/** What the finding of a check usually takes. */
const LINES_PER_CHECK = 2;

/** Prints a backtest's figures, and then each check as it ends. */
export class BacktestPrinter {
  readonly #terminal: Terminal;
  readonly #bar: ProgressBar;
  readonly #notices: DataNotices;
  /** The sentences of the findings that it has printed, or has left to the report. */
  readonly #handled = new Set<string>();
  /** The sentences of those that it has printed. */
  readonly #shown = new Set<string>();
  #indent = 0;
  /** The head of the table whose row was printed last. */
  #head: string | undefined;
  #isAfterEmptyLine = false;
  #printedTables = 0;
  #printedLines = 0;
  /** The table of `--compare` leaves room for few findings, so only a check's warning is printed at once. */
  #isCrowded = false;
  /** Warnings have left too little room for the checks, so one that passes gets a single line. */
  #isTight = false;

  constructor(terminal: Terminal, bar: ProgressBar, notices: DataNotices) {
    this.#terminal = terminal;
    this.#bar = bar;
    this.#notices = notices;
  }

  /** With the worst findings that are known already. */
  figures({ layers, harderMarkets = [] }: CheckedBacktest, results: Results, pending: readonly Check[]): void {
    const awaited = pending.map((check) => pendingFinding(check).sentence);
    const known = this.#listed(results).filter(({ sentence }) => !awaited.some((each) => sentence.includes(each)));
    this.#isCrowded = layers !== undefined || pending.some(({ name }) => name === LAYERS);
    const findings = this.#isCrowded ? [] : known;
    const laterLines = LINES_PER_CHECK * pending.length;
    const { lines, shown, freeLines } = screenOf({ ...results, findings }, { hasTable: this.#isCrowded, laterLines });
    this.#isTight = freeLines < laterLines;
    this.#print(lines);
    for (const { sentence } of shown) this.#shown.add(sentence);
    this.#indent = indentFor(known);
    for (const { sentence } of findings) this.#handled.add(sentence);

    // A queue's worker sends the result with its checks.
    for (const row of harderMarkets) this.#printRow(HARDER_MARKETS_HEAD, harderMarketLine(row));
    if (layers !== undefined) this.#printLayers(layers);
  }

  /** A finding that repeats a row of a table waits for that table's end. */
  check({ member }: Check, { finding, harderMarket, without, layers }: CheckOutcome): void {
    if (harderMarket !== undefined) this.#printRow(HARDER_MARKETS_HEAD, harderMarketLine(harderMarket));
    else if (member !== undefined && without !== undefined)
      this.#printRow(WITHOUT_MEMBER_HEAD, withoutMemberLine(member, without));
    else if (layers !== undefined) this.#printLayers(layers);
    else if (finding !== undefined && (!this.#isCrowded || isAlarming(finding))) this.#printFinding(finding);
  }

  /** Also prints the checks that were interrupted, and the advisers' tables. */
  endOfChecks(checked: CheckedBacktest, results: Results): void {
    const findings = this.#listed(results);
    this.#endTable();
    if (this.#isCrowded) this.#printWorst(findings);
    else this.#printNewDoubts(findings);
    const hidden = findings.filter(({ severity, sentence }) => severity !== "passed" && !this.#shown.has(sentence));
    this.#print([tallyLine(withoutAgainst(withoutLuck(results)).findings, hidden)]);
    this.advice(checked);
  }

  /** The advisers' tables that are new, and the verdicts of `--against`. */
  advice({ record, against }: Pick<CheckedBacktest, "record" | "against">): void {
    const tables = record.tables?.slice(this.#printedTables) ?? [];
    this.#printedTables += tables.length;
    if (tables.length > 0)
      this.#printParagraph(adviceLines({ record: { ...record, tables }, ...(against && { against }) }));
  }

  /** @param unfinished the findings of `--against` and `--luck` that were interrupted */
  end({ record, luck }: CheckedBacktest, results: Results, unfinished: readonly Finding[], run: RunDirectory): void {
    this.advice({ record });
    this.#printParagraph(luckLines(luck, results));
    this.#printNewDoubts([...this.#listed(results), ...unfinished]);
    this.#terminal.out(`${previousRunLine(run.path)}Report: ${run.report}`);
  }

  /** Without those that have a place of their own. */
  #listed(results: Results): readonly Finding[] {
    return this.#notices.withoutRepeats(withoutAgainst(withoutLuck(results))).findings;
  }

  #newDoubts(findings: readonly Finding[]): Finding[] {
    return findings.filter(({ severity, sentence }) => severity !== "passed" && !this.#handled.has(sentence));
  }

  #printNewDoubts(findings: readonly Finding[]): void {
    for (const finding of this.#newDoubts(findings)) this.#printFinding(finding);
  }

  /** As many as fit on the screen, and at least one. The others are left to the report. */
  #printWorst(findings: readonly Finding[]): void {
    const doubts = this.#newDoubts(findings);
    for (const finding of doubts) {
      const lines = findingLines(finding, Math.max(this.#indent, indentFor([finding])));
      if (finding !== doubts[0] && this.#printedLines + lines.length >= LINES_MAX) break;
      this.#printFinding(finding);
    }
    for (const { sentence } of doubts) this.#handled.add(sentence);
  }

  #printFinding(finding: Finding): void {
    this.#endTable();
    this.#indent = Math.max(this.#indent, indentFor([finding]));
    const isBrief = this.#isTight && finding.severity === "passed";
    const sentence = isBrief ? `The ${finding.check} check found nothing.` : finding.sentence;
    this.#print(findingLines({ ...finding, sentence }, this.#indent));
    this.#handled.add(finding.sentence);
    this.#shown.add(finding.sentence);
  }

  #printLayers(layers: NonNullable<CheckedBacktest["layers"]>): void {
    const [head, ...rows] = layersText(layers).trimEnd().split("\n");
    for (const row of rows) this.#printRow(head, row);
  }

  #printRow(head: string, row: string): void {
    if (this.#head !== head) this.#print(this.#isAfterEmptyLine ? [head] : ["", head]);
    this.#head = head;
    this.#print([row]);
  }

  #endTable(): void {
    if (this.#head !== undefined) this.#print([""]);
    this.#head = undefined;
  }

  #print(lines: readonly string[]): void {
    this.#out(screenText(lines));
    this.#printedLines += lines.length;
  }

  /** @param text empty, or with an empty line before and after it */
  #printParagraph(text: string): void {
    if (text !== "") this.#out(this.#isAfterEmptyLine ? text.slice(1) : text);
  }

  /** @param text ends with a line break */
  #out(text: string): void {
    this.#bar.clear();
    this.#terminal.out(text.slice(0, -1));
    this.#isAfterEmptyLine = text === "\n" || text.endsWith("\n\n");
  }
}

function isAlarming({ severity }: Finding): boolean {
  return severity === "critical" || severity === "warning";
}
