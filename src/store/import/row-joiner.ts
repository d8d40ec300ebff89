import { type Dialect, splitRow } from "./delimited-text.ts";
import { LINE_BYTES_MAX } from "./line-splitter.ts";

/** A row of a table, which has several lines if a quoted field holds line breaks. */
export interface TextRow {
  readonly text: string;
  readonly fields: string[];
  /** The number of its first line. */
  readonly number: number;
  /** Whether it opens a quotation that never closes. Such a row is its first line alone. */
  readonly isUnclosed: boolean;
}

export const UNCLOSED_QUOTE = "a quotation mark is not closed";
/** The lines that one row of market data may have. They are all read again if its quotation is not closed. */
const ROW_LINES_MAX = 100;

type Separated = Pick<Dialect, "separator">;

/** Makes rows of the lines of a stream. An unclosed quotation costs only its own line. */
export class RowJoiner {
  readonly #dialect: Separated;
  readonly #onRow: (row: TextRow) => void;
  /** The lines of a row whose quotation is still open. */
  #held: string[] = [];
  #heldChars = 0;
  #firstNumber = 0;

  constructor(dialect: Separated, onRow: (row: TextRow) => void) {
    this.#dialect = dialect;
    this.#onRow = onRow;
  }

  /** While it is open, it must get every line. */
  get isOpen(): boolean {
    return this.#held.length > 0;
  }

  add(line: string, number: number): void {
    if (!this.isOpen) return this.#begin(line, number);
    this.#held.push(line);
    this.#heldChars += line.length;
    const quotes = quotesAfter(line, this.#dialect);
    if (quotes === "closed") this.#finishRow();
    else if (quotes === "stray" || this.#held.length >= ROW_LINES_MAX || this.#heldChars > LINE_BYTES_MAX)
      this.#giveUpRow();
  }

  /** Call it after the last line, and before a line that is skipped. */
  flush(): void {
    while (this.isOpen) this.#giveUpRow();
  }

  #begin(text: string, number: number): void {
    const { fields, quotes } = splitRow(text, this.#dialect);
    if (quotes !== "open") return this.#onRow({ text, fields, number, isUnclosed: false });
    this.#held = [text];
    this.#heldChars = text.length;
    this.#firstNumber = number;
  }

  #finishRow(): void {
    const text = this.#held.splice(0).join("\n");
    this.#onRow({ text, fields: splitRow(text, this.#dialect).fields, number: this.#firstNumber, isUnclosed: false });
  }

  #giveUpRow(): void {
    const [text, ...later] = this.#held.splice(0);
    const number = this.#firstNumber;
    this.#onRow({ text, fields: splitRow(text, this.#dialect).fields, number, isUnclosed: true });
    for (const [index, line] of later.entries()) this.add(line, number + 1 + index);
  }
}

/** Moves each row's further lines into its first, and leaves them empty, so that all rows keep their numbers. */
export function withRowsJoined(lines: readonly string[], dialect: Separated): string[] {
  const joined = lines.map(() => "");
  const rows = new RowJoiner(dialect, ({ text, number }) => void (joined[number] = text));
  for (const [index, line] of lines.entries()) rows.add(line, index);
  rows.flush();
  return joined;
}

/** The row that begins with a line, and takes as many of the later ones as it needs. @returns undefined if its quotation is not closed */
export function rowFrom(
  first: string,
  later: Iterable<string>,
  dialect: Separated,
): { readonly fields: string[]; readonly laterLines: number } | undefined {
  const row = splitRow(first, dialect);
  if (row.quotes !== "open") return { fields: row.fields, laterLines: 0 };
  const lines = [first];
  for (const line of later) {
    lines.push(line);
    const quotes = quotesAfter(line, dialect);
    if (quotes === "stray") return undefined;
    if (quotes === "open") continue;
    const { fields } = splitRow(lines.join("\n").replaceAll("\r\n", "\n"), dialect);
    return { fields, laterLines: lines.length - 1 };
  }
  return undefined;
}

/** How a line that begins within a quoted field ends. */
function quotesAfter(line: string, dialect: Separated): ReturnType<typeof splitRow>["quotes"] {
  return splitRow(`"${line}`, dialect).quotes;
}
