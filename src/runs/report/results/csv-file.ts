import { closeSync, openSync, writeFileSync } from "node:fs";
import { DAY_MS } from "../../../core/bar-interval.ts";
import { dateOfDay } from "../../performance/calendar.ts";

const PIECE_BYTES = 2 ** 17;
/** More than any number or time takes. */
const SHORT_CELL_BYTES = 40;
/** Fourteen digits hide the noise of floating point. */
const DIGITS = 14;
/** All of them are exact. */
const POWERS_OF_TEN = Array.from({ length: 21 }, (_, exponent) => Number(`1e${exponent}`));
/** JavaScript writes smaller numbers with an exponent. */
const PLAIN_NUMBER_MIN = 1e-6;
const YEAR_10000_MS = Date.UTC(10_000, 0);
const [COMMA, LINE_FEED, MINUS, POINT, ZERO, COLON, LETTER_T, LETTER_Z] = Buffer.from(",\n-.0:TZ");
/** By character code: 1 for those that never call for quotes or an apostrophe. */
const IS_HARMLESS = Uint8Array.from({ length: 128 }, (_, code) => Number(/[^",\r\n]/.test(String.fromCharCode(code))));
/** A spreadsheet runs a cell that begins with one of these. */
const FORMULA_STARTS = "=+-@\t\r";
const STARTS_FORMULA = Uint8Array.from({ length: 128 }, (_, code) =>
  Number(FORMULA_STARTS.includes(String.fromCharCode(code))),
);

export function csvRow(cells: readonly (string | number)[]): string {
  return cells.map((cell) => (typeof cell === "string" ? textCell(cell) : numberCell(cell))).join(",");
}

/** A leading apostrophe stops a spreadsheet from running a name as a formula. */
function textCell(text: string): string {
  const inert = STARTS_FORMULA[text.charCodeAt(0)] === 1 ? `'${text}` : text;
  return /[",\r\n]/.test(inert) ? `"${inert.replaceAll('"', '""')}"` : inert;
}

function numberCell(value: number): string {
  return Number.isFinite(value) ? String(Number(value.toPrecision(DIGITS))) : "";
}

function timeCell(timeMs: number): string {
  return new Date(timeMs).toISOString().replace(".000", "");
}

/** Writes a table whose rows `fill` adds. */
export function writeCsv(path: string, head: readonly string[], fill: (file: CsvFile) => void): void {
  const descriptor = openSync(path, "w");
  try {
    const file = new CsvFile(descriptor);
    for (const name of head) file.text(name);
    file.endRow();
    fill(file);
    file.flush();
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Writes a table of any length in pieces. The three functions above define its cells. A string for each cell takes ten
 * times as long, so the usual ones go straight into bytes.
 */
export class CsvFile {
  readonly #descriptor: number;
  readonly #bytes = Buffer.allocUnsafe(PIECE_BYTES);
  #length = 0;
  #isRowEmpty = true;
  /** The last time's day and its date. */
  #day = NaN;
  #date = "";

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  text(text: string): this {
    this.#beginCell(text.length);
    const isPlain = text.length < PIECE_BYTES - SHORT_CELL_BYTES && this.#addIfPlain(text);
    return isPlain ? this : this.#addText(textCell(text));
  }

  /** Adds a cell that needs no quotes and is no formula. */
  verbatim(text: string): this {
    this.#beginCell(0);
    return this.#addText(text);
  }

  number(value: number): this {
    this.#beginCell(0);
    const size = Math.abs(value);
    if (size === 0) return this.#addByte(ZERO);
    if (!(size >= PLAIN_NUMBER_MIN && size < POWERS_OF_TEN[DIGITS])) return this.#addText(numberCell(value));

    let decimals = 0;
    while (size * POWERS_OF_TEN[decimals] < POWERS_OF_TEN[DIGITS - 1]) decimals++;
    const scaled = size * POWERS_OF_TEN[decimals];
    // The product's own rounding can reach a half, but never cross it. Only then is the last digit in doubt.
    if (scaled - Math.floor(scaled) === 0.5) return this.#addText(numberCell(value));

    if (value < 0) this.#addByte(MINUS);
    this.#addDecimal(Math.round(scaled), decimals);
    return this;
  }

  time(timeMs: number): this {
    this.#beginCell(0);
    if (!(timeMs >= 0 && timeMs < YEAR_10000_MS)) return this.#addText(timeCell(timeMs));

    const wholeMs = Math.floor(timeMs);
    const day = Math.floor(wholeMs / DAY_MS);
    if (day !== this.#day) {
      this.#day = day;
      this.#date = dateOfDay(day);
    }
    const clockMs = (wholeMs - day * DAY_MS) | 0;
    const seconds = (clockMs / 1_000) | 0;
    this.#addIfPlain(this.#date);
    this.#addByte(LETTER_T).#addDigits((seconds / 3_600) | 0, 2);
    this.#addByte(COLON).#addDigits(((seconds / 60) | 0) % 60, 2);
    this.#addByte(COLON).#addDigits(seconds % 60, 2);
    if (clockMs % 1_000 !== 0) this.#addByte(POINT).#addDigits(clockMs % 1_000, 3);
    return this.#addByte(LETTER_Z);
  }

  endRow(): void {
    this.#makeRoom(1);
    this.#addByte(LINE_FEED);
    this.#isRowEmpty = true;
  }

  flush(): void {
    writeFileSync(this.#descriptor, this.#bytes.subarray(0, this.#length));
    this.#length = 0;
  }

  #beginCell(textBytes: number): void {
    this.#makeRoom(SHORT_CELL_BYTES + textBytes);
    if (!this.#isRowEmpty) this.#addByte(COMMA);
    this.#isRowEmpty = false;
  }

  #makeRoom(bytes: number): void {
    if (this.#length + bytes > PIECE_BYTES) this.flush();
  }

  #addByte(byte: number): this {
    this.#bytes[this.#length++] = byte;
    return this;
  }

  /** @returns false, and adds nothing, unless the text is in ASCII and is its own cell */
  #addIfPlain(text: string): boolean {
    const bytes = this.#bytes;
    const start = this.#length;
    for (let at = 0; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (code >= IS_HARMLESS.length || IS_HARMLESS[code] === 0) return false;
      bytes[start + at] = code;
    }
    if (text.length > 0 && STARTS_FORMULA[bytes[start]] === 1) return false;
    this.#length += text.length;
    return true;
  }

  #addText(text: string): this {
    const bytes = Buffer.byteLength(text);
    this.#makeRoom(bytes);
    if (bytes > PIECE_BYTES) writeFileSync(this.#descriptor, text);
    else this.#length += this.#bytes.write(text, this.#length);
    return this;
  }

  /** Adds `digits` / 10^`decimals`, without zeros at the end of the fraction. */
  #addDecimal(digits: number, decimals: number): void {
    const whole = Math.floor(digits / POWERS_OF_TEN[decimals]);
    const fraction = digits - whole * POWERS_OF_TEN[decimals];
    let wholeDigits = 1;
    while (whole >= POWERS_OF_TEN[wholeDigits]) wholeDigits++;
    this.#addLongDigits(whole, wholeDigits);
    if (fraction === 0) return;
    this.#addByte(POINT).#addLongDigits(fraction, decimals);
    while (this.#bytes[this.#length - 1] === ZERO) this.#length--;
  }

  /** In two parts, because dividing is much faster with 32 bits. */
  #addLongDigits(integer: number, count: number): void {
    const high = Math.floor(integer / 1e8);
    if (count > 8) this.#addDigits(high, count - 8);
    this.#addDigits(integer - high * 1e8, Math.min(count, 8));
  }

  /** Adds an integer of 32 bits, padded with zeros to `count` digits. */
  #addDigits(integer: number, count: number): void {
    const bytes = this.#bytes;
    const start = this.#length;
    let rest = integer | 0;
    for (let at = start + count - 1; at >= start; at--) {
      const tens = (rest / 10) | 0;
      bytes[at] = ZERO + rest - 10 * tens;
      rest = tens;
    }
    this.#length = start + count;
  }
}
