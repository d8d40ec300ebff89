import type { HostedAgent } from "../agents/hosted-agent.ts";
import type {
  BookSnapshot,
  FeedOptions,
  Indication,
  LevelChange,
  OrderChange,
  PhaseEvent,
  Quote,
} from "../agents/port.ts";
import type { Market } from "../agents/market.ts";
import type { Nanos } from "../core/units.ts";
import type { MarketView } from "../desk/execution/algorithms/parent-order.ts";
import type { FeedMessage } from "../desk/ingest/feed-message.ts";
import { freshLevels } from "../desk/ingest/fresh-levels.ts";
import type { Ingest, IngestOutcome } from "../desk/ingest/ingest.ts";
import { LevelBook } from "../desk/ingest/level-book.ts";
import { wholeBook } from "../desk/ingest/whole-book.ts";
import type { IntentBasis } from "../desk/model/intent.ts";
import type { PriceLevel } from "../desk/model/market-event.ts";
import { midHalfTicks } from "../desk/model/reference.ts";
import type { Scopes } from "../desk/risk/scope.ts";
import type { DepthName, FeedModeName } from "../model/market-data.ts";
import type { Side } from "../model/side.ts";
import { AgentFeed } from "./agents/agent-feed.ts";
import { DeskEffort } from "./desk-effort.ts";
import type { DeskIngestDependencies } from "./desk-ingest.ts";
import { openIngest } from "./desk-ingest.ts";
import { IntervalLevels } from "./agents/interval-levels.ts";
import { IntervalQuotes } from "./agents/interval-quotes.ts";
import { isFeed } from "./agents/sound-requests.ts";
import type { FeedSink, VenueFeed } from "./venue-adapter.ts";

const NO_LEVELS = new LevelBook();

export interface DeskFeedDependencies extends Omit<DeskIngestDependencies, "isDown" | "emit"> {
  /** By number in the roster. */
  readonly members: () => readonly (HostedAgent | undefined)[];
}

/**
 * Market data of a desk: everything goes through the ingest, which keeps the risk stage's references and notifies the
 * observers, and agents get what they have asked for. The desk subscribes once to what several agents want.
 */
export class DeskFeed implements FeedSink {
  readonly ingest: Ingest;
  readonly effort: DeskEffort;
  readonly #dependencies: DeskFeedDependencies;
  readonly #markets: readonly Market[];
  readonly #agents: AgentFeed;
  readonly #intervals: IntervalQuotes;
  readonly #intervalLevels: IntervalLevels;
  /** Subscriptions made for agents, to be renewed after a reconnect. */
  readonly #requested = new Map<string, { readonly market: number; readonly options: FeedOptions }>();
  /** Markets whose fastest quotes have been asked for. */
  readonly #followedTops = new Set<number>();
  /** Venues of which a session is down. */
  readonly #down = new Set<number>();
  /** By market: the last phase. */
  readonly #phases: (PhaseEvent | undefined)[] = [];

  constructor(dependencies: DeskFeedDependencies) {
    const { options, observers, context, timers, members } = dependencies;
    const { markets, computeDelayNs } = options;
    this.#dependencies = dependencies;
    this.effort = new DeskEffort(computeDelayNs, context);
    this.#markets = markets;
    this.#agents = new AgentFeed(markets, members);
    this.#intervals = new IntervalQuotes({
      nowNs: () => context().nowNs,
      timers,
      quoteOf: (market) => this.lastQuote(market),
      send: (agent, quote) => this.#agents.sendQuote(agent, quote),
    });
    this.#intervalLevels = new IntervalLevels({
      markets,
      members,
      nowNs: () => context().nowNs,
      timers,
      bookOf: (market) => this.ingest.bookOf(market),
      quoteOf: (market) => this.lastQuote(market),
    });
    this.ingest = openIngest({
      ...dependencies,
      emit: (event) => {
        this.effort.onNotifying();
        observers.onMarketEvent(event);
        this.#agents.onMarketEvent(event);
        this.#intervalLevels.onMarketEvent(event);
      },
      isDown: (venue) => this.#down.has(venue),
    });
  }

  start(): void {
    this.ingest.start();
  }

  onSessionDown(venue: number): void {
    this.#down.add(venue);
    this.ingest.onDown(venue);
  }

  /** Resubscribes, which brings a snapshot that covers the outage. */
  onSessionUp(venue: number): void {
    this.#down.delete(venue);
    this.ingest.onUp(venue);
    for (const { market, options } of this.#requested.values()) {
      if (this.#venueOf(market) === venue) this.#request(market, options);
    }
  }

  /**
   * Subscribes the observers to a market's trades, book or statistics (`ticker`), whether or not an agent wants them.
   */
  follow(market: number, stream: "trades" | "levels" | "ticker"): void {
    this.ingest.subscribe(market, stream);
  }

  /** Subscribes the observers to a market's levels and its fastest quotes. @returns false if it has no book */
  followBook(market: number): boolean {
    if (this.whyNoBook(market) !== undefined) return false;
    this.follow(market, "levels");
    this.#followTop(market);
    this.#feedOf(market).watchBook?.(market);
    return true;
  }

  /** The reason for which `followBook` fails, as a clause for the user. */
  whyNoBook(market: number): string | undefined {
    return this.#dependencies.options.whyNoBook?.[this.#venueOf(market)];
  }

  /** Subscribes to the books that limits and swaps need to estimate an order's cost beyond the mid. */
  followFor({ all }: Scopes): void {
    const limitsSlippage = all.some(({ limits }) => limits.slippageMax !== undefined);
    for (const { number, swaps } of this.#dependencies.options.listing.markets)
      if (limitsSlippage || swaps !== undefined) this.follow(number, "levels");
  }

  viewOf(market: number, nowNs: Nanos): MarketView {
    const { bidTicks, askTicks } = this.#dependencies.references[market];
    return { nowNs, bidTicks, askTicks, volumeLots: this.lastQuote(market)?.volumeLots ?? 0 };
  }

  lastQuote(market: number): Quote | undefined {
    return this.#agents.quotes[market];
  }

  /** One side of a market's book, from its best price. Unless the book is followed and whole, that is the only level. */
  levelsOf(market: number, side: Side): PriceLevel[] {
    const book = this.ingest.bookOf(market);
    return freshLevels(book?.isWhole === true ? book.levels : NO_LEVELS, side, Infinity, this.lastQuote(market));
  }

  /** Whether a market's data is complete and fresh. */
  isTrusted(market: number): boolean {
    return !this.#dependencies.references[market].isDegraded;
  }

  basisOf(market: number): IntentBasis {
    const reference = this.#dependencies.references[market];
    return reference === undefined
      ? { sequence: 0, midHalfTicks: 0 }
      : { sequence: this.lastQuote(market)?.lastSequence ?? 0, midHalfTicks: midHalfTicks(reference) };
  }

  /** A simulated venue answers a wrong subscription with a rejection. @throws {TypeError} for one at an exchange */
  checkServed(market: Market, options: FeedOptions): void {
    if (!this.#isAtExchange(this.#markets.indexOf(market))) return;
    if (!isFeed(options)) throw new TypeError(`subscribe: no venue has the feed ${JSON.stringify(options)}`);
    if (options.depth === "orders" || options.depth === "auctions")
      throw new TypeError(
        `subscribe: ${market.venue} has no feed of ${options.depth}; an exchange has quotes, levels and trades`,
      );
  }

  /** @returns whether the venue has such a feed */
  subscribe(agent: number, market: Market, wanted: FeedOptions): boolean {
    const options = this.#feasible(wanted);
    const { depth = "quotes", mode = "everyChange", intervalNs = 0, levels = 0 } = options;
    const number = this.#markets.indexOf(market);
    if (this.#isAtExchange(number)) {
      if (depth === "quotes" || mode === "snapshots") this.#followTop(number);
      if (depth === "levels" && mode !== "everyChange") {
        this.follow(number, "levels");
        this.#intervalLevels.add({ agent, market: number, mode, intervalNs, levels });
        return true;
      }
    }
    if (depth === "quotes" && mode !== "everyChange") {
      this.#intervals.add(agent, { market: number, mode, intervalNs });
      return true;
    }
    const isDirect = mode !== "everyChange" || depth === "orders";
    if (isDirect && this.#feedOf(number).subscribeDirect === undefined) return false;
    this.#agents.followersOf(number, depth, mode).add(agent);
    if (isDirect) this.#request(number, options);
    else if (depth === "levels") this.#followLevels(number, agent);
    else {
      // The ingest has quotes and phases of every market.
      if (depth === "trades") this.follow(number, depth);
      this.#sendStart(number, depth, agent);
    }
    return true;
  }

  /** Sends an agent the last quote after the current event, or the first quote when it arrives. */
  sendQuote(market: number, agent: number, firstSequence = 0): void {
    this.#dependencies.timers.after(0, () => this.#agents.sendLastQuote(market, agent, firstSequence));
  }

  /** @returns whether the agent had such a feed */
  unsubscribe(agent: number, market: Market, options: FeedOptions): boolean {
    const { depth = "quotes", mode = "everyChange", intervalNs = 0 } = this.#feasible(options);
    const number = this.#markets.indexOf(market);
    if (depth === "levels" && mode !== "everyChange" && this.#isAtExchange(number))
      return this.#intervalLevels.remove({ agent, market: number, mode });
    return depth === "quotes" && mode !== "everyChange"
      ? this.#intervals.remove(agent, { market: number, mode, intervalNs })
      : this.#agents.followersOf(number, depth, mode).delete(agent);
  }

  /** Whether the desk makes all of a market's feeds itself. */
  #isAtExchange(market: number): boolean {
    return this.#feedOf(market).subscribeDirect === undefined;
  }

  #feasible(options: FeedOptions): FeedOptions {
    const { intervalNsMin = 0 } = this.#dependencies.options;
    return (options.intervalNs ?? Infinity) < intervalNsMin ? { ...options, intervalNs: intervalNsMin } : options;
  }

  onMessage(message: FeedMessage): IngestOutcome {
    return this.ingest.onMessage(this.#venueOf(message.market), message);
  }

  onLevel(market: number, mode: FeedModeName, level: LevelChange): void {
    this.#notify(market, "levels", mode, (agent) => agent.handlers.onLevel?.(agent, level));
  }

  onSnapshot(market: number, depth: "levels" | "orders", mode: FeedModeName, snapshot: BookSnapshot): void {
    this.#notify(market, depth, mode, (agent) => agent.handlers.onSnapshot?.(agent, snapshot));
  }

  onOrderChange(market: number, change: OrderChange): void {
    this.#notify(market, "orders", "everyChange", (agent) => agent.handlers.onOrderChange?.(agent, change));
  }

  onIndication(market: number, indication: Indication): void {
    this.#notify(market, "auctions", "conflated", (agent) => agent.handlers.onIndication?.(agent, indication));
  }

  /** Phases bypass the queue: a halt must not be conflated. */
  onPhase(number: number, event: PhaseEvent): void {
    const last = this.#phases[number];
    this.#phases[number] = event;
    // A restarted feed repeats its last state.
    if (!isSamePhase(event, last))
      this.#notify(number, "auctions", "everyChange", (agent) => agent.handlers.onPhase?.(agent, event));
  }

  /** Forwards data that the ingest does not track directly to agents. */
  #notify(market: number, depth: DepthName, mode: FeedModeName, notify: (agent: HostedAgent) => void): void {
    const followers = this.#agents.followersOf(market, depth, mode);
    if (followers.size === 0) return;
    this.effort.onNotifying();
    this.#agents.each(followers, notify);
  }

  #followTop(market: number): void {
    if (this.#followedTops.has(market)) return;
    this.#followedTops.add(market);
    this.#feedOf(market).followTop?.(market);
  }

  /** A late subscriber starts with the desk's current book. */
  #followLevels(market: number, agent: number): void {
    const book = this.ingest.bookOf(market);
    if (book === undefined) this.follow(market, "levels");
    else if (book.isWhole)
      this.#dependencies.timers.after(0, () => {
        const { nowNs } = this.#dependencies.context();
        if (book.isWhole) this.#agents.sendBook(new Set([agent]), wholeBook(market, book, nowNs));
      });
  }

  /** A feed starts with a snapshot, as at a venue. If there is none yet, all subscribers get it on arrival. */
  #sendStart(market: number, depth: "quotes" | "trades" | "auctions", agent: number): void {
    if (depth === "trades" || (depth === "quotes" && this.lastQuote(market) !== undefined)) {
      this.sendQuote(market, agent, 1);
      return;
    }
    const phase = this.#phases[market];
    if (depth !== "auctions" || phase === undefined) return;
    this.#dependencies.timers.after(0, () =>
      this.#agents.each(new Set([agent]), (recipient) => recipient.handlers.onPhase?.(recipient, phase)),
    );
  }

  #request(market: number, options: FeedOptions): void {
    const { depth, mode, levels, intervalNs } = options;
    this.#requested.set([market, depth, mode, levels, intervalNs].join(" "), { market, options });
    this.#feedOf(market).subscribeDirect?.(market, options);
  }

  #venueOf(market: number): number {
    return this.#dependencies.options.listing.markets[market].venue;
  }

  #feedOf(market: number): VenueFeed {
    return this.#dependencies.venues[this.#venueOf(market)].feed;
  }
}

function isSamePhase({ phase, auctions, untilNs }: PhaseEvent, last: PhaseEvent | undefined): boolean {
  return phase === last?.phase && auctions === last.auctions && untilNs === last.untilNs;
}
