import type { HostedAgent } from "../../agents/hosted-agent.ts";
import type { BookLevel, Quote, Trade } from "../../agents/port.ts";
import type { Market } from "../../agents/market.ts";
import type {
  BookDeltaEvent,
  BookSnapshotEvent,
  MarketEvent,
  PriceLevel,
  QuoteEvent,
} from "../../desk/model/market-event.ts";
import type { DepthName, FeedModeName } from "../../model/market-data.ts";
import { SIDE_NAMES } from "../../model/side.ts";

type Followers = Readonly<Record<DepthName, Readonly<Record<FeedModeName, Set<number>>>>>;

/** Delivers validated market data to the agents that subscribe to it. */
export class AgentFeed {
  /** By market: the last quote available to agents. */
  readonly quotes: (Quote | undefined)[];
  readonly #markets: readonly Market[];
  readonly #members: () => readonly (HostedAgent | undefined)[];
  /** By market. */
  readonly #followers: readonly Followers[];
  /** By market, before its first quote: the waiting agents, and the sequence number from which each counts. */
  readonly #awaited: readonly Map<number, number>[];
  /** By market: the last change of its levels sent to agents. */
  readonly #levelSequences: number[];

  constructor(markets: readonly Market[], members: () => readonly (HostedAgent | undefined)[]) {
    this.#markets = markets;
    this.#members = members;
    this.quotes = markets.map(() => undefined);
    this.#followers = markets.map(() => ({
      quotes: followersByMode(),
      levels: followersByMode(),
      orders: followersByMode(),
      trades: followersByMode(),
      auctions: followersByMode(),
    }));
    this.#awaited = markets.map(() => new Map());
    this.#levelSequences = markets.map(() => 0);
  }

  followersOf(market: number, depth: DepthName, mode: FeedModeName): Set<number> {
    return this.#followers[market][depth][mode];
  }

  /** Calls back with each agent that follows a feed. */
  each(followers: ReadonlySet<number>, notify: (agent: HostedAgent) => void): void {
    const members = this.#members();
    for (const number of followers) {
      const agent = members[number];
      if (agent !== undefined) notify(agent);
    }
  }

  onMarketEvent(event: MarketEvent): void {
    switch (event.kind) {
      case "quote":
        this.#onQuote(event);
        return;
      case "trade": {
        const { trades } = this.#followers[event.market];
        if (trades.everyChange.size === 0) return;
        const { priceTicks, qtyLots, aggressor } = event;
        const side: Trade["side"] = aggressor === undefined ? "none" : SIDE_NAMES[aggressor];
        const trade = {
          market: this.#markets[event.market],
          side,
          priceTicks,
          qtyLots,
          tradeId: Number(event.tradeId),
        };
        this.each(trades.everyChange, (agent) => agent.handlers.onTrade?.(agent, trade));
        return;
      }
      case "bookSnapshot":
        this.#levelSequences[event.market] = event.sequence;
        this.sendBook(this.#followers[event.market].levels.everyChange, event);
        return;
      case "bookDelta":
        this.#onLevels(event);
        return;
      default:
    }
  }

  /** Sends an agent the last quote of a market; where there is none yet, the first one when it comes. */
  sendLastQuote(market: number, agent: number, firstSequence: number): void {
    const quote = this.quotes[market];
    if (quote === undefined) this.#awaited[market].set(agent, firstSequence);
    else this.sendQuote(agent, { ...quote, firstSequence });
  }

  sendQuote(number: number, quote: Quote): void {
    const agent = this.#members()[number];
    agent?.handlers.onQuote?.(agent, quote);
  }

  /** Sends agents a book snapshot. */
  sendBook(followers: ReadonlySet<number>, { market, sequence, bids, asks }: BookSnapshotEvent): void {
    if (followers.size === 0) return;
    const levels = { bids: bids.map(levelOf), asks: asks.map(levelOf) };
    const snapshot = { market: this.#markets[market], ...levels, lastSequence: sequence };
    this.each(followers, (agent) => agent.handlers.onSnapshot?.(agent, snapshot));
  }

  #onQuote(event: QuoteEvent): void {
    const {
      market: number,
      sequence: lastSequence,
      bidTicks,
      askTicks,
      bidLots,
      askLots,
      lastTicks = 0,
      volumeLots = 0,
    } = event;
    const last = this.quotes[number];
    const market = this.#markets[number];
    const firstSequence = (last?.lastSequence ?? 0) + 1;
    const quote = { market, bidTicks, askTicks, bidLots, askLots, lastTicks, volumeLots, firstSequence, lastSequence };
    // A restarted feed repeats its last state.
    if (isSameQuote(quote, last)) return;
    this.quotes[number] = quote;
    this.each(this.#followers[number].quotes.everyChange, (agent) => agent.handlers.onQuote?.(agent, quote));
    if (last !== undefined) return;
    for (const [agent, from] of this.#awaited[number]) this.sendQuote(agent, { ...quote, firstSequence: from });
    this.#awaited[number].clear();
  }

  /** Each level by itself, as venues send them; all but the first cover no change of their own. */
  #onLevels({ market: number, sequence, updates }: BookDeltaEvent): void {
    let firstSequence = this.#levelSequences[number] + 1;
    this.#levelSequences[number] = sequence;
    const { everyChange } = this.#followers[number].levels;
    if (everyChange.size === 0) return;
    const market = this.#markets[number];
    for (const { side, priceTicks, lots, orders = 0 } of updates) {
      const covered = { firstSequence, lastSequence: sequence };
      const change = { market, side: SIDE_NAMES[side], priceTicks, lots, orders, ...covered };
      this.each(everyChange, (agent) => agent.handlers.onLevel?.(agent, change));
      firstSequence = sequence + 1;
    }
  }
}

function followersByMode(): Readonly<Record<FeedModeName, Set<number>>> {
  return { everyChange: new Set(), conflated: new Set(), snapshots: new Set() };
}

function levelOf({ priceTicks, lots, orders = 0 }: PriceLevel): BookLevel {
  return { priceTicks, lots, orders };
}

function isSameQuote(quote: Quote, last: Quote | undefined): boolean {
  return (
    last !== undefined &&
    quote.bidTicks === last.bidTicks &&
    quote.askTicks === last.askTicks &&
    quote.bidLots === last.bidLots &&
    quote.askLots === last.askLots &&
    quote.volumeLots === last.volumeLots
  );
}
