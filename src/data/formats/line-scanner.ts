import type { Dialect } from "../../store/import/delimited-text.ts";
import type { BarColumns } from "../columns/bar-columns.ts";
import { Char, scanClock, scanDate, scanNumber, spells } from "./field-bytes.ts";
import { unixMs } from "./field-text.ts";
import { ROW_SLOTS, RowSlot } from "../series/row-spool.ts";
import { AdjustmentSlot } from "../columns/adjustment-columns.ts";

/** While a row is read, these follow its slots. */
export const ActionSlot = { split: ROW_SLOTS, dividend: ROW_SLOTS + 1, ...AdjustmentSlot } as const;
const Slot = { ...RowSlot, ...ActionSlot };
/** What to do with a column. Values from 1 up are the slot of a number. */
const Action = { time: 0, skip: -1, clock: -2, symbol: -3, side: -4, maker: -5, qualifier: -6 } as const;
/** Read at each field, where an imported constant would cost more. */
const QUOTE = Char.quote;

/**
 * Reads plainly written lines straight from their bytes, without making strings. It declines whatever is unusual, and
 * `TableReader` reads that as text: both must give the same row.
 */
export class LineScanner {
  /** Whether the last time had no zone. */
  isWall = false;
  /** The last time's offset from UTC, or NaN if it wrote none. */
  offsetMs = NaN;
  /** Of the last line. */
  symbol = "";
  qualifier = "";
  /** Whether the text has shown a quotation mark. Until then, the columns after the last one needed are not looked at. */
  #expectsQuotes = false;
  readonly #actions: Int8Array;
  readonly #separator: number;
  readonly #decimalMark: number;
  readonly #row: Float64Array;
  /** The time of day, where it has a column of its own. */
  #clockMs = 0;

  constructor({ at }: BarColumns, dialect: Dialect, row: Float64Array) {
    this.#actions = new Int8Array(Math.max(...Object.values(at)) + 1).fill(Action.skip);
    const actions = {
      ...Slot,
      ...Action,
      id: Slot.extra,
      adjusted: Slot.extra,
      quoteVolume: Slot.extra,
      announced: Slot.extra,
    };
    for (const [role, column] of Object.entries(at))
      if (column >= 0) this.#actions[column] = actions[role as keyof typeof at];
    this.#separator = dialect.separator.charCodeAt(0);
    this.#decimalMark = (dialect.decimalMark ?? ".").charCodeAt(0);
    this.#row = row;
  }

  expectQuotes(): void {
    this.#expectsQuotes = true;
  }

  /**
   * @param end of the line. A line end or nothing must follow, which stops the loops over digits.
   * @returns whether the row now holds the line
   */
  scan(bytes: Buffer, start: number, end: number): boolean {
    const actions = this.#actions;
    const separator = this.#separator;
    const row = this.#row;
    this.#clockMs = 0;
    this.offsetMs = NaN;
    let at = start;
    for (let column = 0; column < actions.length; column++, at++) {
      const action = actions[column];
      const isQuoted = bytes[at] === QUOTE;
      const from = isQuoted ? at + 1 : at;
      const stop = isQuoted ? QUOTE : separator;
      at =
        action >= 0 ? scanNumber(bytes, from, this.#decimalMark === stop ? -1 : this.#decimalMark, row, action) : from;
      if (at === from || (at !== end && bytes[at] !== stop)) {
        for (; at < end && bytes[at] !== stop; at++) if (bytes[at] === QUOTE) return false;
        if (!this.#readOther(action, bytes, from, at)) return false;
      } else if (action === Action.time) {
        row[Slot.time] = unixMs(row[Slot.time]);
        this.isWall = false;
      }
      if (isQuoted && ++at !== end && bytes[at] !== separator) return false;
      if (at > end) return false;
    }
    // A later column may open a quotation that goes on in the next line.
    if (this.#expectsQuotes && hasOddQuotes(bytes, at, end)) return false;
    row[Slot.time] += this.#clockMs;
    return !Number.isNaN(row[Slot.time]);
  }

  /** Reads a field that is no plain number. @returns whether it is understood */
  #readOther(action: number, bytes: Buffer, from: number, to: number): boolean {
    if (action === Action.time) this.#row[Slot.time] = scanDate(bytes, from, to, this);
    else if (action === Action.clock) this.#clockMs = scanClock(bytes, from, to);
    else return action === Action.skip || this.#readWord(action, bytes, from, to);
    return true;
  }

  #readWord(action: number, bytes: Buffer, from: number, to: number): boolean {
    if (action === Action.symbol || action === Action.qualifier) {
      const name = action === Action.symbol ? "symbol" : "qualifier";
      if (!spells(bytes, from, to, this[name], 0)) this[name] = bytes.toString("utf8", from, to).trim();
      // Where spaces separate, several count as one.
      return to > from;
    }
    if (action >= Slot.split && from === to) {
      this.#row[action] = NaN;
      return true;
    }
    if (action !== Action.side && action !== Action.maker) return false;
    const isBuy = spells(bytes, from, to, action === Action.side ? "buy" : "false", 32);
    this.#row[Slot.side] = isBuy ? 1 : -1;
    return isBuy || spells(bytes, from, to, action === Action.side ? "sell" : "true", 32);
  }
}

function hasOddQuotes(bytes: Buffer, from: number, to: number): boolean {
  let isOdd = false;
  for (let at = from; at < to; at++) if (bytes[at] === QUOTE) isOdd = !isOdd;
  return isOdd;
}
