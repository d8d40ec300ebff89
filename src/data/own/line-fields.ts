import type { Dialect } from "../../store/import/delimited-text.ts";
import { Char, isDigit, scanNumber, spells } from "../formats/field-bytes.ts";

/** Longer digits are read as text, which has a limit of its own. */
const NUMBER_CHARS_MAX = 40;
const NAMES_MAX = 100_000;
/** Read at each byte, where an imported constant would cost more. */
const QUOTE = Char.quote;

/** The fields of one plainly written line, as places in its bytes. `splitRow` gives the same fields, and takes any line. */
export class LineFields {
  readonly bytes: Buffer;
  /** Where each field of the last line begins and ends, without its quotation marks. */
  readonly from: Int32Array;
  readonly to: Int32Array;
  readonly #separator: number;
  readonly #decimalMark: number;
  readonly #number = new Float64Array(1);
  /** By a hash of their bytes. */
  readonly #names = new Map<number, string>();

  constructor(bytes: Buffer, { separator, decimalMark = "." }: Dialect, columns: number) {
    this.bytes = bytes;
    this.from = new Int32Array(columns);
    this.to = new Int32Array(columns);
    this.#separator = separator.charCodeAt(0);
    this.#decimalMark = decimalMark.charCodeAt(0);
  }

  /** @returns whether the line has a field for each column, with quotation marks only around whole fields */
  split(start: number, end: number): boolean {
    const { bytes, from, to } = this;
    const separator = this.#separator;
    // Where spaces separate, several count as one.
    if (separator === Char.space) return false;
    let at = start;
    for (let column = 0; column < from.length; column++, at++) {
      if (at > end) return false;
      const isQuoted = at < end && bytes[at] === QUOTE;
      from[column] = isQuoted ? ++at : at;
      const stop = isQuoted ? QUOTE : separator;
      while (at < end && bytes[at] !== stop && bytes[at] !== QUOTE) at++;
      to[column] = at;
      if (isQuoted && at++ === end) return false;
      if (at < end && bytes[at] !== separator) return false;
    }
    return at > end;
  }

  beginsWithDigit(column: number): boolean {
    return isDigit(this.bytes[this.from[column]]);
  }

  text(column: number): string {
    return this.bytes.toString("utf8", this.from[column], this.to[column]).trim();
  }

  /** As `text`, for a column that repeats a few texts. Equal ones are the same string. */
  name(column: number): string {
    const { bytes } = this;
    const from = this.from[column];
    const to = this.to[column];
    let key = 0;
    for (let at = from; at < to; at++) key = (Math.imul(key, 131) + bytes[at]) & 0x3fff_ffff;
    const known = this.#names.get(key);
    if (known !== undefined && spells(bytes, from, to, known, 0)) return known;
    const text = this.text(column);
    if (this.#names.size < NAMES_MAX) this.#names.set(key, text);
    return text;
  }

  /** @returns NaN for an empty field, and undefined for one that must be read as text */
  number(column: number): number | undefined {
    const { bytes } = this;
    const to = this.to[column];
    let from = this.from[column];
    if (from === to) return NaN;
    const isNegative = bytes[from] === Char.minus;
    if (isNegative) from++;
    if (from === to || to - from > NUMBER_CHARS_MAX) return undefined;
    if (scanNumber(bytes, from, this.#decimalMark, this.#number, 0) !== to) return undefined;
    return isNegative ? -this.#number[0] : this.#number[0];
  }
}
