import type { ExactAmount, Pool, SwapAmounts } from "./uniswap/pool.ts";

/** The decimals of every token on a run's chain. */
export const RUN_TOKEN_DECIMALS = 18;

/** A pool that a run's chain starts with. Tokens go by their symbols. */
export interface PlannedPool {
  readonly base: string;
  readonly quote: string;
  readonly amounts: readonly [base: bigint, quote: bigint];
  /** V3 only; see `NewPool`. */
  readonly fee: number | undefined;
  readonly tickRadius: number;
}

export interface PlannedSwap extends ExactAmount {
  /** The pool's place among the planned ones. */
  readonly pool: number;
  readonly zeroForOne: boolean;
  readonly limit: bigint;
  readonly deadlineSeconds: number;
}

export interface PlannedTransaction {
  /** The sender's key is derived from this name. */
  readonly sender: string;
  readonly priorityFeeWei: bigint;
  /** Undefined for the empty transaction that replaces a canceled swap. */
  readonly swap: PlannedSwap | undefined;
}

/** A block to be mined, with its transactions in order. Times count from the start of the run. */
export interface BlockPlan {
  readonly seconds: number;
  readonly baseFeeWei: bigint;
  readonly transactions: readonly PlannedTransaction[];
}

/** What the node made of a plan. Runs store it in their journals. */
export interface MinedBlock {
  /** 0 stands for the deployment. */
  readonly number: number;
  readonly stateRoot: string;
  /** `swapped` is left out if the transaction reverted or was no swap. */
  readonly receipts: readonly { readonly gas: number; readonly swapped?: SwapAmounts }[];
  /** In block 0. */
  readonly pools?: readonly { readonly state: Pool; readonly isBaseToken0: boolean }[];
}
