import { assert } from "../core/assert.ts";
import type { RandomStream } from "../core/random.ts";
import type { Nanos } from "../core/units.ts";
import type { Actor, ActorContext } from "../kernel/actor.ts";
import { OverheardWord, writeCancel, writeOwnerCommand, writeReplace, writeSubmit } from "../model/command.ts";
import { CollateralWord, writeCommit } from "../model/commitment.ts";
import { Depth, FeedMode, RequestQuoteWord, SubscribeWord } from "../model/market-data.ts";
import { RecordKind } from "../model/record.ts";
import { ReportWord } from "../model/report.ts";
import { isStructured, readStructured } from "../model/structured.ts";
import type { Received } from "./decode.ts";
import {
  decodeFill,
  decodeLevel,
  decodeOrderChange,
  decodeOrderEvent,
  decodePhase,
  decodeOverheard,
  decodeQuote,
  decodeSnapshot,
  decodeTrade,
} from "./decode.ts";
import { checkInt32, checkNeedsNoDesk, orderCommand } from "./order-command.ts";
import { OwnCommits } from "./own-commits.ts";
import { RestingCount } from "./resting-count.ts";
import type {
  AgentHandlers,
  Answer,
  AskOptions,
  FeedOptions,
  Fill,
  NewOrder,
  ConnectedAgent,
  SizedOrder,
} from "./port.ts";
import type { Market } from "./market.ts";
import { receiveNote, sendNote } from "./send-note.ts";
import type { Topics } from "./topics.ts";
import type { NewPeerMessage, PeerMessage, PeerPort } from "./peers/peer-port.ts";
import { NO_PEERS } from "./peers/peer-port.ts";
import type { PeerRouter } from "./peers/peer-router.ts";

const Kind = RecordKind;

/** Sees an agent's messages to and from venues. The words are valid only during the call. */
export interface AgentObserver {
  /** A new order, a reveal or a replace. */
  onSent(market: Market, words: Int32Array, at: number): void;
  onReceived(received: Received): void;
}

/** Carries one agent in the kernel: turns its calls into messages, and messages into calls of its handlers. */
export class AgentActor implements Actor, ConnectedAgent {
  readonly name: string;
  readonly desk = undefined;
  onOverflow: Actor["onOverflow"];
  observer: AgentObserver | undefined;
  readonly #handlers: AgentHandlers;
  readonly #markets: readonly Market[];
  readonly #topics: Topics;
  readonly #router: PeerRouter | undefined;
  #peers: PeerPort | undefined;
  readonly #positions: number[];
  readonly #streams = new Map<string, RandomStream>();
  #context: ActorContext | undefined;
  readonly #commits = new OwnCommits();
  readonly #resting = new RestingCount();
  #nextOrderId = 1;
  /** Actors that get a copy of every new order. */
  #listeners: readonly number[] = [];

  constructor(
    name: string,
    handlers: AgentHandlers,
    { markets, topics, peers }: { markets: readonly Market[]; topics: Topics; peers?: PeerRouter },
  ) {
    this.name = name;
    this.#handlers = handlers;
    this.#markets = markets;
    this.#topics = topics;
    this.#router = peers;
    this.#positions = markets.map(() => 0);
  }

  /** Lets others know of each new order, as a broker does that cannot keep a secret. The copies travel like any message. */
  leakTo(listeners: readonly number[]): void {
    this.#listeners = listeners;
  }

  onStart(context: ActorContext): void {
    this.#context = context;
    return this.#handlers.onStart?.(this);
  }

  onTimer(context: ActorContext, tag: number): void {
    this.#context = context;
    return this.#handlers.onTimer?.(this, tag);
  }

  onMessage(context: ActorContext, words: Int32Array, at: number): void {
    this.#context = context;
    const kind = words[at];
    if (kind === Kind.note || isStructured(kind)) return this.#onStructured(context, words, at);
    const isOverheard = kind === Kind.overheardOrder;
    const venueActor = isOverheard ? words[at + OverheardWord.venueActor] : context.sender;
    const market = this.#marketOf(venueActor, words[at + 1]);
    if (market === undefined) return undefined;
    const handlers = this.#handlers;
    const received: Received = { market, words, doubles: context.doubles, at };
    if (isOverheard) return handlers.onOverheard?.(this, decodeOverheard(received));
    this.observer?.onReceived(received);
    const charge = this.onOverflow && this.#resting.see(words, at);
    if (charge !== undefined) this.onOverflow?.(charge);
    if (endsCommit(words, at)) this.#commits.forget(words[at + CollateralWord.orderId]);
    switch (kind) {
      case Kind.quote:
        return handlers.onQuote?.(this, decodeQuote(received));
      case Kind.levelChanged:
        return handlers.onLevel?.(this, decodeLevel(received));
      case Kind.bookSnapshot:
        return handlers.onSnapshot?.(this, decodeSnapshot(received));
      case Kind.publicTrade:
        return handlers.onTrade?.(this, decodeTrade(received));
      case Kind.tradingPhase:
        return handlers.onPhase?.(this, decodePhase(received));
      case Kind.indication:
        return handlers.onIndication?.(this, decodePhase(received));
      case Kind.fill:
        return this.#onFill(decodeFill(received));
      default:
    }
    if (handlers.onOrder !== undefined) {
      const event = decodeOrderEvent(received);
      if (event !== undefined) return handlers.onOrder(this, event);
    }
    if (handlers.onOrderChange !== undefined) {
      const change = decodeOrderChange(received);
      if (change !== undefined) return handlers.onOrderChange(this, change);
    }
    return undefined;
  }

  admits(context: ActorContext, at: number): boolean {
    return this.#router?.admits(context, at) ?? true;
  }

  deliverPeerMessage(_agent: string, message: PeerMessage): boolean {
    this.#handlers.onPeerMessage?.(this, message);
    return this.#handlers.onPeerMessage !== undefined;
  }

  get peers(): PeerPort {
    return (this.#peers ??= this.#router?.portOf(this.name, () => this.#actor()) ?? NO_PEERS);
  }

  send(to: string, message: NewPeerMessage): void {
    this.peers.send(to, message);
  }

  get nowNs(): Nanos {
    return this.#actor().nowNs;
  }

  random(purpose: string): RandomStream {
    let stream = this.#streams.get(purpose);
    if (stream === undefined) {
      stream = this.#actor().random(purpose);
      this.#streams.set(purpose, stream);
    }
    return stream;
  }

  submit(market: Market, order: NewOrder | SizedOrder): number {
    checkNeedsNoDesk(this.name, order);
    const command = orderCommand(market, order, this.#nextOrderId);
    this.#nextOrderId++;
    const context = this.#actor();
    const message = context.composeStale();
    writeSubmit(context.words, context.doubles, message << 4, command);
    this.observer?.onSent(market, context.words, message << 4);
    context.send(market.venueActor, message);
    if (this.#listeners.length > 0) this.#leak(context, market, message);
    return command.orderId;
  }

  commit(market: Market, order: NewOrder): number {
    const command = orderCommand(market, order, this.#nextOrderId);
    this.#nextOrderId++;
    const context = this.#actor();
    const salt = this.random("commit salt");
    const batchEndNs = this.#commits.prepare(this.name, market, command, { nowNs: context.nowNs, salt });
    const message = context.compose();
    const { orderId } = command;
    const hash = this.#commits.hashOf(orderId);
    const commit = { instrument: market.index, owner: 0, orderId, hash, batchEndNs };
    writeCommit(context.words, context.doubles, message << 4, commit);
    context.send(market.venueActor, message);
    return orderId;
  }

  reveal(market: Market, orderId: number): void {
    const context = this.#actor();
    const message = context.compose();
    context.words.set(this.#commits.revealOf(orderId), message << 4);
    this.observer?.onSent(market, context.words, message << 4);
    context.send(market.venueActor, message);
    if (this.#listeners.length > 0) this.#leak(context, market, message);
  }

  cancel(market: Market, orderId: number): void {
    const context = this.#actor();
    const message = context.composeStale();
    writeCancel(context.words, message << 4, { instrument: market.index, owner: 0, orderId });
    context.send(market.venueActor, message);
  }

  cancelAll(market: Market): void {
    const context = this.#actor();
    const message = context.compose();
    const command = { kind: Kind.cancelAllOrders, instrument: market.index, owner: 0 };
    writeOwnerCommand(context.words, message << 4, command);
    context.send(market.venueActor, message);
  }

  replace(market: Market, orderId: number, change: { readonly priceTicks: number; readonly qtyLots: number }): void {
    const { priceTicks, qtyLots } = change;
    checkInt32(priceTicks, "priceTicks");
    checkInt32(qtyLots, "qtyLots");
    const context = this.#actor();
    const message = context.composeStale();
    writeReplace(context.words, message << 4, { instrument: market.index, owner: 0, orderId, priceTicks, qtyLots });
    this.observer?.onSent(market, context.words, message << 4);
    context.send(market.venueActor, message);
  }

  subscribe(market: Market, options: FeedOptions = {}): void {
    this.#sendSubscription(Kind.subscribe, market, options);
  }

  unsubscribe(market: Market, options: FeedOptions = {}): void {
    this.#sendSubscription(Kind.unsubscribe, market, options);
  }

  requestQuote(market: Market): void {
    const context = this.#actor();
    const message = context.compose();
    context.words[message << 4] = Kind.requestQuote;
    context.words[(message << 4) + RequestQuoteWord.instrument] = market.index;
    context.send(market.venueActor, message);
  }

  publish(topic: number, content: unknown): void {
    sendNote(this.#actor(), this.#topics, { topic, content, sentNs: this.#actor().nowNs });
    this.#router?.witness?.onTold({ from: this.name, to: `topic ${topic}`, type: "note", content });
  }

  ask(service: string, request: unknown, options?: AskOptions): number {
    const context = this.#actor();
    assert(context.ask !== undefined, "an agent in a run can ask services");
    return context.ask(service, request, options);
  }

  listen(topic: number): void {
    checkInt32(topic, "topic");
    this.#topics.listen(topic, this.#actor().self);
  }

  setTimer(delayNs: Nanos, tag = 0): number {
    assert(delayNs >= 0, () => `a timer's delay is a number of nanoseconds, found ${delayNs}`);
    return this.#actor().setTimer(Math.round(this.#actor().nowNs + delayNs), tag);
  }

  cancelTimer(timer: number): void {
    this.#actor().cancelTimer(timer);
  }

  position(market: Market): number {
    return this.#positions[this.#markets.indexOf(market)];
  }

  spend(durationNs: Nanos): void {
    this.#actor().spend(durationNs);
  }

  #actor(): ActorContext {
    assert(this.#context !== undefined, "an agent acts only while one of its handlers runs");
    return this.#context;
  }

  #leak(context: ActorContext, market: Market, message: number): void {
    const copy = context.compose();
    const at = copy << 4;
    context.words.copyWithin(at, message << 4, (message + 1) << 4);
    context.words[at] = Kind.overheardOrder;
    context.words[at + OverheardWord.venueActor] = market.venueActor;
    for (const listener of this.#listeners) context.send(listener, copy);
  }

  /** Notes come from other agents; answers and inputs come from outside of the run. */
  #onStructured(context: ActorContext, words: Int32Array, at: number): void {
    const handlers = this.#handlers;
    if (words[at] === Kind.peerMessage) return this.#router?.receive(context, at, this);
    if (words[at] === Kind.answer) return handlers.onAnswer?.(this, readStructured(words, at) as Answer);
    if (context.sender < 0) return handlers.onInput?.(this, readStructured(words, at));
    if (handlers.onNote === undefined) return undefined;
    return handlers.onNote(this, receiveNote(this.#topics.nameOf(context.sender), words, context.doubles, at));
  }

  #onFill(fill: Fill): void {
    const place = this.#markets.indexOf(fill.market);
    this.#positions[place] += fill.side === "buy" ? fill.qtyLots : 0 - fill.qtyLots;
    return this.#handlers.onFill?.(this, fill);
  }

  #marketOf(venueActor: number, index: number): Market | undefined {
    for (let place = 0; place < this.#markets.length; place++) {
      const market = this.#markets[place];
      if (market.index === index && market.venueActor === venueActor) return market;
    }
    return undefined;
  }

  #sendSubscription(kind: number, market: Market, options: FeedOptions): void {
    const context = this.#actor();
    const message = context.compose();
    const at = message << 4;
    context.words[at] = kind;
    context.words[at + SubscribeWord.instrument] = market.index;
    context.words[at + SubscribeWord.depth] = Depth[options.depth ?? "quotes"];
    context.words[at + SubscribeWord.mode] = FeedMode[options.mode ?? "everyChange"];
    context.words[at + SubscribeWord.levels] = options.levels ?? 0;
    context.doubles[(at + SubscribeWord.intervalNs) >> 1] = options.intervalNs ?? 0;
    context.send(market.venueActor, message);
  }
}

/** Whether a report ends or refuses a commit. */
function endsCommit(words: Int32Array, at: number): boolean {
  const kind = words[at];
  if (kind === Kind.collateralReleased) return true;
  return kind === Kind.requestRejected && words[at + ReportWord.previous] === Kind.commitOrder;
}
