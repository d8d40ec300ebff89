import type { Market } from "../market.ts";

/** One value of the user's own data. Times are in milliseconds since 1970 UTC. */
export interface KnownValue {
  readonly value: number;
  /** When its row first counted. The age of a series starts here, so a revision does not make old news fresh. */
  readonly sinceMs: number;
}

export interface Staleness {
  /** When the newest row first counted. */
  readonly sinceMs: number;
  readonly ageMs: number;
  /** The age that was allowed. */
  readonly limitMs: number;
}

/** One column of the user's own data, for one market. */
export interface OwnColumn {
  /**
   * The newest row that was known at a close, as it stood then. Closes mostly come in order, but may start again.
   * It never throws, and later rows never change its answer for a close.
   */
  at(closeMs: number): KnownValue | undefined;
  /** @returns undefined unless its newest row is overdue at a close */
  staleAt?(closeMs: number, staleAfterMs?: number): Staleness | undefined;
  /** Set once a column that was opened with `mayHoldText` has turned out to hold text. It then has no values. */
  readonly texts?: OwnTexts | undefined;
}

/** What a strategy asks for with `indicators.column`. */
export interface ColumnRequest {
  readonly name: string;
  readonly market: Market;
  /** The age from which its reader's entries are denied. By default it follows from the gaps between the rows. */
  readonly staleAfterMs: number | undefined;
  /** Set by a reader that takes numbers or text, whichever the file has. */
  readonly mayHoldText?: boolean;
  /** Set for a column that a table does not name, or gets with its gaps. Its age then denies nothing. */
  readonly isSpare?: boolean;
  /** Set by a table for a column of text beside the candles. Its values are then the texts' codes. */
  readonly isCoded?: boolean;
}

/** @throws {TypeError} if no source has the column; the message names the nearest one */
export type OpenColumn = (request: ColumnRequest) => OwnColumn;

/** The most texts that one call gives. A desk keeps at least so many. */
export const TEXTS_A_CALL_MAX = 1_000;

/** One text of your own data. */
export interface KnownText {
  readonly text: string;
  /** The time from when it became known until this close. */
  readonly ageMs: number;
}

/** One column of text, for one market. */
export interface OwnTexts {
  /** The newest texts that were known at a close and younger than `withinMs`, oldest first. */
  last(closeMs: number, count: number, withinMs: number): KnownText[];
}

/** What a strategy asks for with `indicators.texts`. */
export type TextsRequest = Pick<ColumnRequest, "name" | "market" | "staleAfterMs">;

/** @throws if no source has the column */
export type OpenTexts = (request: TextsRequest) => OwnTexts;
