import { named } from "../../consensus/block.ts";
import type { Digest } from "../../consensus/digest.ts";
import type { Verifier } from "../../consensus/signature.ts";
import type { Proposal, StreamletMessage, Vote } from "../../consensus/streamlet/message.ts";
import { statementOf } from "../../consensus/streamlet/message.ts";
import { leaderOf } from "../../consensus/streamlet/rules.ts";
import { isSignedBy } from "../../consensus/streamlet/statement.ts";
import type { WireOracle } from "./wire-oracle.ts";

/** A proposal that reached a replica. */
interface Heard {
  readonly id: Digest;
  readonly proposal: Proposal;
}

/**
 * Tracks deliveries and checks whether a vote keeps the paper's rule: for the first proposal of the epoch's leader that
 * the replica has received, on a chain that is notarised.
 */
export class VoteRules {
  readonly #options: { readonly replicas: number; readonly oracle: WireOracle; readonly keys: Verifier };
  /** By replica and epoch, in order of delivery. */
  readonly #received = new Map<string, Heard[]>();
  /** By replica: the epoch of its last restart. Earlier messages may or may not have survived on disk. */
  readonly #restarts = new Map<number, number>();

  constructor(options: { readonly replicas: number; readonly oracle: WireOracle; readonly keys: Verifier }) {
    this.#options = options;
  }

  onDelivery(to: number, message: StreamletMessage): void {
    if (message.kind !== "proposal") return;
    const key = `${to}/${message.block.epoch}`;
    const received = this.#received.get(key) ?? [];
    this.#received.set(key, received);
    const { id } = named(message.block);
    if (!received.some((earlier) => earlier.id === id)) received.push({ id, proposal: message });
  }

  onRestart(replica: number, epoch: number): void {
    this.#restarts.set(replica, epoch);
  }

  /** @returns what is wrong with an honest replica's vote */
  complaint(vote: Vote, epoch: number): string | undefined {
    const { oracle } = this.#options;
    if (vote.epoch !== epoch) return `votes in epoch ${epoch} for one of epoch ${vote.epoch}`;
    if (oracle.proposerOf(vote.block) !== leaderOf(epoch, oracle.genesis, this.#options.replicas)) {
      return `votes for a block of a replica that does not lead`;
    }
    if (!oracle.isOnNotarisedChain(vote.block)) return `votes for a block on a chain that is not notarised`;
    if ((this.#restarts.get(vote.voter) ?? 0) >= epoch - 1) return undefined;
    for (const { id, proposal } of this.#received.get(`${vote.voter}/${vote.epoch}`) ?? []) {
      if (id === vote.block) return undefined;
      if (this.#isLeaders(proposal)) return `votes for a proposal that was not the first`;
    }
    return undefined;
  }

  #isLeaders({ block, signature }: Proposal): boolean {
    const { replicas, oracle, keys } = this.#options;
    if (block.proposer !== leaderOf(block.epoch, oracle.genesis, replicas)) return false;
    return isSignedBy(block.proposer, "proposal", { ...statementOf(named(block)), signature }, keys);
  }
}
