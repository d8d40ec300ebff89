import type { Nanos } from "../../core/units.ts";

/**
 * What a venue says of itself if its orders are swaps at a pool. Neither a stop nor a plain limit order can rest there, and
 * a swap trades its whole size at one average price, or not at all.
 */
export interface SwapTerms {
  /** The most by which an exit may trade worse than the pool's price for its size. */
  readonly exitSlippageMillionths: number;
  /** The usual time between two blocks. */
  readonly blockNs: Nanos;
  /** Whether the account is a wallet, on paper or live, and not one on a simulation's chain. */
  readonly hasWallet: boolean;
  /** Whether a reorganisation can undo a swap, or revive one that has failed. */
  readonly mayReorganise: boolean;
}

/** Why a swap has not traded, if only the price was against it. On paper, a pool's copy ends it as `iocRemainder`. */
const MISSES: ReadonlySet<string> = new Set(["swapWouldRevert", "swapReverted", "fokNotFillable", "iocRemainder"]);

/** Refusals of a wallet that go away by themselves. */
const WAITS: ReadonlySet<string> = new Set(["gasTooDear", "awaitsFinality"]);

/** Whether an order is an exit at a pool. To cancel it for another exit would only cost a block, and gas. */
export function isExitSwap(
  { market, cancelsOwn }: { readonly market: number; readonly cancelsOwn?: boolean | undefined },
  { markets }: { readonly markets: readonly { readonly swaps?: SwapTerms | undefined }[] },
): boolean {
  return cancelsOwn === true && markets[market].swaps !== undefined;
}

/** Whether a swap was sent or simulated, and has traded nothing because it was too late for its price. */
export function hasMissed({ status, reason }: { readonly status: string; readonly reason: string }): boolean {
  return MISSES.has(reason) || status === "expired";
}

/** Whether another swap of the same terms may well trade. */
export function isWorthRepeating(end: { readonly status: string; readonly reason: string }): boolean {
  return end.status !== "rejected" || hasMissed(end) || WAITS.has(end.reason);
}
