import { existsSync } from "node:fs";
import { basename, dirname, join } from "node:path";

import { DAY_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { decimalField } from "./delimited-text.ts";
import type { ImportOptions } from "./import-types.ts";
import { LineReader, type ReadOptions, type TextLine, type TextSource } from "./line-reader.ts";
import { type LobsterName, parseLobsterName } from "./lobster-names.ts";
import { DAYS_FROM_FIRST_FRAME_MAX } from "./recording-time.ts";
import { dataFields, type TableLayout } from "./table-layout.ts";

export interface LobsterSource extends TextSource, LobsterName {
  readonly layout: TableLayout;
}

/** A message file and, if it is there, the book after each of its messages. */
export interface LobsterDay {
  readonly messages: LobsterSource;
  readonly books: LobsterSource | undefined;
}

/** A path, or both files of the unpacked LOBSTER day that it belongs to. */
export function withLobsterPartner(path: string): string[] {
  if (parseLobsterName(basename(path)) === undefined) return [path];
  const pair = ["_message_", "_orderbook_"].map((content) =>
    join(dirname(path), basename(path).replace(/_(?:message|orderbook)_/, content)),
  );
  return pair.every((file) => existsSync(file)) ? pair : [path];
}

/** Pairs the files of one share, in order of date. @throws {UserError} unless each day has one message file. */
export function chooseDays(sources: readonly LobsterSource[], { inputPath, symbol }: ImportOptions): LobsterDay[] {
  const chosen = sources
    .filter(({ content, ticker }) => content === "message" && ticker.toLowerCase() === (symbol ?? ticker).toLowerCase())
    .sort((a, b) => Date.parse(a.date) - Date.parse(b.date));
  if (
    chosen.length === 0 ||
    chosen.some(({ ticker, date }, i) => ticker !== chosen[0].ticker || date === chosen[i - 1]?.date)
  ) {
    const found = sources.slice(0, 10).map(({ name }) => name);
    const wanted = symbol === undefined ? "one LOBSTER message file" : `one LOBSTER message file of ${symbol}`;
    throw new UserError(`${inputPath}: expected ${wanted}, found ${chosen.length} among ${found.join(", ")}`);
  }
  return chosen.map((messages) => {
    const { ticker, date, levels, place } = messages;
    if (Date.parse(date) - Date.parse(chosen[0].date) > DAYS_FROM_FIRST_FRAME_MAX * DAY_MS) {
      throw new UserError(`${place}: expected a day at most ${DAYS_FROM_FIRST_FRAME_MAX} days after ${chosen[0].date}`);
    }
    const sameDay = sources.filter(
      (other) => other.ticker === ticker && other.date === date && other.levels === levels,
    );
    return { messages, books: sameDay.find(({ content }) => content === "orderbook") };
  });
}

/** Reads the rows of a LOBSTER file as LOBSTER writes them, however the file was saved since. */
export class LobsterReader {
  readonly lines: LineReader;
  readonly #source: LobsterSource;

  constructor(source: LobsterSource, options: ReadOptions) {
    this.lines = new LineReader(source, options);
    this.#source = source;
  }

  /** A warning if the packing is damaged; known after the last row. */
  get damages(): string[] {
    return this.lines.damage === undefined ? [] : [`${this.#source.name}: ${this.lines.damage}`];
  }

  async next(): Promise<TextLine | undefined> {
    const { layout } = this.#source;
    for (;;) {
      const line = this.lines.take() ?? (await this.lines.next());
      if (line === undefined || line.isOverlong || /^[-\d.,]+\d$/.test(line.text)) return line;
      const fields = dataFields(line, layout);
      if (fields === undefined) continue;
      return { ...line, text: fields.map((field) => decimalField(field, layout)).join(",") };
    }
  }
}
