import type { Nanos } from "../../core/units.ts";
import type { RunningAgent } from "../port.ts";
import type { NewPeerMessage, PeerMessage } from "./peer-port.ts";

/** Writes and reads the messages of one type. */
export interface MessageType<Content> {
  of(content: Content, ttlNs?: Nanos): NewPeerMessage<Content>;
  /** @returns the content; undefined for another type, and for content that fails the check, which is counted */
  read(agent: RunningAgent, message: PeerMessage): Content | undefined;
}

/**
 * Ties a type's name to a check of its content, since a peer may send anything.
 * @param problemOf says what is wrong with a content; undefined if nothing is
 * @example
 * const BID = messageType<number>("bid", (content) => (Number.isInteger(content) ? undefined : "expected ticks"));
 */
export function messageType<Content>(
  type: string,
  problemOf: (content: unknown) => string | undefined,
): MessageType<Content> {
  return {
    of: (content, ttlNs) => (ttlNs === undefined ? { type, content } : { type, content, ttlNs }),
    read: (agent, message) => {
      if (message.type !== type) return undefined;
      const problem = problemOf(message.content);
      if (problem === undefined) return message.content as Content;
      agent.peers.reject(message, problem.replace(/^(\.|: )/, ""));
      return undefined;
    },
  };
}
