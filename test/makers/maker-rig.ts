// A strategy on order books at the two model exchanges, whose feeds show the desk's own orders as real ones do.
import { defineAgent } from "../../src/agents/define-agent.ts";
import type { PlainBook, QuoteLadder } from "../../src/agents/strategy/books/book-calls.ts";
import type { BookSettings } from "../../src/agents/strategy/books/book-settings.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";
import { RecordKind } from "../../src/model/record.ts";
import { Side } from "../../src/model/side.ts";
import { structuredRecords } from "../../src/model/structured.ts";
import { type Call, LOTS, PERP, type PairOptions, PairRig, SPOT } from "../hedges/pair-rig.ts";
import type { AgentFactory } from "../../src/agents/port.ts";

/** Of the others, at each of their three prices on a side. Those lie a whole USDT apart, as do bid and ask. */
export const OTHERS_QTY = 50;
const GAP_TICKS = 100;
const FRAME_NS = 100e6;

export interface MakerOptions extends Pick<
  PairOptions,
  "limits" | "cash" | "desk" | "agent" | "serve" | "members" | "waits"
> {
  /** A second strategy on the desk. */
  readonly neighbour?: AgentFactory;
  /** Where it quotes. */
  readonly venue?: number;
  readonly isHedged?: boolean;
  readonly books?: BookSettings;
  /** What each exchange takes in ten seconds. */
  readonly ordersMax?: number;
  /** The owner's ether in the spot account. */
  readonly coins?: number;
  /** Whether the exchanges move quotes, as Binance does. */
  readonly moves?: boolean;
}

/** What the strategy is to do, and what it has seen. */
class Script {
  /** Stated at each book. Without it the strategy is silent. */
  ladder: ((book: PlainBook) => QuoteLadder) | undefined;
  next: Call | undefined;
  onStated: ((ladder: QuoteLadder) => void) | undefined;
  readonly books: PlainBook[] = [];
  /** The trade ids of the quotes' fills. */
  readonly heard = new Set<number>();
  readonly refusals: string[] = [];
}

export class MakerRig extends PairRig {
  readonly script: Script;
  readonly venue: number;
  readonly notices: string[] = [];
  /** How long a frame travels. Answers take 20 ms. */
  frameLagMs = 0;
  readonly #frames: { dueNs: number; venue: number; events: object[] }[] = [];
  #sequence = 0;

  constructor(options: MakerOptions = {}) {
    const { venue = PERP, books = { every: "100ms" }, ordersMax = 300, coins = 0 } = options;
    const script = new Script();
    const strategy = defineAgent(({ markets }) => ({
      onStart(agent) {
        if (options.isHedged === true) agent.hedge(markets[venue], { in: markets[1 - venue], within: "5s" });
      },
      onBook(agent) {
        const book = agent.book(markets[venue]);
        const { next } = script;
        const ladder = script.ladder?.(book);
        script.books.push(book);
        script.next = undefined;
        if (ladder !== undefined && agent.quote(markets[venue], ladder)) script.onStated?.(ladder);
        next?.(agent, markets[SPOT], markets[PERP]);
      },
      onFill: (_, { tag, tradeId }) => void (tag === "quote" && script.heard.add(tradeId)),
      onOrder: (_, { status, reason }) => void (/denied|rejected/.test(status) && script.refusals.push(reason)),
    }));
    const { neighbour } = options;
    const both: AgentFactory = (setup) => (setup.number === 2 && neighbour ? neighbour : strategy)(setup);
    super({
      count: neighbour ? 2 : 1,
      ...options,
      agent: options.agent ?? onBarsOf(both, { interval: "5s", books }),
      waits: true,
    });
    this.script = script;
    this.venue = venue;
    for (const account of this.accounts) account.spreadTicks = GAP_TICKS;
    if (options.moves === true)
      for (const account of this.accounts)
        account.rules = { ...account.rules, moves: account.rules.kind === "spot" ? "unfilled" : "always" };
    this.onStart = () => {
      // A new connection gets no frame of the old one.
      this.#frames.length = 0;
      const limits = [{ messages: ordersMax, windowNs: 10e9, counts: "orders" }];
      for (const each of [SPOT, PERP]) this.#send({ kind: "orderLimits", limits }, each);
    };
    this.onPrepared = (desk) => {
      desk.record.notice = (text) => void this.notices.push(text);
      const { lotUnits } = desk.options.listing.markets[SPOT].listed;
      if (this.nowNs === 0) this.accounts[SPOT].baseUnits = coins * LOTS[SPOT] * lotUnits;
    };
    if (options.waits !== true) this.start().run(2);
  }

  /** The quotes in the exchange's book. */
  get quotes() {
    return this.accounts[this.venue].open.filter(({ postOnly }) => postOnly);
  }

  /** Such as "buy 0.1 at 2990", by price. */
  get quoted(): string[] {
    return this.quotes
      .toSorted((one, other) => one.limitTicks - other.limitTicks)
      .map(({ side, qtyLots, filledLots, limitTicks }) => {
        return `${side === Side.buy ? "buy" : "sell"} ${(qtyLots - filledLots) / LOTS[this.venue]} at ${limitTicks / 100}`;
      });
  }

  /** The strategy's position where it quotes. */
  get position(): number {
    return this.desk.path.portfolio.subAccounts[1].positions[this.venue].lots / LOTS[this.venue];
  }

  keep(ladder: QuoteLadder | Script["ladder"]): this {
    this.script.ladder = typeof ladder === "object" ? () => ladder : ladder;
    return this.run(1);
  }

  override plan(call: Call | undefined): this {
    this.script.next = call;
    return this;
  }

  override call(call: Call): this {
    return this.plan(call).run(1);
  }

  /** Somebody trades with the best quote of a side. No time passes. */
  hit(side: "buy" | "sell", qty: number): this {
    const all = this.quotes.filter((order) => order.side === Side[side]);
    const best = all.sort((one, other) => one.limitTicks - other.limitTicks).at(side === "buy" ? -1 : 0);
    const lots = Math.round(qty * LOTS[this.venue]);
    if (best !== undefined) this.accounts[this.venue].fillPart(best, Math.min(lots, best.qtyLots - best.filledLots));
    return this;
  }

  override run(seconds: number): this {
    for (let step = 0; step < seconds * 50; step++) {
      if (this.nowNs % FRAME_NS === 0) this.#publish(this.venue);
      while (this.#frames.length > 0 && this.#frames[0].dueNs <= this.nowNs) {
        const [{ venue, events }] = this.#frames.splice(0, 1);
        for (const event of events)
          this.#send({ kind: "marketData", event: { ...event, receiveNs: this.nowNs } }, venue);
      }
      super.run(0.02);
    }
    return this;
  }

  override move(bidTicks: number, venue = SPOT): this {
    this.accounts[venue].move(bidTicks);
    this.#publish(venue);
    return this;
  }

  #publish(venue: number): void {
    const [bids, asks] = [Side.buy, Side.sell].map((side) => this.#levels(venue, side));
    const { priceTicks: bidTicks = 0, lots: bidLots = 0 } = bids.at(0) ?? {};
    const { priceTicks: askTicks = 0, lots: askLots = 0 } = asks.at(0) ?? {};
    const head = () => ({ market: venue, sequence: ++this.#sequence, eventNs: this.nowNs });
    const events = [
      { kind: "quote", ...head(), bidTicks, bidLots, askTicks, askLots },
      { kind: "bookSnapshot", ...head(), bids, asks },
    ];
    if (this.isRunning) this.#frames.push({ dueNs: this.nowNs + this.frameLagMs * 1e6, venue, events });
  }

  #levels(venue: number, side: Side) {
    if (this.faultsAt[venue].isFeedLost) return [];
    const { bidTicks, open } = this.accounts[venue];
    const steps = side === Side.buy ? [0, -1, -2] : [1, 2, 3];
    const lotsAt = new Map(steps.map((step) => [bidTicks + step * GAP_TICKS, OTHERS_QTY * LOTS[venue]]));
    for (const order of open)
      if (order.side === side && order.stop === undefined)
        lotsAt.set(order.limitTicks, (lotsAt.get(order.limitTicks) ?? 0) + order.qtyLots - order.filledLots);
    const rising = Array.from(lotsAt, ([priceTicks, lots]) => ({ priceTicks, lots }));
    rising.sort((one, other) => one.priceTicks - other.priceTicks);
    return side === Side.buy ? rising.toReversed() : rising;
  }

  #send(message: object, venue: number): void {
    this.hand(structuredRecords(RecordKind.structured, message), venue);
  }
}
