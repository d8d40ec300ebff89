import type { Dialect } from "../../store/import/delimited-text.ts";
import type { BarColumns } from "../columns/bar-columns.ts";
import { unixMs } from "./field-text.ts";
import { ROW_SLOTS, RowSlot } from "../series/row-spool.ts";
import { AdjustmentSlot } from "../columns/adjustment-columns.ts";

/** While a row is read, these follow its slots. */
export const ActionSlot = { split: ROW_SLOTS, dividend: ROW_SLOTS + 1, ...AdjustmentSlot } as const;
const Slot = { ...RowSlot, ...ActionSlot };
/** What to do with a column. Values from 1 up are the slot of a number. */
const Action = { time: 0, skip: -1, clock: -2, symbol: -3, side: -4, maker: -5, qualifier: -6 } as const;
const Char = {
  space: 32,
  quote: 34,
  plus: 43,
  minus: 45,
  dot: 46,
  slash: 47,
  colon: 58,
  T: 84,
  Z: 90,
} as const;
/** Read at each byte, where a field of `Char` would cost a sixth more. */
const ZERO = 48;
const NINE = 57;
/** Too large for any part of a date. Unlike NaN, it lets dates be computed in integers. */
const NO_PAIR = 10_000;
const POWERS = Float64Array.from({ length: 23 }, (_, n) => Number(`1e${n}`));
const MONTH_STARTS = Float64Array.from({ length: 200 * 12 + 1 }, (_, months) => Date.UTC(1900, months));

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
      const isQuoted = bytes[at] === Char.quote;
      const from = isQuoted ? at + 1 : at;
      const stop = isQuoted ? Char.quote : separator;
      at = action >= 0 ? this.#readNumber(action, bytes, from, stop) : from;
      if (at === from || (at !== end && bytes[at] !== stop)) {
        for (; at < end && bytes[at] !== stop; at++) if (bytes[at] === Char.quote) return false;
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

  /** Puts the digits at the start of a field into a slot. @returns where they end; `from` if there are none */
  #readNumber(slot: number, bytes: Buffer, from: number, stop: number): number {
    let at = from;
    let mantissa = 0;
    let byte = bytes[at];
    for (; isDigit(byte); byte = bytes[++at]) mantissa = mantissa * 10 + (byte - ZERO);
    let decimals = 0;
    if (byte === this.#decimalMark && byte !== stop) {
      const point = at;
      for (byte = bytes[++at]; isDigit(byte); byte = bytes[++at]) mantissa = mantissa * 10 + (byte - ZERO);
      if (at === from + 1) return from;
      decimals = at - point - 1;
    }
    // A quotient of two exact numbers is rounded correctly.
    const isExact = mantissa <= Number.MAX_SAFE_INTEGER && decimals < POWERS.length;
    this.#row[slot] = isExact ? mantissa / POWERS[decimals] : longNumber(bytes, from, at);
    return at;
  }

  /** Reads a field that is no plain number. @returns whether it is understood */
  #readOther(action: number, bytes: Buffer, from: number, to: number): boolean {
    if (action === Action.time) this.#readDate(bytes, from, to);
    else if (action === Action.clock)
      this.#clockMs = to - from === 5 || to - from === 8 ? readClock(bytes, from, to) : NaN;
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

  /** `2024-01-02`, then optionally a time, a fraction and a zone; or HistData's `20240102 030405`. Else NaN. */
  #readDate(bytes: Buffer, from: number, to: number): void {
    const row = this.#row;
    row[Slot.time] = NaN;
    const isCompact = to - from === 15 && bytes[from + 8] === Char.space;
    const mark = bytes[from + 4];
    if (!isCompact && (to - from < 10 || mark < Char.minus || mark > Char.slash || bytes[from + 7] !== mark)) return;
    const year = pair(bytes, from) * 100 + pair(bytes, from + 2);
    const month = pair(bytes, from + (isCompact ? 4 : 5));
    const day = pair(bytes, from + (isCompact ? 6 : 8));
    if (!(year >= 1900 && year < 2100 && month >= 1 && month <= 12 && day >= 1 && day <= 31)) return;
    const months = (year - 1900) * 12 + month - 1;
    const dateMs = MONTH_STARTS[months] + (day - 1) * 86_400_000;
    if (dateMs >= MONTH_STARTS[months + 1]) return;
    this.isWall = true;
    let ms = 0;
    if (isCompact) ms = clockOf(pair(bytes, from + 9), pair(bytes, from + 11), pair(bytes, from + 13));
    else if (to - from > 10) {
      if ((bytes[from + 10] !== Char.space && bytes[from + 10] !== Char.T) || (to - from < 19 && to - from !== 16))
        return;
      let at = Math.min(to, from + 19);
      ms = readClock(bytes, from + 11, at);
      if (at + 1 < to && bytes[at] === Char.dot && isDigit(bytes[at + 1])) {
        for (let unit = 100; ++at < to && isDigit(bytes[at]); unit = (unit / 10) | 0) ms += unit * (bytes[at] - ZERO);
      }
      this.isWall = at === to;
      if (to - at === 6 && bytes[at] === Char.plus) ms -= this.offsetMs = readClock(bytes, at + 1, to);
      else if (to - at === 6 && bytes[at] === Char.minus) ms -= this.offsetMs = -readClock(bytes, at + 1, to);
      else if (at < to && (to - at > 1 || bytes[at] !== Char.Z)) return;
    }
    row[Slot.time] = dateMs + ms;
  }
}

function hasOddQuotes(bytes: Buffer, from: number, to: number): boolean {
  let isOdd = false;
  for (let at = from; at < to; at++) if (bytes[at] === Char.quote) isOdd = !isOdd;
  return isOdd;
}

function longNumber(bytes: Buffer, from: number, to: number): number {
  return Number(bytes.toString("latin1", from, to).replace(",", "."));
}

function readClock(bytes: Buffer, from: number, to: number): number {
  const hasSeconds = to - from > 5;
  if (bytes[from + 2] !== Char.colon || (hasSeconds && bytes[from + 5] !== Char.colon)) return NaN;
  return clockOf(pair(bytes, from), pair(bytes, from + 3), hasSeconds ? pair(bytes, from + 6) : 0);
}

function clockOf(hours: number, minutes: number, seconds: number): number {
  return hours < 24 && minutes < 60 && seconds < 60 ? ((hours * 60 + minutes) * 60 + seconds) * 1000 : NaN;
}

function pair(bytes: Buffer, at: number): number {
  const tens = bytes[at];
  const ones = bytes[at + 1];
  return isDigit(tens) && isDigit(ones) ? (tens - ZERO) * 10 + ones - ZERO : NO_PAIR;
}

function isDigit(byte: number): boolean {
  return byte >= ZERO && byte <= NINE;
}

/** A `caseBit` of 32 also accepts capitals for a word in lower case. */
function spells(bytes: Buffer, from: number, to: number, word: string, caseBit: number): boolean {
  if (to - from !== word.length) return false;
  for (let i = 0; i < word.length; i++) if ((bytes[from + i] | caseBit) !== word.charCodeAt(i)) return false;
  return true;
}
