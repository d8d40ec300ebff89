// What a table's function gets in a backtest, and what it gives.
import type { Market } from "../../market.ts";
import type { Adjustment } from "../adjustment.ts";

/** What Python must know to make an index of a market's row times. */
export interface RowClock {
  readonly timeZone: string;
  /** Whether the row times are dates, each written as its midnight in UTC. If not, they are the bars' openings. */
  readonly hasDates: boolean;
}

/** What the numbers of a column beside the candles stand for. A text travels as its code. */
export type ColumnForm =
  | { readonly kind: "numbers" | "flags" }
  | { readonly kind: "texts"; readonly textsByCode: readonly (readonly [code: number, text: string])[] };

/** All closed bars of a market up to the end of a backtest's period. */
export interface Candles extends RowClock {
  readonly market: Market;
  /** As the strategy calls the market. */
  readonly symbol: string;
  readonly openMs: Float64Array;
  readonly closeMs: Float64Array;
  /** The time of each bar's row, by `rowTimesOf`. */
  readonly rowMs: Float64Array;
  /** Whether it has no prices after its last bar. If not, it is only closed then. */
  readonly isDelisted: boolean;
  /** Four prices and the volume, as they were at each close, and then the other columns. */
  readonly columns: ReadonlyMap<string, Float64Array>;
  /** Of the columns that stand beside the candles in their files. */
  readonly forms: ReadonlyMap<string, ColumnForm>;
  /** Each restates the rows before its own. */
  readonly adjustments: readonly (Adjustment & { readonly row: number })[];
}

/** Texts by row. */
export interface TagColumn {
  readonly texts: readonly string[];
  /** Each row's place in `texts`, or -1. */
  readonly codes: Float64Array;
}

/** It has a row for each of the candles. */
export interface SignalTable {
  readonly flags: Uint8Array;
  /** In the prices of their own rows, whatever splits follow. NaN is none. */
  readonly stopPrice?: Float64Array | undefined;
  readonly profitPrice?: Float64Array | undefined;
  readonly enterTag?: TagColumn | undefined;
  readonly exitTag?: TagColumn | undefined;
  /** Empty unless they were asked for. */
  readonly plots: ReadonlyMap<string, Float64Array>;
  readonly notice?: string | undefined;
}

/** It has only the rows with weights. */
export interface WeightTable {
  readonly rowMs: Float64Array;
  /** Row after row, with one for each market. */
  readonly weights: Float64Array;
  /** The rows that were all NaN, and so left something held. */
  readonly blankRows?: { readonly count: number; readonly firstMs: number } | undefined;
}

/** The decisions of one agent of a backtest, computed before it starts. */
export interface WholeTable {
  /** Of its only market, or for weights of all. */
  readonly candles: readonly Candles[];
  readonly rows: SignalTable | WeightTable;
  /** False if its handler must see every bar. */
  readonly maySkip: boolean;
}
