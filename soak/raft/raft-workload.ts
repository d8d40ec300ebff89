import type { RaftMessage } from "../../src/consensus/raft/messages.ts";
import type { RaftReplicaOptions } from "../../src/consensus/raft/raft-replica.ts";
import type { Replica } from "../../src/consensus/replica.ts";

/** A trial's state machine, and the clients that use it. */
export interface RaftWorkload {
  /** A fresh machine for a starting replica. */
  machineOf(replica: number): Pick<RaftReplicaOptions, "machine" | "blocks">;
  clientAt(seat: number): Replica<RaftMessage>;
  start(): void;
  /** No more questions; those that are under way must still be answered. */
  finish(): void;
  /** Questions without an answer. @param leader whose state is the newest */
  pending(leader: number): number;
  /** The same for equal states. */
  stateOf(replica: number): number | string;
  /** Transactions that took effect. */
  readonly transactions: number;
  /** Looks at what can be judged at the end only. */
  check(): void;
}
