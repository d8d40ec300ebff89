import { formatDuration } from "../../core/duration.ts";
import { exactJson } from "../../core/exact-json.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { ActorContext } from "../../kernel/actor.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { StructuredWord, notJsonProblem, structuredLength } from "../../model/structured.ts";
import type { AgentSignal, NewSignal } from "../agent-desk.ts";
import { PEER_MESSAGE_BYTES_MAX, decodePeerMessage } from "./peer-codec.ts";
import { PeerCounts, paidFigure } from "./peer-counts.ts";
import type { PeerDirectory } from "./peer-directory.ts";
import type { InboxLimits } from "./peer-inbox.ts";
import { PeerInbox } from "./peer-inbox.ts";
import type { Clearing, OwnInbox, PeerMessage, PeerPort } from "./peer-port.ts";
import { NEVER_NS } from "../../core/instants.ts";

export interface PeerLimits extends InboxLimits {
  readonly messagesPerSecondMax: number;
  readonly ttl: Nanos;
}

/** The actors of one kernel, as the router needs them. */
export interface PeerActors {
  /** The actor of an agent or desk, or the gateway to the process where it runs. */
  actorOf(host: string): number;
  nameOf(actor: number): string;
}

/** Keeps the agents' cash. */
export interface PeerBank {
  /** @returns why the payment was refused, if it was */
  pay(from: string, to: string, tickLots: number): string | undefined;
  clearingOf?(agent: string, onRefused: (reason: string) => void): Clearing;
}

const NO_BANK: PeerBank = { pay: () => "the agents of a desk have no accounts of their own" };

/** An actor that carries agents. */
export interface PeerRecipient {
  /** @returns false if the agent has no handler for it */
  deliverPeerMessage(agent: string, message: PeerMessage): boolean;
}

/** Sees what agents tell and think of each other. */
export interface SwarmWitness {
  /** Also called for notes. The content is valid during the call only. */
  onTold(message: Pick<PeerMessage, "from" | "to" | "type" | "content">): void;
  /** Called when a signal is published, and before each follower gets it. */
  onSignal(told: { readonly from: string; readonly to: string; readonly signal: NewSignal | AgentSignal }): void;
  onDistrust(opinion: { readonly agent: string; readonly peer: string; readonly reason: string | undefined }): void;
}

/** A resolved name of an agent or a group. */
interface Address {
  readonly members: readonly string[];
  readonly byActor: ReadonlyMap<number, readonly string[]>;
  /** Of an agent: its actor; undefined for a group. */
  readonly actor: number | undefined;
  /** Of an agent: the time up to which it has used its send budget. */
  spentUntilNs: Nanos;
}

const ENCODER = new TextEncoder();
const BYTES_PER_MESSAGE = 1024;

/** Carries messages between the agents of one kernel, and drops and counts those that break a rule. */
export class PeerRouter {
  readonly counts = new PeerCounts();
  witness: SwarmWitness | undefined;
  readonly #directory: PeerDirectory;
  readonly #limits: PeerLimits;
  readonly #actors: PeerActors;
  readonly #bank: PeerBank;
  readonly #ownInbox: OwnInbox;
  readonly #groupNames = (): string[] => this.#directory.groupNames;
  readonly #addresses = new Map<string, Address>();
  readonly #inboxes = new Map<number, PeerInbox>();
  /** The message being sent; all zeros in between. */
  readonly #words = new Int32Array(RECORD_WORDS + PEER_MESSAGE_BYTES_MAX / 4);
  readonly #text = new Uint8Array(this.#words.buffer, 4 * StructuredWord.text, PEER_MESSAGE_BYTES_MAX);

  constructor(directory: PeerDirectory, limits: PeerLimits, actors: PeerActors, bank = NO_BANK) {
    this.#directory = directory;
    this.#limits = limits;
    this.#actors = actors;
    this.#bank = bank;
    this.#ownInbox = {
      max: limits.inboxMax,
      drop: ({ from }, cause, detail) => {
        this.counts.delivered--;
        this.counts.drop(from, cause, detail);
      },
    };
  }

  /** The port of one agent. It fills in the sender, so an agent cannot write under another name. */
  portOf(from: string, acting: () => ActorContext): PeerPort {
    return {
      send: (to, { type, content, ttlNs = this.#limits.ttl }) => {
        const context = acting();
        const sentNs = context.nowNs;
        const expiresNs = Math.min(sentNs + ttlNs, NEVER_NS);
        this.#send(context, { from, to, type, content, sentNs, expiresNs }, undefined);
      },
      members: (group) => this.#resolve(group)?.members ?? [],
      reject: (message, reason) => {
        const sender = this.#resolve(message.from)?.actor === undefined ? from : message.from;
        this.counts.drop(sender, "unreadable", `${from} cannot read ${message.type}: ${reason}`);
      },
      tally: (figure, amount) => this.counts.tally(from, figure, amount),
      distrust: (peer, reason) => {
        if (this.#resolve(peer) !== undefined) this.witness?.onDistrust({ agent: from, peer, reason });
      },
      inbox: this.#ownInbox,
      groupNames: this.#groupNames,
      clearing: this.#bank.clearingOf?.(from, (reason) => this.counts.drop(from, "unpaid", reason)),
      pay: (to, tickLots) => {
        const refusal = this.#bank.pay(from, to, tickLots);
        if (refusal !== undefined) this.counts.drop(from, "unpaid", refusal);
        else this.counts.tally(from, paidFigure(to), tickLots);
        return refusal === undefined;
      },
    };
  }

  /** The name of the actor that carries an agent: its desk's or its own. Undefined for a name that is no agent's. */
  hostOf(agent: string): string | undefined {
    return this.#resolve(agent)?.actor === undefined ? undefined : (this.#directory.hostOf(agent) ?? agent);
  }

  /** For a gateway: sends on what its process wrote. That process has served its own agents already. */
  forward(context: ActorContext, words: Int32Array, at: number): void {
    const message = this.#read(context.self, words, at);
    if (message !== undefined) this.#send(context, message, context.self);
  }

  /** Decides whether a message may wait for a busy actor; see `Actor.admits`. */
  admits(context: ActorContext, at: number): boolean {
    // A crash empties a mailbox without notice.
    if (context.waiting === 0 && this.#inboxes.size > 0) this.#inboxes.delete(context.self);
    if (context.words[at] !== RecordKind.peerMessage) return true;
    const message = decodePeerMessage(context.words, at);
    if (typeof message === "string") return true;
    const inbox = this.#inboxes.get(context.self) ?? new PeerInbox(this.#limits);
    this.#inboxes.set(context.self, inbox);
    if (inbox.put(message)) return true;
    this.counts.drop(message.from, "inboxFull", `${context.name} has no room for ${message.type}`);
    return false;
  }

  /** Hands a message to each addressed agent of the acting actor. */
  receive(context: ActorContext, at: number, recipient: PeerRecipient): void {
    const message = this.#read(context.sender, context.words, at);
    if (message === undefined) return;
    const { from, to, type, expiresNs } = message;
    this.#inboxes.get(context.self)?.take(message);
    if (context.nowNs > expiresNs) {
      const late = formatDuration(Math.ceil(context.nowNs - Math.max(0, expiresNs)));
      this.counts.drop(from, "expired", `${type} reached ${context.name} ${late} too late`);
      return;
    }
    const agents = this.#resolve(to)?.byActor.get(context.self) ?? [];
    for (const agent of agents) {
      if (agent === from) continue;
      this.witness?.onTold({ from, to: agent, type, content: message.content });
      // An agent may change what it receives.
      if (recipient.deliverPeerMessage(agent, agents.length > 1 ? structuredClone(message) : message))
        this.counts.delivered++;
      else this.counts.drop(from, "unhandled", `${agent} has no onPeerMessage for ${type}`);
    }
  }

  #send(context: ActorContext, message: PeerMessage, skippedActor: number | undefined): void {
    const { from, to, type } = message;
    const { messagesPerSecondMax } = this.#limits;
    const sender = this.#resolve(from);
    const address = this.#resolve(to);
    this.counts.sent++;
    if (sender === undefined || address === undefined)
      return this.counts.drop(from, "unknownAddress", `there is no agent or group ${JSON.stringify(to)}`);
    if (sender.spentUntilNs >= context.nowNs + NS_PER_SECOND)
      return this.counts.drop(from, "flood", `more than ${messagesPerSecondMax} messages a second`);
    const composed = this.#compose(context, message);
    if (typeof composed === "string") return this.counts.drop(from, "unreadable", `${type}: ${composed}`);
    const weight = Math.ceil(context.words[(composed << 4) + StructuredWord.bytes] / BYTES_PER_MESSAGE);
    let copies = 0;
    for (const [actor, agents] of address.byActor) {
      if (actor === skippedActor || (agents.length === 1 && agents[0] === from)) continue;
      context.send(actor, composed);
      copies++;
    }
    // The budget may be overdrawn once, or no message could reach a group that is larger than it.
    const costNs = Math.ceil((copies * weight * NS_PER_SECOND) / messagesPerSecondMax);
    sender.spentUntilNs = Math.max(sender.spentUntilNs, context.nowNs) + costNs;
    return undefined;
  }

  /** @returns the kernel's message, or why there is none */
  #compose(context: ActorContext, message: PeerMessage): number | string {
    const problem = notJsonProblem({ content: message.content });
    if (problem !== undefined) return problem;
    const text = exactJson(message);
    const words = this.#words;
    const { read, written } = ENCODER.encodeInto(text, this.#text);
    if (read < text.length) {
      words.fill(0);
      return `expected at most ${PEER_MESSAGE_BYTES_MAX} bytes, found ${ENCODER.encode(text).length}`;
    }
    words[StructuredWord.kind] = RecordKind.peerMessage;
    words[StructuredWord.bytes] = written;
    const records = structuredLength(words, 0);
    const composed = context.compose(records);
    const pool = context.words;
    for (let word = 0; word < records * RECORD_WORDS; word++) {
      pool[(composed << 4) + word] = words[word];
      words[word] = 0;
    }
    return composed;
  }

  /** @returns the message, if it can be read and comes from the actor that carries its sender */
  #read(sender: number, words: Int32Array, at: number): PeerMessage | undefined {
    const message = decodePeerMessage(words, at);
    if (typeof message !== "string" && this.#resolve(message.from)?.actor === sender) return message;
    const name = sender < 0 ? "outside" : this.#actors.nameOf(sender);
    if (typeof message === "string") this.counts.drop(name, "unreadable", message);
    else this.counts.drop(name, "forged", `it wrote as ${JSON.stringify(message.from)}`);
    return undefined;
  }

  #resolve(name: string): Address | undefined {
    const known = this.#addresses.get(name);
    if (known !== undefined) return known;
    const members = Object.freeze(this.#directory.members(name));
    if (members.length === 0) return undefined;
    const actorOf = (agent: string): number => this.#actors.actorOf(this.#directory.hostOf(agent) ?? agent);
    const actor = members[0] === name ? actorOf(name) : undefined;
    const address = { members, byActor: Map.groupBy(members, actorOf), actor, spentUntilNs: -Infinity };
    this.#addresses.set(name, address);
    return address;
  }
}
