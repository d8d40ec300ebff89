import { decodePeerMessage } from "../agents/peers/peer-codec.ts";
import { PeerDirectory } from "../agents/peers/peer-directory.ts";
import type { PeerMessage } from "../agents/peers/peer-port.ts";
import type { PeerActors, PeerBank } from "../agents/peers/peer-router.ts";
import { PeerRouter } from "../agents/peers/peer-router.ts";
import type { Actor, ActorContext } from "../kernel/actor.ts";
import type { Kernel } from "../kernel/kernel.ts";
import { RecordKind } from "../model/record.ts";
import { agentNameOf, groupsOf } from "./scenario/groups.ts";
import { peers } from "./scenario/peers-schema.ts";
import type { Scenario } from "./scenario/schema.ts";

export function createPeerRouter(scenario: Scenario, actors: PeerActors, bank?: PeerBank): PeerRouter {
  const section = scenario.peers ?? peers.parse({});
  const groups = groupsOf(scenario).map(({ spec }) => spec);
  return new PeerRouter(new PeerDirectory(groups, section.groups), section, actors, bank);
}

/** In the market's run, a remote desk's first session stands for the desk. */
export function peerActorsOf({ desks }: Scenario, kernel: Kernel): PeerActors {
  const remote = new Set(desks.filter((desk) => desk.remote).map(({ name }) => name));
  return {
    actorOf: (host) => kernel.find(remote.has(host) ? agentNameOf(host, 1) : host),
    nameOf: (actor) => kernel.nameOf(actor),
  };
}

/** Stands in a kernel for the agents of other processes. Their messages enter as inputs, and so are journaled. */
export class PeerGateway implements Actor {
  /** Takes a message out of this process. @returns false if it cannot */
  outside: ((message: PeerMessage) => boolean) | undefined = undefined;
  readonly #router: PeerRouter;
  readonly #inner: Actor | undefined;

  /** @param inner handles all other messages */
  constructor(router: PeerRouter, inner?: Actor) {
    this.#router = router;
    this.#inner = inner;
  }

  onStart(context: ActorContext): void {
    this.#inner?.onStart?.(context);
  }

  onMessage(context: ActorContext, words: Int32Array, at: number): void {
    if (words[at] !== RecordKind.peerMessage) return this.#inner?.onMessage(context, words, at);
    if (context.sender < 0) return this.#router.forward(context, words, at);
    const message = decodePeerMessage(words, at);
    if (typeof message === "string" || this.outside?.(message) !== false) return undefined;
    return this.#router.counts.drop(message.from, "unreachable", `the connection to ${message.to} is down or full`);
  }
}
