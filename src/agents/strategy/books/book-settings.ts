import { fields, numberThat, optional, valueThat } from "../../guard/shape.ts";

/** A strategy's `export const books`. */
export interface BookSettings {
  /** How often `onBook` is called, such as "100ms". Without it, at each change. */
  readonly every?: string;
  /** How many prices `agent.book` lists on each side. Default 10. */
  readonly levels?: number;
  /** Where a stop-loss at the exchange would lock the coins that quotes need, it waits at the desk instead. */
  readonly stopsAtDesk?: boolean;
  /** If false, a quote is canceled and placed anew even where the exchange could move it in one request. */
  readonly movesQuotes?: boolean;
}

export const DEFAULT_LEVELS = 10;
const LEVELS_MAX = 1000;
const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000 };

/** @returns milliseconds; undefined if it is no whole number of them */
export function parseEvery(every: unknown): number | undefined {
  const found = typeof every === "string" ? /^(\d{1,6}(?:\.\d{1,3})?) ?(ms|s|m)$/.exec(every) : null;
  if (found === null) return undefined;
  const everyMs = (Math.round(1000 * Number(found[1])) * UNIT_MS[found[2]]) / 1000;
  return Number.isInteger(everyMs) && everyMs > 0 ? everyMs : undefined;
}

export const BOOK_SETTINGS = fields<BookSettings>({
  every: optional(valueThat('a length such as "100ms" or "1s"', (every) => parseEvery(every) !== undefined)),
  stopsAtDesk: optional(valueThat("true or false", (value) => typeof value === "boolean")),
  movesQuotes: optional(valueThat("true or false", (value) => typeof value === "boolean")),
  levels: optional(
    numberThat(`a whole number from 1 to ${LEVELS_MAX}`, (n) => Number.isInteger(n) && n >= 1 && n <= LEVELS_MAX),
  ),
});
