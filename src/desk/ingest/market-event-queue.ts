import type { MarketEvent, OrderUpdate, TradeEvent } from "../model/market-event.ts";
import { copyMessage } from "./copy-message.ts";

/** Events that one message may release at once; the rest waits, so that orders and cancels need not. */
export const EVENTS_PER_TURN = 1_024;
/** Capacity for trades and bars. They are never dropped: a full queue delivers its oldest event first. */
export const EVENTS_WAITING_MAX = 65_536;

/** Merged changes of one market's levels or orders: the final quantity of each. */
interface SummedUp {
  readonly kind: "summedUp";
  last: MarketEvent & { readonly kind: "bookDelta" | "orderDelta" };
  readonly updates: Map<string, OrderUpdate>;
}

/** A queued event. A superseded one stays in the queue as undefined. */
type Waiting = { event: MarketEvent | SummedUp | undefined };

export interface EventQueueHost {
  /** Whether the subscribers have a backlog. */
  readonly isBehind: boolean;
  deliver(event: MarketEvent): void;
  /** Calls back when everything that has come by now has had its turn. */
  soon(run: () => void): void;
}

/**
 * Buffers events between the ingest and its subscribers. While subscribers keep up, events pass straight through.
 * Otherwise state updates are conflated to the latest (book deltas are merged); trades, liquidations and bars are
 * queued. Conflated events are counted.
 */
export class MarketEventQueue {
  /** Events that were merged into or replaced by newer ones. */
  conflated = 0;
  readonly #host: EventQueueHost;
  readonly #waiting: Waiting[] = [];
  #next = 0;
  /** The entry that the next news of the same kind and market joins. */
  readonly #newest = new Map<string, Waiting>();
  #left = EVENTS_PER_TURN;
  /** Counts the turns that were asked for, and whether the last one is still to come. */
  #turns = 0;
  #isAwaited = false;

  constructor(host: EventQueueHost) {
    this.#host = host;
  }

  get length(): number {
    return this.#waiting.length - this.#next;
  }

  /** Starts the next message with a full delivery budget. */
  begin(): void {
    this.#left = EVENTS_PER_TURN;
  }

  /** Passes on all that waits, however much it is. A turn that was asked for is not needed any more, and may never come. */
  flush(): void {
    while (this.length > 0) this.#deliverOldest();
    this.#isAwaited = false;
  }

  /** A market's trades that wait, in order. */
  tradesOf(market: number): TradeEvent[] {
    const trades: TradeEvent[] = [];
    for (let place = this.#next; place < this.#waiting.length; place++) {
      const { event } = this.#waiting[place];
      if (event?.kind === "trade" && event.market === market) trades.push(event);
    }
    return trades;
  }

  push(event: MarketEvent): void {
    if (this.#left > 0 && this.length === 0 && !this.#host.isBehind) {
      this.#left--;
      this.#host.deliver(event);
      return;
    }
    this.#awaitTurn();
    if (this.length >= EVENTS_WAITING_MAX) this.#deliverOldest();
    if (event.kind === "trade" || event.kind === "liquidation" || event.kind === "bar") {
      this.#waiting.push({ event: copyMessage(event) });
    } else if (event.kind === "bookDelta" || event.kind === "orderDelta") {
      this.#sumUp(event);
    } else {
      this.#replace(event);
    }
  }

  /** The queue drains in turns of its own, so that busy subscribers cannot starve it. */
  #awaitTurn(): void {
    if (this.#isAwaited) return;
    this.#isAwaited = true;
    const turn = ++this.#turns;
    this.#host.soon(() => {
      if (turn !== this.#turns) return;
      this.#isAwaited = false;
      this.begin();
      while (this.length > 0 && this.#left > 0) this.#deliverOldest();
      if (this.length > 0) this.#awaitTurn();
    });
  }

  #replace(event: MarketEvent): void {
    const key = `${event.kind} ${event.market}`;
    const waiting = this.#newest.get(key);
    if (waiting !== undefined) this.conflated++;
    // A whole book makes the changes before it old.
    if (event.kind === "bookSnapshot") this.#forget(`bookDelta ${event.market}`);
    if (waiting === undefined || event.kind === "bookSnapshot") {
      if (waiting !== undefined) waiting.event = undefined;
      this.#add(key, { event: copyMessage(event) });
    } else {
      waiting.event = copyMessage(event);
    }
  }

  #sumUp(event: MarketEvent & { readonly kind: "bookDelta" | "orderDelta" }): void {
    const key = `${event.kind} ${event.market}`;
    const found = this.#newest.get(key)?.event;
    if (event.kind === "orderDelta" && event.isWhole) {
      this.#forget(key);
      this.#add(key, { event: { kind: "summedUp", last: copyHead(event), updates: updatesOf(event) } });
      return;
    }
    if (found?.kind !== "summedUp") {
      this.#add(key, { event: { kind: "summedUp", last: copyHead(event), updates: updatesOf(event) } });
      return;
    }
    this.conflated++;
    const isWhole = found.last.kind === "orderDelta" && found.last.isWhole;
    found.last = event.kind === "orderDelta" ? { ...copyHead(event), isWhole } : copyHead(event);
    for (const [id, update] of updatesOf(event)) found.updates.set(id, update);
  }

  #add(key: string, waiting: Waiting): void {
    this.#newest.set(key, waiting);
    this.#waiting.push(waiting);
  }

  #forget(key: string): void {
    const waiting = this.#newest.get(key);
    if (waiting === undefined) return;
    waiting.event = undefined;
    this.#newest.delete(key);
    this.conflated++;
  }

  #deliverOldest(): void {
    const { event } = this.#waiting[this.#next++];
    if (this.#next * 2 > this.#waiting.length) {
      this.#waiting.splice(0, this.#next);
      this.#next = 0;
    }
    if (event === undefined) return;
    this.#left--;
    const notified = event.kind === "summedUp" ? eventOf(event) : event;
    const key = `${notified.kind} ${notified.market}`;
    if (this.#newest.get(key)?.event === event) this.#newest.delete(key);
    this.#host.deliver(notified);
  }
}

function copyHead<Event extends SummedUp["last"]>(event: Event): Event {
  return { ...event, updates: [] };
}

function updatesOf(event: SummedUp["last"]): Map<string, OrderUpdate> {
  const updates = new Map<string, OrderUpdate>();
  for (const update of event.updates) {
    const venueOrderId = "venueOrderId" in update ? update.venueOrderId : "";
    const id = venueOrderId === "" ? `${update.side} ${update.priceTicks}` : venueOrderId;
    updates.set(id, { ...update, venueOrderId });
  }
  return updates;
}

function eventOf({ last, updates }: SummedUp): MarketEvent {
  const all = [...updates.values()];
  if (last.kind === "orderDelta") return { ...last, updates: all };
  return { ...last, updates: all.map(({ side, priceTicks, lots, orders }) => ({ side, priceTicks, lots, orders })) };
}
