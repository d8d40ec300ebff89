import { closeSync, openSync, writeFileSync } from "node:fs";
import { DAY_MS } from "../../../core/bar-interval.ts";
import { dateOfDay } from "../../../core/calendar.ts";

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

/** The two digits of each number below 100, as they lie in memory. */
const DIGIT_PAIRS = Uint16Array.from({ length: 100 }, (_, n) => ZERO + Math.floor(n / 10) + ((ZERO + (n % 10)) << 8));

/** Cells that many rows have. They are encoded once, and copied four bytes at a time. */
export class RepeatedCells {
  readonly text: string;
  readonly byteLength: number;
  readonly words: Int32Array;

  constructor(cells: readonly string[]) {
    this.text = csvRow(cells);
    this.byteLength = Buffer.byteLength(this.text);
    const bytes = Buffer.from(`${this.text}\0\0\0`);
    this.words = new Int32Array(Math.ceil(this.byteLength / 4)).map((_, word) => bytes.readInt32LE(4 * word));
  }
}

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
  readonly #view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset, PIECE_BYTES);
  #length = 0;
  #isRowEmpty = true;
  /** The last time's day and its date. */
  #day = NaN;
  readonly #date = new DataView(new ArrayBuffer(12));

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

  repeated({ text, byteLength, words }: RepeatedCells): this {
    this.#beginCell(byteLength);
    if (byteLength >= PIECE_BYTES - SHORT_CELL_BYTES) return this.#addText(text);
    const view = this.#view;
    const start = this.#length;
    for (let word = 0; word < words.length; word++) view.setInt32(start + 4 * word, words[word], true);
    this.#length = start + byteLength;
    return this;
  }

  number(value: number): this {
    this.#beginCell(0);
    const size = Math.abs(value);
    if (size === 0) return this.#addByte(ZERO);
    if (!(size >= PLAIN_NUMBER_MIN && size < POWERS_OF_TEN[DIGITS])) return this.#addText(numberCell(value));

    // A number below 1e6 has at least eight decimals among its digits.
    let decimals = size < 1e6 ? DIGITS - 6 : 0;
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
      const date = dateOfDay(day);
      for (let at = 0; at < date.length; at++) this.#date.setUint8(at, date.charCodeAt(at));
    }
    const clockMs = (wholeMs - day * DAY_MS) | 0;
    const seconds = (clockMs / 1_000) | 0;
    const view = this.#view;
    const start = this.#length;
    for (let at = 0; at < 12; at += 4) view.setInt32(start + at, this.#date.getInt32(at, true), true);
    view.setUint8(start + 10, LETTER_T);
    view.setInt32(start + 11, DIGIT_PAIRS[(seconds / 3_600) | 0] | (COLON << 16), true);
    view.setInt32(start + 14, DIGIT_PAIRS[((seconds / 60) | 0) % 60] | (COLON << 16), true);
    view.setUint16(start + 17, DIGIT_PAIRS[seconds % 60], true);
    this.#length = start + 19;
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
    const view = this.#view;
    const start = this.#length;
    let rest = integer | 0;
    for (let at = start + count - 2; at >= start; at -= 2) {
      const hundreds = (rest / 100) | 0;
      view.setUint16(at, DIGIT_PAIRS[rest - 100 * hundreds], true);
      rest = hundreds;
    }
    if (count % 2 === 1) view.setUint8(start, ZERO + rest);
    this.#length = start + count;
  }
}
