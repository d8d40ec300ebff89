import type { Nanos } from "../../core/units.ts";
import type { BlockBody } from "../block-body.ts";
import type { SignedTransaction } from "../transaction.ts";
import type { Chain } from "./chain.ts";
import type { TreeBlock } from "./tree-block.ts";

/** The actions available to a strategy. */
export interface StrategyActions {
  readonly chain: Chain;
  /** Sends a block to all peers, or to all but its sender. */
  publish(block: TreeBlock, except?: number): void;
  /** Takes a transaction into the own pool and sends it to all peers. */
  submit(transaction: SignedTransaction): void;
}

/** A miner's policy: when to publish its blocks, and which block to extend. */
export interface Strategy {
  mineOn(chain: Chain): TreeBlock;
  /** The tip that may be announced to peers. */
  publicTip(chain: Chain): TreeBlock;
  /** Transactions for the next block, instead of the pool's best. */
  draft?(chain: Chain): BlockBody | undefined;
  /** The timestamp that it claims for the next block, instead of its clock's. It must be later than the parent's. */
  claimedTimeNs?(parent: TreeBlock, nowNs: Nanos): Nanos;
  onMined(actions: StrategyActions, mined: TreeBlock): void;
  /** Blocks of others joined the tree, parents first. */
  onHeard(actions: StrategyActions, received: readonly TreeBlock[], from: number): void;
}

/** Mines upon the heaviest chain, and publishes each block at once. */
export const honest: Strategy = {
  mineOn: (chain) => chain.tip,
  publicTip: (chain) => chain.tip,
  onMined: (actions, mined) => actions.publish(mined),
  onHeard(actions, received, from) {
    // A branch that is not the heaviest does not concern the others; if it grows, its new tip is announced.
    const { tip } = actions.chain;
    if (received.includes(tip)) actions.publish(tip, from);
  },
};
