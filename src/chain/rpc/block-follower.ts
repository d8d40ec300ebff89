import type { Hash } from "viem";

import { ChainError } from "../errors.ts";
import type { Endpoints, Header } from "./endpoints.ts";

export interface BlockFollowerOptions {
  readonly endpoints: Endpoints;
  /** A block is final once this many follow it. Left out, the chain's own `finalized` block counts. */
  readonly confirmations?: number | undefined;
  readonly log: (text: string) => void;
}

export interface ChainTip {
  readonly head: Header;
  readonly finalNumber: bigint;
}

/** Follows the chain by parent hashes, from the last final block to the head. */
export class BlockFollower {
  readonly #options: BlockFollowerOptions;
  readonly #hashes = new Map<bigint, Hash>();
  #tip: ChainTip | undefined;

  constructor(options: BlockFollowerOptions) {
    this.#options = options;
  }

  /** Moves to the current head, or changes nothing. @throws {ChainError} also if a final block has been replaced */
  async advance(): Promise<ChainTip> {
    const { endpoints, log } = this.#options;
    const old = this.#tip;
    const head = await endpoints.head();
    // A known block below the tip only means that an endpoint is a little behind.
    if (old !== undefined && (head.number < old.finalNumber || this.#hashes.get(head.number) === head.hash)) return old;
    const finalNumber = BigInt(Math.max(await this.#finalNumber(head), Number(old?.finalNumber ?? 0)));

    const branch = new Map([[head.number, head.hash]]);
    let first = head;
    while (first.number > finalNumber && this.#hashes.get(first.number - 1n) !== first.parentHash) {
      const parent = await endpoints.header(first.number - 1n);
      if (parent.hash !== first.parentHash) throw new ChainError(`block ${parent.number} changed while it was read`);
      first = parent;
      branch.set(first.number, first.hash);
    }
    if (old !== undefined && first.number <= finalNumber) await this.#checkFinal(old.finalNumber);
    if (old !== undefined && first.number <= old.head.number)
      log(`reorganisation of depth ${old.head.number - first.number + 1n} at block ${first.number}`);

    for (const number of this.#hashes.keys())
      if (number < finalNumber || number > head.number) this.#hashes.delete(number);
    for (const [number, hash] of branch) this.#hashes.set(number, hash);
    this.#tip = { head, finalNumber };
    return this.#tip;
  }

  /** Whether a block is the tip or one of its ancestors. */
  async isCanonical({ blockNumber, blockHash }: { blockNumber: bigint; blockHash: Hash }): Promise<boolean> {
    if (this.#tip === undefined || blockNumber > this.#tip.head.number) return false;
    return blockHash === (this.#hashes.get(blockNumber) ?? (await this.#options.endpoints.header(blockNumber)).hash);
  }

  async #checkFinal(number: bigint): Promise<void> {
    if ((await this.#options.endpoints.header(number)).hash !== this.#hashes.get(number))
      throw new ChainError(
        `block ${number} was final and has been replaced: the chain was reset, or needs more confirmations`,
      );
  }

  async #finalNumber(head: Header): Promise<number> {
    const { endpoints, confirmations } = this.#options;
    if (confirmations !== undefined) return Number(head.number) - confirmations;
    const answers = await endpoints.each("the finalized block", (client) => client.getBlock({ blockTag: "finalized" }));
    return Math.min(Number(head.number), ...answers.map(({ value }) => Number(value.number)));
  }
}
