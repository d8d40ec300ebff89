// Reads plainly written numbers and times straight from their bytes, for candles and for the user's own data.
// `field-text.ts` reads what is declined here, and gives the same values for the rest.

export const Char = {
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

/** What a time has said about its zone. */
export interface ScannedZone {
  /** Whether it had none. */
  isWall: boolean;
  /** Its offset from UTC, or NaN if it wrote none. */
  offsetMs: number;
}

/**
 * Puts the digits at the start of a field into a slot of a row. Something else than a digit must follow the field.
 * @returns where they end; `from` if there are none
 */
export function scanNumber(bytes: Buffer, from: number, decimalMark: number, row: Float64Array, slot: number): number {
  let at = from;
  let mantissa = 0;
  let byte = bytes[at];
  for (; isDigit(byte); byte = bytes[++at]) mantissa = mantissa * 10 + (byte - ZERO);
  let decimals = 0;
  if (byte === decimalMark) {
    const point = at;
    for (byte = bytes[++at]; isDigit(byte); byte = bytes[++at]) mantissa = mantissa * 10 + (byte - ZERO);
    if (at === from + 1) return from;
    decimals = at - point - 1;
  }
  // A quotient of two exact numbers is rounded correctly.
  const isExact = mantissa <= Number.MAX_SAFE_INTEGER && decimals < POWERS.length;
  row[slot] = isExact ? mantissa / POWERS[decimals] : longNumber(bytes, from, at, decimals);
  return at;
}

/** `2024-01-02`, then optionally a time, a fraction and a zone; or HistData's `20240102 030405`. Else NaN. */
export function scanDate(bytes: Buffer, from: number, to: number, zone: ScannedZone): number {
  const isCompact = to - from === 15 && bytes[from + 8] === Char.space;
  const mark = bytes[from + 4];
  if (!isCompact && (to - from < 10 || mark < Char.minus || mark > Char.slash || bytes[from + 7] !== mark)) return NaN;
  const year = pair(bytes, from) * 100 + pair(bytes, from + 2);
  const month = pair(bytes, from + (isCompact ? 4 : 5));
  const day = pair(bytes, from + (isCompact ? 6 : 8));
  if (!(year >= 1900 && year < 2100 && month >= 1 && month <= 12 && day >= 1 && day <= 31)) return NaN;
  const months = (year - 1900) * 12 + month - 1;
  const dateMs = MONTH_STARTS[months] + (day - 1) * 86_400_000;
  if (dateMs >= MONTH_STARTS[months + 1]) return NaN;
  zone.isWall = true;
  zone.offsetMs = NaN;
  let ms = 0;
  if (isCompact) ms = clockOf(pair(bytes, from + 9), pair(bytes, from + 11), pair(bytes, from + 13));
  else if (to - from > 10) {
    if ((bytes[from + 10] !== Char.space && bytes[from + 10] !== Char.T) || (to - from < 19 && to - from !== 16))
      return NaN;
    let at = Math.min(to, from + 19);
    ms = readClock(bytes, from + 11, at);
    if (at + 1 < to && bytes[at] === Char.dot && isDigit(bytes[at + 1])) {
      for (let unit = 100; ++at < to && isDigit(bytes[at]); unit = (unit / 10) | 0) ms += unit * (bytes[at] - ZERO);
    }
    zone.isWall = at === to;
    if (to - at === 6 && bytes[at] === Char.plus) ms -= zone.offsetMs = readClock(bytes, at + 1, to);
    else if (to - at === 6 && bytes[at] === Char.minus) ms -= zone.offsetMs = -readClock(bytes, at + 1, to);
    else if (at < to && (to - at > 1 || bytes[at] !== Char.Z)) return NaN;
  }
  return dateMs + ms;
}

/** `03:04` or `03:04:05`, in ms. Else NaN. */
export function scanClock(bytes: Buffer, from: number, to: number): number {
  return to - from === 5 || to - from === 8 ? readClock(bytes, from, to) : NaN;
}

/**
 * pandas writes up to 17 digits, more than a float64 holds exactly. They are taken as the sum of two, and the quotient is
 * corrected by its exact remainder. A string is needed only where the result lies next to the middle of two numbers.
 */
function longNumber(bytes: Buffer, from: number, to: number, decimals: number): number {
  let high = 0;
  let low = 0;
  let lowScale = 1;
  for (let at = from; at < to; at++) {
    const digit = bytes[at] - ZERO;
    // The decimal mark.
    if (digit < 0) continue;
    if (high < 1e14) high = high * 10 + digit;
    else {
      low = low * 10 + digit;
      lowScale *= 10;
    }
  }
  if (lowScale <= 1e8 && decimals < POWERS.length) {
    const divisor = POWERS[decimals];
    const dividend = high * lowScale;
    const quotient = dividend / divisor;
    const remainder = dividend - quotient * divisor - productError(quotient, divisor);
    const correction = (remainder + (productError(high, lowScale) + low)) / divisor;
    const value = quotient + correction * (1 + 1e-9);
    if (value === quotient + correction * (1 - 1e-9)) return value;
  }
  return Number(bytes.toString("latin1", from, to).replace(",", "."));
}

/** What rounding takes off the product of two numbers, exactly (Dekker, 1971). */
function productError(a: number, b: number): number {
  const aHigh = upperHalf(a);
  const bHigh = upperHalf(b);
  const aLow = a - aHigh;
  const bLow = b - bHigh;
  return aHigh * bHigh - a * b + aHigh * bLow + aLow * bHigh + aLow * bLow;
}

/** The first 26 bits of a number, so that a product of two halves is exact. */
function upperHalf(value: number): number {
  const spread = value * (2 ** 27 + 1);
  return spread - (spread - value);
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

export function isDigit(byte: number): boolean {
  return byte >= ZERO && byte <= NINE;
}

/** A `caseBit` of 32 also accepts capitals for a word in lower case. */
export function spells(bytes: Buffer, from: number, to: number, word: string, caseBit: number): boolean {
  if (to - from !== word.length) return false;
  for (let i = 0; i < word.length; i++) if ((bytes[from + i] | caseBit) !== word.charCodeAt(i)) return false;
  return true;
}
