import type { BarReader } from "../bar-series.ts";
import type { Column } from "./series-values.ts";

/** The bars of one market that a backtest is still to play. */
export interface BarsAhead {
  /**
   * Gives the readers up to `countMax` bars that follow the one with this opening, as far as they are sure to come as they
   * are. It is one object each time, which a reader must not keep.
   */
  feed(openMs: number, countMax: number, readers: readonly BarReader[]): Block;
  /** Given where other runs have the same bars, from any first one to the end. */
  readonly columns: ColumnStore | undefined;
}

export interface ColumnStore {
  readonly hasRoom: boolean;
  get(key: string): SharedColumn | undefined;
  set(key: string, column: SharedColumn): void;
}

/** The bars after a first one for which formulas have been computed. */
export interface Block {
  readonly count: number;
  readonly sumOfCloses: number;
}

export interface SharedColumn extends Block {
  readonly values: Column;
}
