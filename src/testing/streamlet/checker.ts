import type { AccountLedger } from "../../consensus/ledger/account-ledger.ts";
import type { NamedBlock } from "../../consensus/block.ts";
import type { Outcome } from "../../consensus/client-messages.ts";
import type { Digest } from "../../consensus/digest.ts";
import type { Verifier } from "../../consensus/signature.ts";
import type { Evidence } from "../../consensus/streamlet/evidence.ts";
import { isProof } from "../../consensus/streamlet/evidence.ts";
import type { StreamletMessage } from "../../consensus/streamlet/message.ts";
import { statementOf } from "../../consensus/streamlet/message.ts";
import type { StreamletReplica } from "../../consensus/streamlet/replica.ts";
import type { Statement } from "../../consensus/streamlet/statement.ts";
import { statementKey } from "../../consensus/streamlet/statement.ts";
import { named } from "../../consensus/block.ts";
import { isSigned, TransactionWord } from "../../consensus/transaction.ts";
import type { VoteRules } from "./vote-rules.ts";
import type { WireOracle } from "./wire-oracle.ts";

/** A property that does not hold. */
export class StreamletCheckError extends Error {
  override readonly name = "StreamletCheckError";
  /** Its name, without what broke it. */
  readonly property: string;

  constructor(property: string, message: string) {
    super(message);
    this.property = property;
  }
}

const UNKNOWN = "";

/** A final block as one replica has it, and the state after it. */
interface Final {
  readonly id: Digest;
  readonly hash: string;
}

/** An honest replica's state and time when it sends a message. */
export interface Sender {
  /** Its synced disk contents. */
  readonly disk: { holds(message: StreamletMessage): boolean };
  readonly epoch: number;
}

export interface CheckerOptions {
  readonly oracle: WireOracle;
  readonly voteRules: VoteRules;
  /** Of the replicas. */
  readonly keys: Verifier;
  readonly accounts: Verifier;
  readonly isLiar: (replica: number) => boolean;
  readonly forks: "are a bug" | "are expected";
}

/** Watches a cluster from outside, and throws at the first thing that may never happen. */
export class StreamletChecker {
  /** Heights at which two honest replicas made different blocks final. */
  readonly forkedHeights = new Set<number>();
  readonly culprits = new Set<number>();
  readonly #options: CheckerOptions;
  /** By replica, then by height from 1 on. */
  readonly #finals = new Map<number, Final[]>();
  /** By height: what the first replica there made final. */
  readonly #first: Final[] = [];
  /** What honest replicas have sent, by replica, kind and epoch. */
  readonly #stated = new Map<string, string>();
  readonly #reported = new Set<string>();

  constructor(options: CheckerOptions) {
    this.#options = options;
  }

  /** An honest replica sends something. */
  onSend(from: number, message: StreamletMessage, { disk, epoch }: Sender): void {
    const stated = ownStatement(from, message);
    if (stated === undefined) return;
    const key = `${from}/${message.kind}/${stated.epoch}`;
    const text = statementKey(stated);
    const before = this.#stated.get(key);
    if (before !== undefined && before !== text)
      fail("one statement an epoch", `${from}, which is honest, says two things: ${message.kind} ${text}`);
    // A proposal may be resent to replicas that missed it. A vote comes once, also when a crash came after it.
    if (before !== undefined && message.kind === "vote")
      fail("one vote an epoch", `${from}, which is honest, votes twice: ${text}`);
    this.#stated.set(key, text);
    const complaint = message.kind === "vote" ? this.#options.voteRules.complaint(message, epoch) : undefined;
    if (complaint !== undefined) fail("the rule of votes", `${from}, which is honest, ${complaint}`);
    if (!disk.holds(message)) fail("durable votes", `${from} sends a ${message.kind} that it would forget in a crash`);
  }

  /** A replica made a block final, and executed it. */
  onFinal(replica: number, { id, block }: NamedBlock, machine: AccountLedger): void {
    const finals = this.#finals.get(replica) ?? [];
    this.#finals.set(replica, finals);
    if (block.height !== finals.length + 1)
      fail("final blocks in order", `${replica} reports height ${block.height} after ${finals.length}`);
    if (!this.#options.oracle.isFinal(id))
      fail("final by three consecutive epochs", `${replica} made a block final that is not: height ${block.height}`);
    if (!block.transactions.every((transaction) => isSigned(transaction, this.#options.accounts))) {
      fail(
        "every transaction is signed",
        `${replica} executed a transaction that its account has not signed: height ${block.height}`,
      );
    }
    const final = { id, hash: machine.hash() };
    finals.push(final);
    this.#compare(replica, block.height, final);
  }

  /** A replica was rebuilt from its disk. */
  onRestart(replica: number, { chain }: StreamletReplica, machine: AccountLedger): void {
    const reported = this.#finals.get(replica) ?? [];
    const restored = chain.tree.final.slice(1);
    if (restored.length < reported.length)
      fail("no final block is reverted", `${replica} forgot final blocks: ${restored.length} of ${reported.length}`);
    for (const [place, { id }] of reported.entries()) {
      if (restored[place].id !== id)
        fail("no final block is reverted", `${replica} has another final block at height ${place + 1} after a crash`);
    }
    for (const { id, block } of restored) {
      if (!this.#options.oracle.isFinal(id))
        fail("final by three consecutive epochs", `${replica} restored a final block that is not: ${block.height}`);
    }
    const last = reported.at(-1);
    if (restored.length > reported.length || last === undefined) {
      // Blocks synced just before the crash were never reported; only their last state is known.
      for (const { id } of restored.slice(reported.length)) reported.push({ id, hash: UNKNOWN });
    } else if (last.hash !== UNKNOWN && last.hash !== machine.hash()) {
      fail("equal states at equal height", `${replica} has another state at height ${reported.length} after a crash`);
    }
    if (reported.length > 0)
      reported[reported.length - 1] = { id: reported[reported.length - 1].id, hash: machine.hash() };
    this.#finals.set(replica, reported);
    for (const [place, final] of reported.entries()) this.#compare(replica, place + 1, final);
  }

  onEvidence(finder: number, evidence: Evidence): void {
    const { culprit, kind } = evidence;
    if (!this.#options.isLiar(culprit))
      fail("only the guilty are accused", `${finder} accuses ${culprit}, which is honest, of ${kind}`);
    if (!isProof(evidence, this.#options.keys))
      fail("evidence is proof", `${finder} accuses ${culprit} of ${kind} without proof`);
    const key = `${finder}/${culprit}/${kind}`;
    if (this.#reported.has(key)) fail("evidence is reported once", `${finder} accuses ${culprit} of ${kind} twice`);
    this.#reported.add(key);
    this.culprits.add(culprit);
  }

  /** A replica that crashed has forgotten what it reported. */
  onCrash(replica: number): void {
    for (const key of this.#reported) if (key.startsWith(`${replica}/`)) this.#reported.delete(key);
  }

  /** A client is notified that a transaction is final. */
  onOutcome(from: number, outcome: Outcome, account: number): void {
    if (this.#options.isLiar(from)) return;
    if (outcome.words[TransactionWord.account] !== account)
      fail("clients receive only their own outcomes", `${from} sends a client another account's outcome`);
    if (outcome.height > this.finalHeight(from))
      fail("clients receive only final outcomes", `${from} notified a client before it was final`);
  }

  finalHeight(replica: number): number {
    return this.#finals.get(replica)?.length ?? 0;
  }

  #compare(replica: number, height: number, final: Final): void {
    const first = this.#first[height];
    if (first === undefined) {
      this.#first[height] = final;
      return;
    }
    if (first.id !== final.id) {
      if (this.#options.forks === "are a bug")
        fail("no fork", `${replica} made another block final at height ${height}`);
      this.forkedHeights.add(height);
    } else if (first.hash !== final.hash && first.hash !== UNKNOWN && final.hash !== UNKNOWN) {
      fail("equal states at equal height", `${replica} has another state at height ${height}`);
    }
  }
}

/** The statement that a replica signs itself. */
function ownStatement(from: number, message: StreamletMessage): Statement | undefined {
  if (message.kind === "vote") return message.voter === from ? message : undefined;
  if (message.kind !== "proposal" || message.block.proposer !== from) return undefined;
  return statementOf(named(message.block));
}

function fail(property: string, message: string): never {
  throw new StreamletCheckError(property, message);
}
