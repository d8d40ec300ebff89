import { formatDuration } from "../../../core/duration.ts";
import { type Nanos, NS_PER_MILLISECOND } from "../../../core/units.ts";
import type { AgentHost } from "../../hosted-agent.ts";
import type { Market } from "../../market.ts";
import type { Quote } from "../../port.ts";
import type { PeerMessage } from "../../peers/peer-port.ts";
import type { Loaded, TalkHandler } from "./remote-protocol.ts";

/** Quotes that have waited this long give way to a newer one. In simulated time a handler takes far less, so none does. */
const QUOTE_WAIT_NS = NS_PER_MILLISECOND;

export interface BacklogParts {
  readonly name: string;
  readonly host: AgentHost;
  /** Runs a step after all that has reached the strategy before. */
  readonly inTurn: (step: () => void) => void;
  readonly handle: (handler: TalkHandler, event: unknown) => void;
}

/**
 * Messages, notes, signals, quotes and timers on their way to a strategy in another process. They wait until it has
 * started, and then for their turn. Others decide how many come, so each kind has a limit.
 */
export class Backlog {
  readonly #parts: BacklogParts;
  /** Undefined until the process has declared them. */
  #handlers: Loaded["handlers"] | undefined;
  /** Undefined once the strategy has started. */
  #beforeStart: (() => void)[] | undefined = [];
  readonly #waiting = { onPeerMessage: 0, onNote: 0, onSignal: 0 };
  readonly #quotes = new Map<Market, { readonly sinceNs: Nanos; readonly quotes: Quote[] }>();

  constructor(parts: BacklogParts) {
    this.#parts = parts;
  }

  onLoaded({ handlers }: Loaded): void {
    this.#handlers = handlers;
  }

  /** The strategy has had its past, and its orders are on. */
  onStarted(): void {
    const early = this.#beforeStart ?? [];
    this.#beforeStart = undefined;
    for (const arrive of early) arrive();
  }

  onPeerMessage(message: PeerMessage): void {
    const { name, host, handle } = this.#parts;
    const inbox = host.peers?.inbox;
    const { type, expiresNs } = message;
    if (this.#isFull("onPeerMessage")) return inbox?.drop(message, "inboxFull", `${name} has no room for ${type}`);
    this.#waiting.onPeerMessage++;
    const onUnhandled = (): void => {
      this.#waiting.onPeerMessage--;
      inbox?.drop(message, "unhandled", `${name} has no on_peer_message for ${type}`);
    };
    const onTurn = (): void => {
      this.#waiting.onPeerMessage--;
      const lateNs = Math.ceil(host.nowNs - expiresNs);
      if (lateNs <= 0) handle("onPeerMessage", message);
      else inbox?.drop(message, "expired", `${type} reached ${name} ${formatDuration(lateNs)} too late`);
    };
    return this.#add("onPeerMessage", onTurn, onUnhandled);
  }

  onBroadcast(handler: "onNote" | "onSignal", event: unknown): void {
    const { host, handle } = this.#parts;
    if (this.#isFull(handler))
      return host.port.notice(`a ${handler === "onNote" ? "note" : "signal"} was dropped, since too many were waiting`);
    this.#waiting[handler]++;
    const leave = (): void => void this.#waiting[handler]--;
    const onTurn = (): void => {
      leave();
      handle(handler, event);
    };
    return this.#add(handler, onTurn, leave);
  }

  onQuote(quote: Quote): void {
    const { host, handle } = this.#parts;
    const { market } = quote;
    const waiting = this.#quotes.get(market) ?? { sinceNs: host.nowNs, quotes: [] };
    this.#quotes.set(market, waiting);
    if (host.nowNs - waiting.sinceNs >= QUOTE_WAIT_NS) return void waiting.quotes.splice(0, Infinity, quote);
    waiting.quotes.push(quote);
    const take = (): Quote | undefined => {
      if (waiting.quotes.length === 1) this.#quotes.delete(market);
      return waiting.quotes.shift();
    };
    const onTurn = (): void => {
      const next = take();
      if (next !== undefined) handle("onQuote", next);
    };
    return this.#add("onQuote", onTurn, take);
  }

  onTimer(tag: number): void {
    const { inTurn, handle } = this.#parts;
    const onTurn = (): void => handle("onTimer", tag);
    // Models of the book take their rows by the clock, whether or not the strategy has timers.
    if (this.#lacks("onTimer")) inTurn(onTurn);
    else this.#add("onTimer", onTurn, () => undefined);
  }

  #add(handler: TalkHandler, onTurn: () => void, onUnhandled: () => void): void {
    if (this.#lacks(handler)) onUnhandled();
    else if (this.#beforeStart === undefined) this.#parts.inTurn(onTurn);
    else this.#beforeStart.push(() => this.#add(handler, onTurn, onUnhandled));
  }

  #lacks(handler: TalkHandler): boolean {
    return this.#handlers?.includes(handler) === false;
  }

  #isFull(handler: "onPeerMessage" | "onNote" | "onSignal"): boolean {
    return this.#waiting[handler] >= (this.#parts.host.peers?.inbox?.max ?? Infinity);
  }
}
