import { EVERY_MARKET, marketKey } from "../../agents/own-data/column-names.ts";
import { columnKey } from "../../store/import/delimited-text.ts";
import { type Cell, cellOf } from "./cells.ts";
import type { LineFields } from "./line-fields.ts";
import { holdsText } from "./table-texts.ts";
import type { MarketRows, OwnTable, TextSymbols } from "./table-types.ts";

/** What news files call their column of symbols, the most trusted first. */
const NEWS_SYMBOL_NAMES = ["symbols", "tickers", "stock", "related"];
/** The punctuation of `A,B`, and of a list as Python, JSON or DuckDB writes it. A space may be part of a symbol. */
const LIST_MARK = /[,;|[\]'"]/;

/** Gathers which markets the texts of a table are for. */
export class TextSymbolsBuilder {
  readonly #candidates: readonly { readonly at: number; readonly name: string; readonly cells: Cell[] }[];
  readonly #hasSymbolColumn: boolean;
  /** Equal cells share one text, since millions of rows have only hundreds of symbols. */
  readonly #distinct = new Map<Cell, Cell>();

  /** @param symbolAt the column that names the markets of numbers, or -1 */
  constructor(names: readonly string[], symbolAt: number) {
    const keys = names.map((name) => columnKey(name));
    this.#hasSymbolColumn = symbolAt >= 0;
    const places = this.#hasSymbolColumn ? [symbolAt] : NEWS_SYMBOL_NAMES.map((key) => keys.indexOf(key));
    this.#candidates = places.filter((at) => at >= 0).map((at) => ({ at, name: names[at], cells: [] }));
  }

  add(row: readonly Cell[], values: readonly unknown[] | undefined): void {
    for (const { at, cells } of this.#candidates) {
      const value = values?.[at];
      const cell = Array.isArray(value) ? `[${value.map((each) => cellOf(each)).join()}]` : (row[at] ?? "");
      cells.push(this.#shared(cell));
    }
  }

  /** @param symbol the field of the column that names the markets of numbers, if there is one */
  addFields(fields: LineFields, symbol: string): void {
    for (const { at, cells } of this.#candidates)
      cells.push(this.#shared(this.#hasSymbolColumn ? symbol : fields.name(at)));
  }

  #shared(cell: Cell): Cell {
    const known = this.#distinct.get(cell);
    if (known === undefined) this.#distinct.set(cell, cell);
    return known ?? cell;
  }

  /** @returns undefined where texts have the markets of numbers */
  finish(table: OwnTable): TextSymbols | undefined {
    const hasLists = [...this.#distinct.keys()].some((cell) => LIST_MARK.test(String(cell)));
    const found = this.#candidates.find(({ name }) => (this.#hasSymbolColumn ? hasLists : holdsText([table], name)));
    return found && { column: found.name, markets: marketsOf(found.cells) };
  }
}

function marketsOf(cells: readonly Cell[]): MarketRows {
  const markets = new Map<string, { symbol: string; rows: number[] }>();
  for (const [row, cell] of cells.entries()) {
    for (const symbol of symbolsOf(cell)) {
      const key = marketKey(symbol);
      const market = markets.get(key) ?? { symbol, rows: [] };
      if (market.rows.at(-1) !== row) market.rows.push(row);
      markets.set(key, market);
    }
  }
  return markets;
}

function symbolsOf(cell: Cell): string[] {
  const parts = String(cell).split(LIST_MARK);
  const symbols = parts.map((part) => part.trim()).filter((part) => part !== "");
  return symbols.length === 0 ? [EVERY_MARKET] : symbols;
}
