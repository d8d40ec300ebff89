import { formatOnGrid } from "../../core/decimal.ts";
import { unitsText } from "../../core/units-text.ts";
import type { Listed } from "../../model/listing.ts";
import type { ColumnType } from "../../results/events/columns.ts";
import { COLUMNS } from "../../results/events/columns.ts";
import type { LogRow, LogWriter } from "./log-row.ts";

/** Where the bytes of an export go. */
export interface ByteSink {
  write(bytes: Uint8Array): void;
  commit(): void;
  discard(): void;
}

interface WrittenCell {
  value: number | string | undefined;
  listed: Listed | undefined;
  text: string;
}

/** Text is handed on in pieces of at least so many characters. */
const BUFFER_CHARS = 1 << 16;

const PREFIXES = COLUMNS.map(({ name }) => `"${name}":`);
const TYPES: readonly ColumnType[] = COLUMNS.map(({ type }) => type);

/**
 * Writes a row as a line of JSON: an object with the columns that have a value, in order. Decimals are text, with all
 * the decimals of their grid.
 */
export class NdjsonWriter implements LogWriter {
  readonly #sink: ByteSink;
  readonly #decimalsOf: (asset: number) => number;
  readonly #encoder = new TextEncoder();
  /** By column. Most cells repeat the last one of their column. */
  readonly #lastCells = COLUMNS.map((): WrittenCell => ({ value: undefined, listed: undefined, text: "" }));
  #text = "";

  /** @param options `decimalsOf` an asset's smallest unit; not needed where all amounts come as text */
  constructor(sink: ByteSink, options?: { readonly decimalsOf: (asset: number) => number }) {
    this.#sink = sink;
    this.#decimalsOf = options?.decimalsOf ?? (() => 0);
  }

  write(row: LogRow): void {
    const { listed } = row;
    let line = "";
    for (let place = row.placeAfter(-1); place >= 0; place = row.placeAfter(place)) {
      const value = row.valueAt(place);
      const last = this.#lastCells[place];
      if (value !== last.value || listed !== last.listed) {
        last.value = value;
        last.listed = listed;
        last.text = `,${PREFIXES[place]}${this.#valueText(TYPES[place], value, listed)}`;
      }
      line += line === "" ? `{${last.text.slice(1)}` : last.text;
    }
    this.#text += `${line}}\n`;
    if (this.#text.length >= BUFFER_CHARS) this.#flush();
  }

  commit(): void {
    this.#flush();
    this.#sink.commit();
  }

  discard(): void {
    this.#text = "";
    this.#sink.discard();
  }

  #valueText(type: ColumnType, value: number | string, listed: Listed | undefined): string {
    if (typeof value === "string") return type === "json" ? value : JSON.stringify(value);
    if (type === "int" || listed === undefined) return String(value);
    if (type === "price") return `"${formatOnGrid(value, listed.instrument.tick)}"`;
    if (type === "qty") return `"${formatOnGrid(value, listed.instrument.lot)}"`;
    return `"${unitsText(BigInt(value), this.#decimalsOf(listed.quoteAsset))}"`;
  }

  #flush(): void {
    this.#sink.write(this.#encoder.encode(this.#text));
    this.#text = "";
  }
}
