import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import type { AccountMachine } from "../account-machine.ts";
import { LedgerAnswer } from "../account-machine.ts";
import type { BlockBody } from "../block-body.ts";
import { BLOCK_TRANSACTIONS_MAX } from "../block-body.ts";
import { nextNoncesAfter } from "../block-transactions.ts";
import { ClientDesk } from "../client-desk.ts";
import type { Outcome, Submission } from "../client-messages.ts";
import { OUTCOME_WORDS, readOutcome, writeOutcome } from "../client-messages.ts";
import type { MempoolLimits } from "../mempool.ts";
import { Mempool } from "../mempool.ts";
import type { ReplicaContext } from "../replica.ts";
import type { Verifier } from "../signature.ts";
import { isSigned } from "../transaction.ts";
import { membersOf } from "./configuration.ts";
import type { RaftMessage } from "./messages.ts";
import type { RaftNode } from "./raft-node.ts";
import type { WordReader, WordWriter } from "./word-stream.ts";

/** Options for Raft replicas that keep a ledger by ordering blocks of its transactions. */
export interface RaftBlocksOptions {
  /** The replicas' machine, which is one with accounts. */
  readonly machine: AccountMachine;
  readonly accountKeys: Verifier;
  /** How often a leader looks whether transactions wait for a block. */
  readonly intervalNs: Nanos;
  readonly mempool?: MempoolLimits;
  readonly observer?: RaftObserver;
}

/** Receives a replica's events. After a crash, entries still in the log are reported again. */
export interface RaftObserver {
  /** A block is committed and executed, with the outcomes of its transactions. */
  onFinal?(height: number, body: BlockBody, outcomes: readonly Outcome[]): void;
}

type Context = ReplicaContext<RaftMessage>;

/**
 * The pool of a replica and the blocks that it makes of it when it leads. Blocks stand in the log as entries, so what
 * is committed is final. Raft trusts its replicas, but not their clients: unsigned transactions are never executed.
 */
export class RaftBlocks {
  readonly mempool: Mempool;
  readonly #options: RaftBlocksOptions;
  readonly #clients = new ClientDesk();
  #height = 0;

  constructor(options: RaftBlocksOptions) {
    assert(options.intervalNs > 0, "blocks have an interval");
    this.#options = options;
    this.mempool = new Mempool(options.mempool);
  }

  get intervalNs(): Nanos {
    return this.#options.intervalNs;
  }

  /** Blocks executed so far. */
  get height(): number {
    return this.#height;
  }

  /** Takes a transaction from a client, and relays it to the other members, since any of them may lead next. */
  take(context: Context, node: RaftNode, { transaction }: Submission, from: number): void {
    if (!isSigned(transaction, this.#options.accountKeys)) return;
    const admission = this.mempool.add(transaction, this.#executed);
    const members = membersOf(node.configuration);
    if (members.includes(from)) return;
    const answer = admission === "nonce is used" ? this.#clients.answerTo(transaction) : undefined;
    if (answer !== undefined) context.send(from, answer);
    if (admission !== "added" && admission !== "known") return;
    this.#clients.register(transaction, from);
    // A known transaction was already relayed. During a membership change two replicas may not count each other as
    // members, and would relay it back and forth forever. If the relay was lost, the client tries another replica.
    if (admission === "known") return;
    for (const to of members) if (to !== context.self) context.send(to, { kind: "submission", transaction });
  }

  /** Has a leader propose a block of what waits, behind those that are under way. */
  propose(node: RaftNode): void {
    if (!node.takesCommands || this.mempool.size === 0) return;
    const { log } = node.state;
    const underWay = log.between(log.applied + 1, log.lastIndex).flatMap(({ command }) => {
      return command.kind === "block" ? [command.body] : [];
    });
    const { machine } = this.#options;
    const next = nextNoncesAfter(underWay, this.#executed);
    const body = this.mempool.select(BLOCK_TRANSACTIONS_MAX, next, (account) => machine.feeBudget(account));
    if (body.length > 0) node.propose({ kind: "block", body });
  }

  /** Executes a committed block. */
  execute(context: Context, body: BlockBody): void {
    const { machine, accountKeys, observer } = this.#options;
    const height = ++this.#height;
    const signed = body.filter((transaction) => this.mempool.has(transaction) || isSigned(transaction, accountKeys));
    const outcomes: Outcome[] = [];
    for (const { words } of signed) {
      const result = machine.apply(words, 0);
      // A transaction with a wrong nonce changed nothing, and may be resubmitted.
      if (result !== LedgerAnswer.wrongNonce) outcomes.push({ kind: "outcome", words, height, result });
    }
    this.mempool.removeUsed(signed, this.#executed);
    observer?.onFinal?.(height, signed, outcomes);
    for (const outcome of outcomes) {
      const client = this.#clients.take(outcome);
      if (client !== undefined) context.send(client, outcome);
    }
  }

  get words(): number {
    return 2 + OUTCOME_WORDS * this.#clients.lastOutcomes.size;
  }

  /**
   * Snapshot state beside the machine's: a client may request an outcome after every replica that knew it has crashed.
   */
  write(writer: WordWriter): void {
    const { lastOutcomes } = this.#clients;
    writer.word(this.#height);
    writer.word(lastOutcomes.size);
    const words = new Int32Array(OUTCOME_WORDS);
    for (const outcome of lastOutcomes.values()) {
      writeOutcome(outcome, words, 0);
      writer.all(words);
    }
  }

  restore(reader: WordReader): void {
    this.#height = reader.count();
    const count = reader.count();
    for (let i = 0; i < count; i++) {
      const outcome = readOutcome(reader.block(OUTCOME_WORDS), 0);
      assert(outcome !== undefined, "a snapshot holds whole outcomes");
      this.#clients.take(outcome);
    }
  }

  readonly #executed = (account: number): number => this.#options.machine.nextNonce(account);
}
