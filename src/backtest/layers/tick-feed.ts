import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { Market } from "../../agents/market.ts";
import type { BookLevel, FeedOptions, Quote, Trade } from "../../agents/port.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { channelOf } from "../../market/feed/subscription.ts";
import { Depth, FeedMode } from "../../model/market-data.ts";
import { Side, SIDE_NAMES } from "../../model/side.ts";
import type { LevelEvent } from "../books/book-tape.ts";
import type { LevelBook } from "../books/level-book.ts";
import type { TickLiquidity } from "../ticks/tick-liquidity.ts";
import type { BarFeatures } from "../host/bar-features.ts";

interface Subscription extends Required<FeedOptions> {
  dueNs: Nanos;
  /** The sequence number of the last message. */
  sent: number;
  /** Of the last snapshot. A new shift changes every level. */
  shiftTicks: Ticks;
  /** Levels as twice the price plus the side. */
  readonly changed: Set<number>;
}

/** The market data of a backtest on ticks. It shows the recording, without the agent's own orders. */
export class TickFeed {
  /** False for as long as the agent has asked only for snapshots of the levels. */
  wantsEachFrame = false;
  readonly #market: Market;
  readonly #liquidity: TickLiquidity;
  readonly #book: LevelBook | undefined;
  readonly #trades: Trade[] = [];
  #subscriptions: readonly Subscription[] = [];
  #quote: Quote | undefined;
  #requestedNs = Infinity;
  #tradeCount = 0;
  #lastTicks = 0;
  #lastLots = 0;
  #volumeLots = 0;

  constructor(market: Market, liquidity: TickLiquidity, book: LevelBook | undefined) {
    this.#market = market;
    this.#liquidity = liquidity;
    this.#book = book;
  }

  get nextNs(): Nanos {
    let nextNs = this.#requestedNs;
    for (const { dueNs } of this.#subscriptions) nextNs = Math.min(nextNs, dueNs);
    return nextNs;
  }

  subscribe(options: FeedOptions, nowNs: Nanos): void {
    const { depth = "quotes", mode = "everyChange", levels = 0, intervalNs = 0 } = options;
    if (depth !== "quotes" && depth !== "trades" && (depth !== "levels" || this.#book === undefined))
      throw new TypeError(`subscribe: this backtest has no feed of ${depth}; run the agent in a scenario`);
    const channel = channelOf({ instrument: 0, depth: Depth[depth], mode: FeedMode[mode], levels, intervalNs });
    if (channel === undefined) throw new TypeError(`subscribe: no venue has the feed ${JSON.stringify(options)}`);
    this.unsubscribe(options);
    this.wantsEachFrame ||= depth !== "levels" || mode !== "snapshots";
    const added = { ...channel, depth, mode, dueNs: nowNs, sent: 0, shiftTicks: NaN, changed: new Set<number>() };
    this.#subscriptions = [...this.#subscriptions, added];
  }

  unsubscribe({ depth = "quotes", mode = "everyChange" }: FeedOptions): void {
    this.#subscriptions = this.#subscriptions.filter((other) => other.depth !== depth || other.mode !== mode);
  }

  requestQuote(nowNs: Nanos): void {
    this.#requestedNs = nowNs;
    this.wantsEachFrame = true;
  }

  /** Forgets the trades. It stands for `deliver` while nobody wants each frame. */
  passFrame(): void {
    while (this.#trades.length > 0) this.#trades.pop();
  }

  /** The next message about levels is a snapshot. */
  startAfresh(): void {
    for (const subscription of this.#subscriptions) subscription.shiftTicks = NaN;
  }

  onTrade(taker: Side | undefined, recordedTicks: Ticks, qtyLots: Lots): void {
    const side = taker === undefined ? "none" : SIDE_NAMES[taker];
    this.#lastTicks = this.#liquidity.shifted(recordedTicks);
    this.#lastLots = qtyLots;
    this.#volumeLots += qtyLots;
    this.#trades.push({
      market: this.#market,
      side,
      priceTicks: this.#lastTicks,
      qtyLots,
      tradeId: ++this.#tradeCount,
    });
  }

  onLevel({ side, priceTicks }: LevelEvent): void {
    if (!this.wantsEachFrame) return;
    for (const { depth, mode, changed } of this.#subscriptions)
      if (depth === "levels" && mode !== "snapshots") changed.add(2 * priceTicks + side);
  }

  /** Sends what has happened since the last call. */
  deliver(agent: HostedAgent, features: BarFeatures): void {
    const { nowNs, handlers } = agent;
    if (!this.wantsEachFrame && !features.isUsed && this.nextNs > nowNs) return this.passFrame();
    const quote = this.#currentQuote();
    features.addTicks(nowNs, this.#trades, quote === this.#quote ? undefined : quote);
    this.#quote = quote;
    for (const subscription of this.#subscriptions) {
      const { depth, mode, intervalNs, dueNs, sent } = subscription;
      if (intervalNs > 0 && nowNs < dueNs) continue;
      subscription.dueNs = intervalNs > 0 ? nowNs - (nowNs % intervalNs) + intervalNs : Infinity;
      if (depth === "trades") for (const trade of this.#trades) handlers.onTrade?.(agent, trade);
      else if (depth === "levels") this.#sendLevels(agent, subscription);
      else if (mode === "snapshots" || sent < quote.lastSequence) {
        subscription.sent = quote.lastSequence;
        handlers.onQuote?.(agent, { ...quote, firstSequence: sent + 1 });
      }
    }
    this.passFrame();
    if (this.#requestedNs > nowNs) return;
    this.#requestedNs = Infinity;
    handlers.onQuote?.(agent, quote);
  }

  /** The same object for as long as nothing changes. */
  #currentQuote(): Quote {
    const liquidity = this.#liquidity;
    const bid = liquidity.touchTicks(Side.sell);
    const ask = liquidity.touchTicks(Side.buy);
    const bidLots = this.#book?.levelLots(Side.buy, bid) ?? this.#lastLots;
    const askLots = this.#book?.levelLots(Side.sell, ask) ?? this.#lastLots;
    const bidTicks = liquidity.shifted(bid);
    const askTicks = liquidity.shifted(ask);
    const old = this.#quote;
    const hasSamePrices = old?.bidTicks === bidTicks && old.askTicks === askTicks;
    if (hasSamePrices && old.bidLots === bidLots && old.askLots === askLots && this.#trades.length === 0) return old;
    const lastSequence = (old?.lastSequence ?? 0) + 1;
    return {
      market: this.#market,
      bidTicks,
      askTicks,
      bidLots,
      askLots,
      lastTicks: this.#lastTicks,
      volumeLots: this.#volumeLots,
      firstSequence: lastSequence,
      lastSequence,
    };
  }

  #sendLevels(agent: HostedAgent, subscription: Subscription): void {
    const market = this.#market;
    const { mode, changed, levels } = subscription;
    const { shiftTicks } = this.#liquidity;
    if (mode === "snapshots" || subscription.shiftTicks !== shiftTicks) {
      subscription.shiftTicks = shiftTicks;
      const bids = this.#bestLevels(Side.buy, levels || Infinity);
      const asks = this.#bestLevels(Side.sell, levels || Infinity);
      agent.handlers.onSnapshot?.(agent, { market, bids, asks, lastSequence: ++subscription.sent });
    } else {
      for (const key of changed) {
        const side = (key % 2) as Side;
        const level = this.#level(side, (key - side) / 2);
        const lastSequence = ++subscription.sent;
        agent.handlers.onLevel?.(agent, {
          market,
          side: SIDE_NAMES[side],
          ...level,
          firstSequence: lastSequence,
          lastSequence,
        });
      }
    }
    changed.clear();
  }

  #bestLevels(side: Side, count: number): BookLevel[] {
    const levels: BookLevel[] = [];
    const book = this.#book;
    if (book === undefined) return levels;
    for (
      let price = book.bestPriceTicks(side);
      price > 0 && levels.length < count;
      price = book.nextPriceTicks(side, price)
    )
      levels.push(this.#level(side, price));
    return levels;
  }

  #level(side: Side, price: Ticks): BookLevel {
    const book = this.#book;
    return {
      priceTicks: this.#liquidity.shifted(price),
      lots: book?.levelLots(side, price) ?? 0,
      orders: book?.levelOrders(side, price) ?? 0,
    };
  }
}
