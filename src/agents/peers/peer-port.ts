import type { Nanos } from "../../core/units.ts";
import type { PeerDropCause } from "./peer-counts.ts";

/** A message as an agent sends it. */
export interface NewPeerMessage<Content = unknown> {
  /** Tells the receiver how to read the content; 1 to 64 characters. */
  readonly type: string;
  /** Any value that JSON can hold. */
  readonly content?: Content;
  /** Time to live: a message that is older when its turn comes is dropped. The scenario's `peers.ttl` if left out. */
  readonly ttlNs?: Nanos;
}

/** A message from another agent. */
export interface PeerMessage<Content = unknown> {
  /** The sender's name, which cannot be forged. */
  readonly from: string;
  /** The agent or group that it was sent to. */
  readonly to: string;
  readonly type: string;
  readonly content?: Content;
  /** Both by the sender's clock. */
  readonly sentNs: Nanos;
  readonly expiresNs: Nanos;
}

/** What an agent knows and reports about the swarm. */
export interface AgentPeers {
  /** The agents that a name stands for, in the scenario's order; none if it is unknown. */
  members(group: string): readonly string[];
  /** Counts a received message as unreadable in the run's summary. */
  reject(message: PeerMessage, reason: string): void;
  /** Adds to one of the agent's own figures in the run's summary. */
  tally(figure: string, amount: number): void;
  /** Says for the dashboard why the agent no longer trusts a peer; without a reason, that it does again. */
  distrust(peer: string, reason: string | undefined): void;
  /** Pays another agent cash, in ticks times lots of the payer's market. @returns false, and counts why, if it cannot */
  pay(to: string, tickLots: number): boolean;
  /** Only for built-in agents with accounts of their own. */
  readonly clearing?: Clearing | undefined;
}

/** A sale between two agents, away from any venue. */
export interface Delivery {
  readonly from: string;
  readonly to: string;
  readonly lots: number;
  readonly priceTicks: number;
}

export interface Clearing {
  /** Lots and cash change hands together, once both parties have given the same instruction. */
  instruct(delivery: Delivery): void;
  /** Net lots that the agent has received, which its `position` leaves out. */
  receivedLots(): number;
}

/** One agent's access to its peers. */
export interface PeerPort extends AgentPeers {
  send(to: string, message: NewPeerMessage): void;
  readonly inbox?: OwnInbox;
  /** For an error about an unknown one. */
  readonly groupNames?: () => readonly string[];
}

/** For an agent whose messages wait once more after their delivery, since its handlers run in another process. */
export interface OwnInbox {
  /** How many may wait. */
  readonly max: number;
  /** Counts a delivered message as dropped instead. */
  drop(message: PeerMessage, cause: PeerDropCause, detail: string): void;
}

/** For an agent that is alone, as in a backtest. */
export const NO_PEERS: PeerPort = {
  members: () => [],
  reject: () => undefined,
  tally: () => undefined,
  distrust: () => undefined,
  pay: () => false,
  send: () => undefined,
};
