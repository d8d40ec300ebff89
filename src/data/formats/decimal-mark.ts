import { UserError } from "../../core/errors.ts";
import type { Dialect } from "../../store/import/delimited-text.ts";
import { excerpt } from "../../store/import/quarantine.ts";
import { dataFields } from "../../store/import/table-layout.ts";
import type { BarOptions } from "../bar-types.ts";
import { searchRows } from "./data-rows.ts";
import { DECIMAL_MARKS, decimalMarkShown, TWO_WAY_NUMBER } from "./field-text.ts";
import { isForeignWord } from "../columns/header-words.ts";
import type { TextTable } from "./text-table.ts";

type Mark = "." | ",";

/** By so many prices one mark must lead, so that a damaged field decides nothing. */
const LEAD_ENOUGH = 4;

interface SettledMark extends Pick<Dialect, "decimalMark"> {
  readonly note?: string;
}

/**
 * Finds out whether a table's 110.200 is 110.2 or 110,200: from its other prices, else from the option, else from its other columns.
 * @throws {UserError} where nothing tells what 110,200 means
 */
export async function settleDecimalMark(table: TextTable, options: BarOptions): Promise<SettledMark> {
  const { source, layout, head } = table;
  const stated = options.decimalMark && DECIMAL_MARKS[options.decimalMark];
  const signs = new MarkSigns(table);
  head.some((text, index) => signs.add(text, index + 1));
  const isInDoubt = signs.doubt !== undefined && (signs.doubt.mayGroup || signs.ofOthers() === ",");
  if (isInDoubt && signs.ofPrices() === undefined)
    await searchRows(table, (row) => row.number > head.length && signs.add(row.text, row.number), {
      signal: options.signal,
    });
  const certain = signs.ofPrices() ?? stated;
  if (certain !== undefined || signs.doubt === undefined)
    return { decimalMark: certain ?? layout.decimalMark ?? signs.ofOthers() };

  const { text, line, mark } = signs.doubt;
  // Bare numbers between commas come from a program, and programs do not group thousands.
  const isBare = layout.separator === "," && !signs.doubt.mayGroup && !head[line - 1]?.includes(`"${text}"`);
  const shown = isBare ? undefined : signs.ofOthers();
  if (shown === mark || !isInDoubt) return { decimalMark: mark };
  const place = `${source.place}: line ${line}: ${excerpt(text)}`;
  const whole = text.replace(mark, "");
  const fraction = Number(text.replace(mark, "."));
  if (shown === undefined && mark === ",")
    throw new UserError(
      `${place} may be ${whole} or ${fraction}: give --decimal-mark point for the first, or --decimal-mark comma for the second`,
    );
  const other = shown === "," ? "point" : "comma";
  const how = shown === undefined ? "A point was taken for the decimal mark" : "Other columns gave the decimal mark";
  return {
    decimalMark: shown ?? ".",
    note: `${how}, which --decimal-mark ${other} changes: ${place} is ${shown === undefined ? fraction : whole}.`,
  };
}

/** Counts the fields that can be read with only one of the marks. A lead above 0 is the point's. */
class MarkSigns {
  /** The first price that can be read in two ways. */
  doubt: { text: string; line: number; mark: Mark; mayGroup: boolean } | undefined;
  readonly #table: TextTable;
  readonly #prices: ReadonlySet<number>;
  #priceLead = 0;
  #otherLead = 0;
  #rows = 0;
  #lastWhole = NaN;
  #lastTwoWay = "";

  constructor(table: TextTable) {
    this.#table = table;
    this.#prices = new Set(table.sets.flatMap(({ at }) => [at.open, at.high, at.low, at.close]));
  }

  /** @returns whether it has seen enough */
  add(text: string, line: number): boolean {
    const fields = dataFields({ text, number: line }, this.#table.layout);
    if (fields === undefined) return false;
    this.#rows++;
    for (const [column, field] of fields.entries()) {
      const digits = /^[-+\u2212\p{Sc} ]{0,3}(\d[\d.,'’\s]{0,40})(?<!\s)\D{0,5}$/u.exec(field)?.[1];
      if (digits === undefined) continue;
      if (!this.#prices.has(column)) this.#otherLead += voteOf(decimalMarkShown(digits));
      else this.#addPrice(digits, line, text.includes(`"${field}"`));
    }
    return Math.abs(this.#priceLead) >= LEAD_ENOUGH;
  }

  ofPrices(): Mark | undefined {
    return markOf(this.#priceLead, this.doubt === undefined ? 1 : Math.min(this.#rows, 2));
  }

  /** A few bad volumes must not make prices a thousand times larger. */
  ofOthers(): Mark | undefined {
    return markOf(this.#otherLead, this.#otherLead > 0 ? 1 : this.#rows / 2);
  }

  #addPrice(digits: string, line: number, isQuoted: boolean): void {
    if (TWO_WAY_NUMBER.test(digits)) {
      const mark = digits.includes(",") ? "," : ".";
      this.doubt ??= { text: digits, line, mark, mayGroup: mark === "," || this.#looksEuropean(isQuoted) };
      this.#lastTwoWay = digits;
    } else if (/^\d{1,3}$/.test(digits)) this.#lastWhole = Number(digits);
    else this.#priceLead += voteOf(decimalMarkShown(digits));
    if (Number.isNaN(this.#lastWhole) || this.#lastTwoWay === "") return;

    // Beside 998, 1.002 is a thousand and two. Beside 1, it is not.
    const ratio = this.#lastWhole / Number(this.#lastTwoWay.replace(",", "."));
    const vote = this.#lastTwoWay.includes(",") ? -1 : 1;
    if (ratio > 0.8 && ratio < 1.25) this.#priceLead += vote;
    else if (ratio > 800) this.#priceLead -= vote;
    this.#lastWhole = NaN;
  }

  /** Whether the table may come from where points group thousands. */
  #looksEuropean(isQuoted: boolean): boolean {
    const { layout, names, isJson } = this.#table;
    if (isJson || /^\d{8} /.test(layout.firstRow[0])) return false;
    const isTranslated =
      names.filter((name) => /[a-zа-я]/i.test(name) && isForeignWord(name)).length >= Math.max(1, names.length / 2);
    const hasYearLast = layout.firstRow.some((field) => /^\d\d?[./]\d\d?[./]\d/.test(field));
    const mayHoldCommas = isQuoted || layout.separator !== ",";
    return isTranslated || layout.separator === ";" || (hasYearLast && mayHoldCommas);
  }
}

function voteOf(mark: Mark | undefined): number {
  return Number(mark === ".") - Number(mark === ",");
}

function markOf(lead: number, least: number): Mark | undefined {
  if (lead === 0 || Math.abs(lead) < least) return undefined;
  return lead > 0 ? "." : ",";
}
