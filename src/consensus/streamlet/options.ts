import type { Nanos } from "../../core/units.ts";
import type { AccountMachine } from "../account-machine.ts";
import type { NamedBlock } from "../block.ts";
import type { Outcome } from "../client-messages.ts";
import type { ReplicaDisk } from "../disk.ts";
import type { MempoolLimits } from "../mempool.ts";
import type { Signer, Verifier } from "../signature.ts";
import type { Evidence } from "./evidence.ts";

export interface StreamletOptions {
  /** n = 3f + 1. They are numbered from 0; clients come behind them. */
  readonly replicas: number;
  /** Number of the chain, which decides its genesis block and its leader schedule. */
  readonly chain: number;
  /** Delta: how long a message takes at most once the network is well. An epoch lasts twice as long. */
  readonly deltaNs: Nanos;
  /** This replica's. */
  readonly signer: Signer;
  readonly replicaKeys: Verifier;
  readonly accountKeys: Verifier;
  readonly disk: ReplicaDisk;
  /** In its first state: the replica hands it every final transaction, those of before a crash too. */
  readonly machine: AccountMachine;
  readonly mempool?: MempoolLimits;
  readonly observer?: StreamletObserver;
}

/** Receives each of a replica's events once. State restored from disk after a crash is not reported. */
export interface StreamletObserver {
  /** A block is final and executed, with the outcomes of its transactions. */
  onFinal?(block: NamedBlock, outcomes: readonly Outcome[]): void;
  /** A replica was caught: proof that anyone can check. */
  onEvidence?(evidence: Evidence): void;
}
