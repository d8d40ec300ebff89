// A strategy as a table is a function from candles to rows of signals or weights. The function is in Python, in
// python/src/tradeswarm/tables/, and what its rows mean is decided in this folder.
import type { PlainExits } from "../../new-order.ts";
import type { TradeOptions } from "../strategy-calls.ts";
import type { Candles, SignalTable, WeightTable } from "./table-rows.ts";

/** How long one call of the function may take. Its first one may import or compile. */
export const TABLE_MS_MAX = 120_000;

/** What a table's class says about all of its orders. */
export interface TableTerms {
  readonly size: Pick<TradeOptions, "qty" | "value" | "equity" | "risk">;
  readonly exits?: PlainExits;
  readonly exitsOnlyInProfit: boolean;
  /** That of `target`. */
  readonly tolerance: number;
}

/** What the reply to `make` says of a table. */
export interface MadeTable {
  readonly terms: TableTerms;
  /** The names and short texts in its code and parameters. Some columns are made only if they are among them. */
  readonly words: readonly string[];
  /** The other markets that a table of signals reads, in any spelling. */
  readonly reads?: readonly string[];
  /** What a file that was written for another program says beyond that. */
  readonly declared?: unknown;
}

/** The tables of one backtest, or of one member of a swarm, as their checks need them. */
export interface TableJob {
  readonly parameters: unknown;
  readonly candles: readonly Candles[];
  /** Rows that close by this time are not traded. */
  readonly startMs: number;
  /** The columns that were made beforehand, in which no cut can find a leak. */
  readonly ownColumns: readonly string[];
}

export interface TableOutcome {
  readonly severity: "critical" | "warning" | "not checked" | "passed";
  readonly sentence: string;
  /** Set if the check was brief, to keep to its budget. */
  readonly kind?: "shortened";
}

export interface TableOutcomes {
  readonly lookAhead: TableOutcome;
  readonly warmUp: TableOutcome;
  /** Those of the job's own columns on which a decision depends. */
  readonly usedColumns: readonly string[];
}

export interface CallOptions {
  /** It can only raise `TABLE_MS_MAX`. */
  readonly timeoutMs?: number | undefined;
}

export interface CheckDepth {
  readonly isThorough: boolean;
  /** Set if the check must be brief. It ends the sentences that say so. */
  readonly budgetAdvice?: string | undefined;
}

/** The function of a table's file, for a backtest. Each call waits for Python. @throws {UserError} if that fails */
export interface TableSource {
  /** Whether the last failure was that of another variant than the one that was asked for. */
  readonly hasFailedAhead?: boolean;
  /** Names the parameters that will be asked for next, in their order, so that their tables are ready by then. */
  computeAhead?(variants: readonly unknown[]): void;
  made(parameters: unknown): MadeTable;
  signals(parameters: unknown, candles: Candles, options: CallOptions & { readonly hasPlots: boolean }): SignalTable;
  weights(parameters: unknown, candles: readonly Candles[], options: CallOptions): WeightTable;
  /** Hands over all markets of the run, so that the function can read the others. */
  offer(parameters: unknown, candles: readonly Candles[]): void;
  /**
   * Has the strategy with handlers that was made last compute its columns from the markets that were offered.
   * `isPlain` promises that only an order or an exit within a candle's range can change a long position or the cash.
   */
  computeColumns(options: CallOptions & { readonly isPlain: boolean }): void;
  /** Computes the tables again on what a desk would see. */
  check(job: TableJob, depth: CheckDepth): TableOutcomes;
  /** Asks a Freqtrade file about the backtest that has just ended. See src/runs/freqtrade/why.ts. */
  why(
    parameters: unknown,
    run: object,
  ): readonly { readonly severity: "warning" | "note"; readonly sentence: string }[];
}
