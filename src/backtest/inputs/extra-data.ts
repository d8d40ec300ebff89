import { basename } from "node:path";
import { EVERY_MARKET, marketKey } from "../../agents/own-data/column-names.ts";
import { beginPhase } from "../../core/phase.ts";
import { printable } from "../../core/printable.ts";
import type { Finding } from "../../model/finding.ts";
import { hashInput, inspectInput } from "../../store/import/input-file.ts";
import type { BarFacts } from "../../data/bar-types.ts";
import type { ExtraFile } from "../../data/own/extra-files.ts";
import type { OwnFileOptions } from "../../data/own/read-own-data.ts";
import { isNumeric } from "../../data/own/market-columns.ts";
import { holdsText, textMarketsOf, textSymbolsNotes } from "../../data/own/table-texts.ts";
import type { OwnTable } from "../../data/own/table-types.ts";
import { namesText } from "../../core/names-text.ts";
import { READING } from "../../data/checks/data-findings.ts";
import { findingText } from "../../results/performance/findings/finding-text.ts";

/** The check of all findings on the user's own data. */
export const OWN_DATA = "own data";

/** A file, or a program's rows or columns. `path` then only names them. */
export interface ExtraSource extends ExtraFile {
  readonly data?: unknown;
}

export interface ExtraData {
  readonly tables: readonly OwnTable[];
  /** Of each file. */
  readonly sha256s: readonly string[];
  /** The rule of each table, and what of it is not used. */
  readonly findings: readonly Finding[];
}

/** Reads the files of `--extra-data` for these markets. @throws {UserError} */
export async function loadExtraData(
  sources: readonly ExtraSource[],
  series: readonly BarFacts[],
  options: OwnFileOptions,
): Promise<ExtraData> {
  const tables: OwnTable[] = [];
  const sha256s: string[] = [];
  const findings: Finding[] = [];
  const marketZones = zonesOf(series);
  for (const { path, delayMs, data } of sources) {
    using _ = beginPhase(`reading ${basename(path)}`);
    const { readOwnData } = await import("../../data/own/read-own-data.ts");
    const read = await readOwnData(data === undefined ? path : { place: path, data }, {
      ...options,
      marketZones,
      delayMs,
    });
    if (data === undefined) sha256s.push(await hashInput(inspectInput(path), {}));
    tables.push(...read.tables);
    findings.push(...read.tables.flatMap((table) => tableFindings(table, series)));
    findings.push(...read.skipped.map((reason) => ownFinding("note", `Passed over ${reason}.`)));
  }
  return { tables, sha256s, findings };
}

/** The zones of the traded markets, as their candles were read. */
export function zonesOf(series: readonly BarFacts[]): string[] {
  return [...new Set(series.filter(({ role }) => role === undefined).map(({ timeZone = "UTC" }) => timeZone))];
}

export function ownFinding(severity: Finding["severity"], sentence: string): Finding {
  return { check: OWN_DATA, severity, sentence: printable(sentence) };
}

/** What a command prints about data besides warnings: what was guessed, from when own rows count, and what is not used. */
export function ownNotes(findings: readonly Finding[] = []): string[] {
  return findings
    .filter((finding) => isPrintedNote(finding))
    .map((finding) => (finding.check === OWN_DATA ? "" : "note: ") + findingText(finding));
}

export function isPrintedNote({ check, severity }: Finding): boolean {
  return [OWN_DATA, READING, "dividends"].includes(check) && severity === "note";
}

/** What no check can tell about columns that were computed beforehand. */
export function makingText(names: readonly string[]): string {
  return `The look-ahead check cannot see how you computed ${namesText(names)}: the strategy saw no value before its time, but make sure that none was computed from later data.`;
}

/** What no check can tell about texts. */
export function stampingText(names: readonly string[]): string {
  return `Look-ahead could not be checked in the times of ${namesText(names)}: no text was shown before it counted, but make sure that none was written or edited later. --extra-delay shows how much depends on those times.`;
}

/** For a run that has read these columns, and has no look-ahead check of its own. */
export function uncheckedColumns(names: readonly string[] = [], ofText: readonly string[] = []): Finding[] {
  const gaps: string[] = [];
  if (names.length > 0) gaps.push(makingText(names));
  if (ofText.length > 0) gaps.push(stampingText(ofText));
  return gaps.length === 0 ? [] : [{ check: "look-ahead", severity: "not checked", sentence: gaps.join(" ") }];
}

function tableFindings(table: OwnTable, series: readonly BarFacts[]): Finding[] {
  const { place, rule, columns, textSymbols } = table;
  const hasText = [...columns.keys()].some((name) => name !== textSymbols?.column && holdsText([table], name));
  const notes = [`${place}: ${rule}`];
  if (hasText && series.length > 1) notes.push(...textSymbolsNotes(table));
  const findings = notes.map((note) => ownFinding("note", note));
  if (!hasText || textSymbols === undefined) return [...findings, ...unusedRows(table, series, "rows")];

  const ofTexts: OwnTable = { ...table, markets: textMarketsOf(table) };
  const hasNumbers = [...columns.values()].some((column) => isNumeric(column));
  if (!hasNumbers) return [...findings, ...unusedRows(ofTexts, series, "rows")];
  return [...findings, ...unusedRows(ofTexts, series, "texts"), ...unusedRows(table, series, "numbers")];
}

/** On the rows that count for none of the markets, if there are any. */
function unusedRows(
  { place, markets, timeMs }: OwnTable,
  series: readonly BarFacts[],
  what: "rows" | "texts" | "numbers",
): Finding[] {
  const traded = series.flatMap(({ symbol, formerly = [] }) => [symbol, ...formerly]);
  const used = new Uint8Array(timeMs.length);
  for (const symbol of [EVERY_MARKET, ...traded]) {
    const rows = markets.get(marketKey(symbol))?.rows ?? [];
    for (let at = 0; at < rows.length; at++) used[rows[at]] = 1;
  }
  if (!used.includes(0)) return [];
  const count = used.length - used.reduce((sum, flag) => sum + flag, 0);
  const strangers = [...markets.values()].filter(({ rows }) => rows.some((row) => used[row] === 0));
  const names = namesText(strangers.map(({ symbol }) => symbol));
  const sentence = `${place}: the ${what} of ${names} are not used (${count} of ${used.length}), since the markets are ${namesText(traded)}.`;
  // A table of a wider universe is usual. Beside a market without rows, a stranger may be its misspelt name.
  const isCovered =
    markets.has(EVERY_MARKET) ||
    series.every(({ symbol, role }) => role !== undefined || markets.has(marketKey(symbol)));
  return [ownFinding(isCovered ? "note" : "warning", sentence)];
}
