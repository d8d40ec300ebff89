import { EVERY_MARKET, marketKey } from "../../agents/own-data/column-names.ts";
import { printable } from "../../core/printable.ts";
import type { TextRow } from "../../desk/model/entries/own-texts-entry.ts";
import type { MarketRows, OwnTable, TableColumn } from "./table-types.ts";

const TEXT_CHARS_MAX = 4_000;

export interface TableTexts {
  /** In the order of the tables, with any repeats. */
  readonly rows: TextRow[];
  /** The rows whose text was cut. */
  readonly cut: TextRow[];
  /** Why the column cannot be read as text. */
  readonly fault: string | undefined;
}

interface WantedTexts {
  readonly name: string;
  /** The names that one market has had. */
  readonly symbols: readonly string[];
  /** Rows that are due by this time are left out. */
  readonly afterMs?: number;
}

/** A market's texts. They are events, so several tables may add to one column. */
export function textsIn(tables: readonly OwnTable[], { name, symbols, afterMs = -Infinity }: WantedTexts): TableTexts {
  const rows: TextRow[] = [];
  const cut: TextRow[] = [];
  let fault: string | undefined;
  for (const table of tables) {
    const { columns, timeMs, textKnownMs: knownMs } = table;
    const markets = textMarketsOf(table);
    const column = columns.get(name);
    if (column === undefined) continue;
    fault ??= column.textFault;
    const places = [EVERY_MARKET, ...symbols].flatMap(
      (symbol) => markets.get(marketKey(symbol))?.rows.filter((at) => knownMs[at] > afterMs) ?? [],
    );
    for (const at of places.sort((a, b) => a - b)) {
      const whole = textAt(column, at);
      if (whole === undefined) continue;
      const row: TextRow = { timeMs: timeMs[at], dueMs: knownMs[at], text: shortened(whole) };
      rows.push(row);
      if (row.text.length < whole.length) cut.push(row);
    }
  }
  return { rows, cut, fault };
}

export function textMarketsOf({ textSymbols, markets }: OwnTable): MarketRows {
  return textSymbols?.markets ?? markets;
}

/** Says which markets a table's texts count for, unless a column such as `symbol` makes that plain. */
export function textSymbolsNotes({ place, columns, markets, textSymbols }: OwnTable): string[] {
  if (textSymbols !== undefined && columns.has(textSymbols.column))
    return [
      printable(
        `${place}: The column ${textSymbols.column} says which market a text is about. Any columns of numbers ignore it: for those, name it symbol.`,
      ),
    ];
  if (markets.size !== 1 || !markets.has(EVERY_MARKET)) return [];
  const advice = "If a column has them, name it symbol.";
  return [printable(`${place}: No symbols were found, so each text counts for every market. ${advice}`)];
}

/** A headline may happen to be a number, and a figure may be damaged, so the majority of the cells decides. */
export function holdsText(tables: readonly OwnTable[], name: string): boolean {
  const columns = tables.flatMap((table) => table.columns.get(name) ?? []);
  const texts = columns.reduce((sum, column) => sum + (column.texts ?? 0), 0);
  if (texts === 0) return false;
  const numbers = columns.reduce((sum, { values }) => sum + values.filter((value) => !Number.isNaN(value)).length, 0);
  return texts >= numbers;
}

export function cutTextsNote(name: string, count: number): string {
  return `The column ${name} has texts that were cut at ${TEXT_CHARS_MAX.toLocaleString("en-US")} characters (${count}).`;
}

function textAt({ written, values }: TableColumn, row: number): string | undefined {
  return written?.get(row) ?? (Number.isNaN(values[row]) ? undefined : String(values[row]));
}

/** Providers of models refuse half of an emoji, so no text keeps one. */
function shortened(text: string): string {
  if (text.length <= TEXT_CHARS_MAX) return text.toWellFormed();
  return text
    .slice(0, TEXT_CHARS_MAX)
    .replace(/[\uD800-\uDBFF]$/, "")
    .toWellFormed();
}
