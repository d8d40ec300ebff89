import type { SeriesRow, SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";
import type { TextRow } from "../../desk/model/entries/own-texts-entry.ts";

/** The service that reads a desk's files of own data. Its answers are recorded, so a replay needs no file. */
export function ownDataService(desk: string): string {
  return `tradeswarm.ownData ${desk}`;
}

/** So many rows go into one answer, or one entry of the journal. */
export const ROWS_A_PAGE = 5_000;
export const TEXTS_A_PAGE = 100;

export interface SeriesName {
  readonly name: string;
  readonly symbol: string;
  /** Set if the column is read as text. */
  readonly isText?: true;
  /** Texts that were due by this time are not wanted. */
  readonly horizonMs?: number;
}

/** For the rows that a warm-up needs, and those that are not due yet. */
export interface HistoryQuestion extends SeriesName {
  readonly kind: "history";
  readonly window: SeriesWindow;
  readonly offset: number;
}

/** For the names of the columns that hold numbers. The answer is a list of them. */
export interface NamesQuestion {
  readonly kind: "names";
  /** Those that the strategy has had before. A fault in a file does not take them away. */
  readonly known: readonly string[];
}

/** For what has changed since the last such question. The answer waits a moment if nothing has. */
export interface NewsQuestion {
  readonly kind: "news";
  readonly nowMs: number;
  /** Further series to follow. */
  readonly added: readonly (SeriesName & { readonly id: string })[];
}

/** A series as its file has it: rows count by the file's rule. */
export interface SeriesReport {
  readonly rows: readonly SeriesRow[];
  /** In place of the rows, if it is read as text. */
  readonly texts?: readonly TextRow[];
  /** Set if numbers were asked for, and the column holds text. */
  readonly holdsText?: true;
  /** Why it cannot be read. */
  readonly fault: string | null;
  /** Sentences for the user, such as the rule. */
  readonly notes: readonly string[];
}

export interface HistoryAnswer extends SeriesReport {
  readonly hasMore: boolean;
  /** When the newest text was due that the history leaves out. */
  readonly horizonMs?: number;
}

export type NewsAnswer = readonly (SeriesReport & { readonly id: string })[];
