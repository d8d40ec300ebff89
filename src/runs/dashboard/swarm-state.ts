import type { About } from "../../desk/model/agent-names.ts";

/** What the agents of a run have told and think of each other. */
export interface SwarmView {
  /** For each sender, receiver and type: how many messages, and the last one as a sentence. */
  readonly talks: readonly Talk[];
  /** Messages for which `talks` has no room. */
  readonly unlisted: number;
  /** By the peer that is distrusted: by how many, the first few of them, and one's reason. */
  readonly distrusted: readonly { peer: string; count: number; by: readonly string[]; reason: string }[];
  /** Members of coalitions, with their Shapley values in ticks times lots. */
  readonly shares: readonly { agent: string; deals: number; tickLots: number }[];
}

/** Its member and symbol are the sender's. */
export interface Talk extends About, Readonly<Record<"from" | "to" | "type" | "text", string>> {
  readonly count: number;
  /** Orders that the receiver sent while it handled these messages. */
  readonly orders: number;
  readonly timeNs: number;
}
