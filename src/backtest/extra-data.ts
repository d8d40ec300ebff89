import { EVERY_MARKET, marketKey, strangersText } from "../agents/own-data/column-names.ts";
import { printable } from "../core/printable.ts";
import type { Finding } from "../runs/performance/track-record.ts";
import { hashInput, inspectInput } from "../store/import/input-file.ts";
import type { BarFacts } from "../data/bar-types.ts";
import type { ExtraFile } from "../data/own/extra-files.ts";
import type { OwnTableOptions } from "../data/own/own-table.ts";
import type { OwnTable } from "../data/own/table-types.ts";
import { namesText } from "../core/names-text.ts";
import { READING } from "../data/data-findings.ts";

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
  options: OwnTableOptions,
): Promise<ExtraData> {
  const tables: OwnTable[] = [];
  const sha256s: string[] = [];
  const findings: Finding[] = [];
  for (const { path, delayMs, data } of sources) {
    const { readOwnData } = await import("../data/own/read-own-data.ts");
    const read = await readOwnData(data === undefined ? path : { place: path, data }, { ...options, delayMs });
    if (data === undefined) sha256s.push(await hashInput(inspectInput(path), {}));
    tables.push(...read.tables);
    findings.push(...read.tables.flatMap((table) => tableFindings(table, series)));
    findings.push(...read.skipped.map((reason) => ownFinding("note", `Passed over ${reason}.`)));
  }
  return { tables, sha256s, findings };
}

export function ownFinding(severity: Finding["severity"], sentence: string): Finding {
  return { check: OWN_DATA, severity, sentence: printable(sentence) };
}

/** What a command prints about data besides warnings: what was guessed, from when own rows count, and what is not used. */
export function ownNotes(findings: readonly Finding[] = []): string[] {
  return findings
    .filter((finding) => isPrintedNote(finding))
    .map(({ check, sentence }) => (check === OWN_DATA ? sentence : `note: ${sentence}`));
}

export function isPrintedNote({ check, severity }: Finding): boolean {
  return [OWN_DATA, READING, "dividends"].includes(check) && severity === "note";
}

/** What no check can tell about columns that were computed beforehand. */
export function makingText(names: readonly string[]): string {
  return `Look-ahead could not be checked in the making of ${namesText(names)}: no value was shown before it counted, but make sure that none was computed from later data.`;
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

function tableFindings({ place, rule, markets }: OwnTable, series: readonly BarFacts[]): Finding[] {
  const ruleNote = ownFinding("note", `${place}: ${rule}`);
  const written = Array.from(markets.values(), ({ symbol }) => symbol);
  const strangers = strangersText(
    place,
    written,
    series.flatMap(({ symbol, formerly = [] }) => [symbol, ...formerly]),
  );
  if (strangers === undefined) return [ruleNote];
  // A table of a wider universe is usual. Beside a market without rows, a stranger may be its misspelt name.
  const isCovered =
    markets.has(EVERY_MARKET) ||
    series.every(({ symbol, role }) => role !== undefined || markets.has(marketKey(symbol)));
  return [ruleNote, ownFinding(isCovered ? "note" : "warning", strangers)];
}
