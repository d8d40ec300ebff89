// What a strategy in another process gets and sends between bars: messages, notes, signals, quotes and timers.
// Content travels as a text of exact JSON, so that no peer can put into a request what the pipe cannot carry.
import { exactJson, parseExactJson } from "../../../core/exact-json.ts";
import { INT32_MAX, NS_PER_MICROSECOND } from "../../../core/units.ts";
import type { AgentSignal, NewSignal, SignalChoice } from "../../agent-desk.ts";
import { INT32, TEXT } from "../../guard/argument-shapes.ts";
import { INNER } from "../../guard/checked-strategy.ts";
import { stepsOf } from "../../guard/decimal-amounts.ts";
import { marketNamed } from "../../guard/market-of.ts";
import { check, mismatch } from "../../guard/shape.ts";
import type { AgentHost, HostedAgent } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import type { AgentHandlers, FeedOptions, Note, Quote, RunningAgent } from "../../port.ts";
import { PEER_MESSAGE_BYTES_MAX } from "../../peers/peer-codec.ts";
import type { PeerMessage } from "../../peers/peer-port.ts";
import { priceOf, qtyOf } from "../plain-numbers.ts";
import { type Calls, finite, nanosOf } from "./remote-calls.ts";
import { type Loaded, marketRow, type TalkHandler } from "./remote-protocol.ts";

/** A request holds 1 MiB, and a note's text may double when it is quoted in one. */
const NOTE_BYTES_MAX = 400_000;
/** No time is written with more digits. */
const LONGEST_NS = 1e20;
const GROUPS_LISTED_MAX = 20;
const NO_PEERS_NOTICE = "a backtest has no peers: no message comes, and messages and tallies go nowhere";
const ENCODER = new TextEncoder();

interface SentMessage {
  readonly type: string;
  readonly text: string;
  readonly ttl?: string;
}

interface PlainSignal extends Pick<NewSignal, "name" | "side" | "confidence"> {
  readonly horizon: string;
  readonly valid?: string;
  readonly qty?: unknown;
  readonly limitPrice?: unknown;
}

/** Begins a handler on the other side. */
type Tell = (agent: RunningAgent, name: string, event: unknown) => void;

export class RemoteTalk {
  readonly #handlers: Loaded["handlers"];
  readonly #markets: readonly Market[];
  readonly #places: ReadonlyMap<Market, number>;
  /** By the number that the other side knows, which is also the host's tag. A timer may be canceled while it waits for its turn. */
  readonly #timers = new Map<number, { readonly handle: number; readonly tag: number }>();
  #lastTimer = 0;
  readonly #feeds = new Map<Market, FeedOptions>();
  #hasToldOfNoPeers = false;

  constructor(handlers: Loaded["handlers"], places: ReadonlyMap<Market, number>) {
    this.#handlers = handlers;
    this.#markets = [...places.keys()];
    this.#places = places;
  }

  onStart(agent: RunningAgent): void {
    if (this.#handlers.includes("onPeerMessage")) this.#tellIfAlone(agent);
  }

  /** Only those that the other side has. */
  handlers(tell: Tell): Pick<AgentHandlers<RunningAgent>, TalkHandler> {
    const all: Required<Pick<AgentHandlers<RunningAgent>, TalkHandler>> = {
      onPeerMessage: (agent, message) => tell(agent, "peerMessage", messageRow(message)),
      onNote: (agent, note) => {
        const row = noteRow(agent, note);
        if (row !== undefined) tell(agent, "note", row);
      },
      onSignal: (agent, signal) => tell(agent, "signal", this.#signalRow(signal)),
      onQuote: (agent, quote) => tell(agent, "quote", this.#quoteRow(quote)),
      onTimer: (agent, number) => {
        const timer = this.#timers.get(number);
        this.#timers.delete(number);
        if (timer !== undefined) tell(agent, "timer", timer.tag);
      },
    };
    return Object.fromEntries(Object.entries(all).filter(([name]) => this.#handlers.includes(name as TalkHandler)));
  }

  calls(): Calls {
    return {
      now: (agent) => agent.nowNs,
      origin: (agent) => hostOf(agent).port.originMs,
      send: (agent, to: string, message: SentMessage) => this.#send(agent, to, message),
      members: (agent, group: string) => agent.peers.members(group),
      tally: (agent, figure: string, amount: number) => {
        this.#tellIfAlone(agent);
        agent.peers.tally(figure, amount);
      },
      reject: (agent, message: PeerMessage, reason: string) => agent.peers.reject(message, reason),
      distrust: (agent, peer: string, reason: string | null) => {
        checkAddress(agent, "distrust: peer", peer);
        agent.peers.distrust(peer, reason ?? undefined);
      },
      publish: (agent, topic: number, text: string) => agent.publish(topic, parseExactJson(text)),
      listen: (agent, topic: number) => {
        this.#need("listen", "onNote");
        agent.listen(topic);
      },
      publishSignal: (agent, symbol: string, signal: PlainSignal) =>
        agent.desk?.publish(newSignal(marketNamed("publish", symbol, this.#markets), signal)),
      follow: (agent, filter: SignalChoice) => {
        this.#need("follow", "onSignal");
        agent.desk?.follow(this.#choice("follow", filter));
      },
      signals: (agent, filter: SignalChoice) =>
        agent.desk?.signals(this.#choice("signals", filter)).map((signal) => this.#signalRow(signal)),
      setTimer: (agent, delay: unknown, tag: number) => this.#setTimer(agent, delay, tag),
      cancelTimer: (agent, number: number) => this.#cancelTimer(agent, number),
      subscribe: (agent, symbol: string, every: unknown) => this.#subscribe(agent, symbol, every),
      unsubscribe: (agent, symbol: string) =>
        this.#unsubscribe(agent, marketNamed("unsubscribe", symbol, this.#markets)),
      requestQuote: (agent, symbol: string) => {
        this.#need("request_quote", "onQuote");
        agent.requestQuote(marketNamed("requestQuote", symbol, this.#markets));
      },
    };
  }

  /** The router would only count these mistakes. Refused here, they are raised at the line of the call. */
  #send(agent: RunningAgent, to: string, { type, text, ttl }: SentMessage): void {
    checkAddress(agent, "send: to", to);
    const content = parseExactJson(text);
    const envelope: PeerMessage = { from: agent.name, to, type, content, sentNs: LONGEST_NS, expiresNs: LONGEST_NS };
    const bytes = ENCODER.encode(exactJson(envelope)).length;
    if (bytes > PEER_MESSAGE_BYTES_MAX)
      throw new RangeError(`send: expected at most ${PEER_MESSAGE_BYTES_MAX} bytes with the addresses, found ${bytes}`);
    this.#tellIfAlone(agent);
    agent.send(to, { type, content, ...(ttl !== undefined && { ttlNs: nanosOf("send: ttl", ttl) }) });
  }

  #setTimer(agent: RunningAgent, delay: unknown, tag: number): number {
    this.#need("set_timer", "onTimer");
    check("setTimer: tag", INT32, tag);
    const number = (this.#lastTimer % INT32_MAX) + 1;
    const handle = agent.setTimer(nanosOf("setTimer: delay", delay), number);
    this.#lastTimer = number;
    this.#timers.set(number, { handle, tag });
    return number;
  }

  #cancelTimer(agent: RunningAgent, number: number): void {
    check("cancelTimer: timer", INT32, number);
    const timer = this.#timers.get(number);
    this.#timers.delete(number);
    if (timer !== undefined) agent.cancelTimer(timer.handle);
  }

  #subscribe(agent: RunningAgent, symbol: string, every: unknown): void {
    this.#need("subscribe", "onQuote");
    const market = marketNamed("subscribe", symbol, this.#markets);
    const intervalNs = every === null ? undefined : nanosOf("subscribe: every", every);
    if (intervalNs !== undefined && intervalNs < NS_PER_MICROSECOND)
      throw new RangeError(`subscribe: every${mismatch("1us or more", every)}`);
    const feed: FeedOptions = intervalNs === undefined ? {} : { mode: "conflated", intervalNs };
    this.#unsubscribe(agent, market);
    this.#feeds.set(market, feed);
    agent.subscribe(market, feed);
  }

  #unsubscribe(agent: RunningAgent, market: Market): void {
    const feed = this.#feeds.get(market);
    this.#feeds.delete(market);
    if (feed !== undefined) agent.unsubscribe(market, feed);
  }

  #choice(call: string, filter: SignalChoice): SignalChoice {
    const { market } = filter;
    return market === undefined ? filter : { ...filter, market: marketNamed(call, market, this.#markets) };
  }

  /** @throws {TypeError} if nothing would hear of the call's effect */
  #need(call: string, handler: TalkHandler): void {
    if (this.#handlers.includes(handler)) return;
    throw new TypeError(`${call} needs the handler on_${handler.slice("on".length).toLowerCase()}`);
  }

  #tellIfAlone(agent: RunningAgent): void {
    const { peers, port } = hostOf(agent);
    if (peers !== undefined || this.#hasToldOfNoPeers) return;
    this.#hasToldOfNoPeers = true;
    port.notice(NO_PEERS_NOTICE);
  }

  #signalRow(signal: AgentSignal): unknown[] {
    const { name, from, market, side, qtyLots, limitTicks, horizonNs, confidence, madeNs, expiresNs, basis } = signal;
    const qty = qtyLots === undefined ? null : finite(qtyOf(market, qtyLots));
    const limit = limitTicks === undefined ? null : finite(priceOf(market, limitTicks));
    const [horizon, expires] = [horizonNs, expiresNs].map((ns) => Math.min(ns, LONGEST_NS));
    return [name, from, this.#placeOf(market), side, qty, limit, horizon, confidence, madeNs, expires, basis];
  }

  #quoteRow({ market, bidTicks, askTicks, bidLots, askLots, lastTicks }: Quote): unknown[] {
    const [bid, ask, last] = [bidTicks, askTicks, lastTicks].map((ticks) =>
      ticks === 0 ? null : priceOf(market, ticks),
    );
    return [this.#placeOf(market), bid, ask, qtyOf(market, bidLots), qtyOf(market, askLots), last];
  }

  #placeOf(market: Market): unknown {
    return this.#places.get(market) ?? marketRow(market);
  }
}

function hostOf(agent: RunningAgent): AgentHost {
  return (agent as RunningAgent & Record<typeof INNER, () => HostedAgent>)[INNER]().host;
}

/** A backtest knows no names, so any will do there. @throws {TypeError} */
function checkAddress(agent: RunningAgent, place: string, name: string): void {
  check(place, TEXT, name);
  const { peers } = hostOf(agent);
  if (peers === undefined || peers.members(name).length > 0) return;
  const groups = peers.groupNames?.() ?? [];
  const listed = groups.slice(0, GROUPS_LISTED_MAX).join(", ") + (groups.length > GROUPS_LISTED_MAX ? ", …" : "");
  throw new TypeError(place + mismatch(`an agent or a group of this run (${listed})`, name));
}

function newSignal(market: Market, { horizon, valid, qty, limitPrice, ...view }: PlainSignal): NewSignal {
  const { instrument } = market;
  return {
    ...view,
    market,
    horizonNs: nanosOf("publish: horizon", horizon),
    ...(valid !== undefined && { validNs: nanosOf("publish: valid", valid) }),
    ...(qty !== undefined && { qtyLots: stepsOf("publish: signal", "qty", qty, instrument) }),
    ...(limitPrice !== undefined && { limitTicks: stepsOf("publish: signal", "limitPrice", limitPrice, instrument) }),
  };
}

function messageRow({ from, to, type, content = null, sentNs, expiresNs }: PeerMessage): unknown[] {
  return [from, to, type, exactJson(content), sentNs, expiresNs];
}

/** Undefined if it is too large for the pipe. */
function noteRow(agent: RunningAgent, { from, topic, values, content = values, sentNs }: Note): unknown[] | undefined {
  const text = exactJson(content);
  if (ENCODER.encode(text).length <= NOTE_BYTES_MAX) return [from, topic, text, sentNs];
  hostOf(agent).port.notice(`a note from ${from} was dropped: Python takes at most ${NOTE_BYTES_MAX} bytes`);
  return undefined;
}
