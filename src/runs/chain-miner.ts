import type { MinedBlock } from "../chain/block-plan.ts";
import type { RunChain } from "../chain/local/run-chain.ts";
import { withChainPackages } from "../chain/packages.ts";
import type { ChainActor } from "../venues/pools/chain-actor.ts";

/** Mines a venue's blocks on a local node, which starts with the first request. */
export class ChainMiner {
  readonly service: string;
  readonly #actor: ChainActor;
  #chain: RunChain | undefined;
  #idle: Promise<unknown> = Promise.resolve();
  #isStopped = false;

  constructor(actor: ChainActor) {
    this.service = actor.service;
    this.#actor = actor;
  }

  /** A venue that has crashed may request a block twice. */
  block(number: number): Promise<MinedBlock> {
    const block = this.#idle.then(() => this.#mineUpTo(number));
    this.#idle = block.catch(() => undefined);
    return block;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#idle;
    await this.#chain?.stop();
  }

  /** A fork takes its early blocks from the journal, so the node has to catch up. */
  async #mineUpTo(number: number): Promise<MinedBlock> {
    const { plans, venue } = this.#actor;
    const { pools, log } = venue;
    const lazy = await withChainPackages("a local chain", () => import("../chain/local/run-chain.ts"));
    const chain = (this.#chain ??= await lazy.RunChain.start(pools.flatMap(({ curve }) => curve.planned ?? [])));
    while (chain.blocks.length <= number && !this.#isStopped) await chain.mine(plans[chain.blocks.length - 1]);
    const found = chain.blocks.at(log.blocks)?.stateRoot;
    if (log.stateRoot !== undefined && found !== log.stateRoot)
      throw new Error(`block ${log.blocks}: expected the recorded state root ${log.stateRoot}, found ${found}`);
    return chain.blocks[number];
  }
}
