import { hash } from "node:crypto";

/** More different texts than this are no labels, and are not kept. */
const TEXTS_MAX = 100_000;
/** 48 bits, which a float64 holds exactly. */
const CODE_DIGITS = 12;

/** Gives each text of a column a number. The same text has the same one in every file. */
export class TextCoder {
  readonly #codesByText = new Map<string, number>();
  readonly #codes: number[] = [];

  add(row: number, text: string): void {
    if (this.#codesByText.size > TEXTS_MAX) return;
    this.#codes[row] = this.#codeOf(text);
  }

  /**
   * @param numbers of all rows. Among texts, a cell that looks like a number is a text too.
   * @returns undefined for a column without texts, or with too many
   */
  finish(numbers: readonly number[]): { codes: number[]; textsByCode: Map<number, string> } | undefined {
    if (this.#codesByText.size === 0 || this.#codesByText.size > TEXTS_MAX) return undefined;
    if (numbers.filter((value) => !Number.isNaN(value)).length > TEXTS_MAX) return undefined;
    const codes = numbers.map((value, row) =>
      Number.isNaN(value) ? (this.#codes.at(row) ?? NaN) : this.#codeOf(String(value)),
    );
    return { codes, textsByCode: new Map(Array.from(this.#codesByText, ([text, code]) => [code, text])) };
  }

  #codeOf(text: string): number {
    const code = this.#codesByText.get(text) ?? Number.parseInt(hash("sha256", text).slice(0, CODE_DIGITS), 16);
    this.#codesByText.set(text, code);
    return code;
  }
}
