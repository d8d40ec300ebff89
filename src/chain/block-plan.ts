import type { ExactAmount, Pool, Route, SwapAmounts } from "./uniswap/pool.ts";
import type { Position, TokenAmounts } from "./uniswap/position.ts";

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
  /** V2 only. */
  readonly tradesShares: boolean;
}

export interface PlannedSwap extends ExactAmount {
  /** A pool among its tokens stands for its shares. */
  readonly route: Route;
  readonly limit: bigint;
  readonly deadlineSeconds: number;
}

/** Opens or closes a V3 position. */
export interface PlannedChange {
  /** The pool's place among the planned ones. */
  readonly pool: number;
  /** Tells the sender's positions in the pool apart. */
  readonly order: number;
  readonly position: Position;
  /** The most to deposit. Undefined for a withdrawal. */
  readonly offered: TokenAmounts | undefined;
  readonly least: TokenAmounts;
}

export interface PlannedTransaction {
  /** The sender's key is derived from this name. */
  readonly sender: string;
  readonly priorityFeeWei: bigint;
  /** With neither, it is the empty transaction that replaces a canceled one. */
  readonly swap?: PlannedSwap;
  readonly change?: PlannedChange;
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
  readonly receipts: readonly Receipt[];
  /** In block 0. */
  readonly pools?: readonly { readonly state: Pool; readonly isBaseToken0: boolean }[];
}

/** A transaction that reverted or was empty has only `gas`. */
export interface Receipt {
  readonly gas: number;
  readonly swapped?: SwapAmounts;
  /** What went into a position, or came out of it besides its `fees`. */
  readonly moved?: TokenAmounts;
  readonly fees?: TokenAmounts;
}
