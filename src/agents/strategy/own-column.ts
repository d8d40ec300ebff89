import type { Market } from "../market.ts";

/** One value of the user's own data. Times are in milliseconds since 1970 UTC. */
export interface KnownValue {
  readonly value: number;
  /** When its row first counted. The age of a series starts here, so a revision does not make old news fresh. */
  readonly sinceMs: number;
}

/** One column of the user's own data, for one market. */
export interface OwnColumn {
  /**
   * The newest row that was known at a close, as it stood then. Closes mostly come in order, but may start again.
   * It never throws, and later rows never change its answer for a close.
   */
  at(closeMs: number): KnownValue | undefined;
}

/** What a strategy asks for with `indicators.column`. */
export interface ColumnRequest {
  readonly name: string;
  readonly market: Market;
  /** The age at which the host warns. By default it follows from the gaps between the rows. */
  readonly staleAfterMs: number | undefined;
}

/** @throws {TypeError} if no source has the column; the message names the nearest one */
export type OpenColumn = (request: ColumnRequest) => OwnColumn;
