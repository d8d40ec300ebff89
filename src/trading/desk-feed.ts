import type { HostedAgent } from "../agents/hosted-agent.ts";
import { decodeLevel, decodeOrderChange, decodePhase, decodeSnapshot } from "../agents/decode.ts";
import type { Received } from "../agents/decode.ts";
import type { FeedOptions, PhaseEvent, Quote } from "../agents/port.ts";
import type { Market } from "../agents/market.ts";
import type { Nanos } from "../core/units.ts";
import type { MarketView } from "../desk/execution/algorithms/parent-order.ts";
import type { Ingest } from "../desk/ingest/ingest.ts";
import { wholeBook } from "../desk/ingest/whole-book.ts";
import type { IntentBasis } from "../desk/model/intent.ts";
import { midHalfTicks } from "../desk/model/reference.ts";
import type { Scopes } from "../desk/risk/scope.ts";
import type { ActorContext } from "../kernel/actor.ts";
import type { DepthName, FeedModeName } from "../model/market-data.ts";
import { Depth, FeedMode, LevelChangedWord, QuoteWord, SnapshotWord, SubscribeWord } from "../model/market-data.ts";
import { RecordKind } from "../model/record.ts";
import { FeedReader } from "../venues/simulated/feed-reader.ts";
import { AgentFeed } from "./agents/agent-feed.ts";
import { DeskEffort } from "./desk-effort.ts";
import type { DeskIngestDependencies } from "./desk-ingest.ts";
import { openIngest } from "./desk-ingest.ts";
import { IntervalQuotes } from "./agents/interval-quotes.ts";

export interface DeskFeedDependencies extends Omit<DeskIngestDependencies, "subscribe" | "isDown" | "emit"> {
  /** By number in the roster. */
  readonly members: () => readonly (HostedAgent | undefined)[];
}

/** By number of a FeedMode. */
const MODES: readonly FeedModeName[] = ["everyChange", "conflated", "snapshots"];

/**
 * Market data of a desk: everything goes through the ingest, which keeps the risk stage's references and tells the
 * observers, and agents get what they have asked for. The desk subscribes once to what several agents want.
 */
export class DeskFeed {
  readonly ingest: Ingest;
  readonly effort: DeskEffort;
  readonly #dependencies: DeskFeedDependencies;
  readonly #markets: readonly Market[];
  readonly #reader = new FeedReader();
  readonly #agents: AgentFeed;
  readonly #intervals: IntervalQuotes;
  /** What the venues were asked for on behalf of agents: a session that is up again needs it anew. */
  readonly #requested = new Map<string, { readonly market: Market; readonly options: FeedOptions }>();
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
    this.ingest = openIngest({
      ...dependencies,
      emit: (event) => {
        this.effort.onNotifying();
        observers.onMarketEvent(event);
        this.#agents.onMarketEvent(event);
      },
      subscribe: (market, depth) => send(context(), markets[market], RecordKind.subscribe, { depth }),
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

  /** Who subscribes again gets a new start, which mends what was missed. */
  onSessionUp(venue: number): void {
    this.#down.delete(venue);
    this.ingest.onUp(venue);
    const context = this.#dependencies.context();
    for (const { market, options } of this.#requested.values()) {
      if (market.venueActor === context.sender) send(context, market, RecordKind.subscribe, options);
    }
  }

  /**
   * Has more of a market told to the observers, whether or not an agent wants it: every trade, the whole book, or, with the
   * ticker, all that the venue says beside it.
   */
  follow(market: number, stream: "trades" | "levels" | "ticker"): void {
    this.ingest.subscribe(market, stream);
  }

  /** Has whole books told where a limit needs them: nothing else says what an order would pay beyond the mid. */
  followFor({ all }: Scopes): void {
    if (!all.some(({ limits }) => limits.slippageMax !== undefined)) return;
    for (const market of this.#markets.keys()) this.follow(market, "levels");
  }

  viewOf(market: number, nowNs: Nanos): MarketView {
    const { bidTicks, askTicks } = this.#dependencies.references[market];
    return { nowNs, bidTicks, askTicks, volumeLots: this.lastQuote(market)?.volumeLots ?? 0 };
  }

  lastQuote(market: number): Quote | undefined {
    return this.#agents.quotes[market];
  }

  /** Whether a market's data miss nothing and are fresh, as far as the desk can tell. */
  isTrusted(market: number): boolean {
    return !this.#dependencies.references[market].isDegraded;
  }

  basisOf(market: number): IntentBasis {
    const reference = this.#dependencies.references[market];
    return reference === undefined
      ? { sequence: 0, midHalfTicks: 0 }
      : { sequence: this.lastQuote(market)?.lastSequence ?? 0, midHalfTicks: midHalfTicks(reference) };
  }

  subscribe(context: ActorContext, agent: number, market: Market, options: FeedOptions): void {
    const { depth = "quotes", mode = "everyChange", intervalNs = 0 } = options;
    const number = this.#markets.indexOf(market);
    if (depth === "quotes" && mode !== "everyChange") {
      this.#intervals.add(agent, { market: number, mode, intervalNs });
      return;
    }
    this.#agents.followersOf(number, depth, mode).add(agent);
    if (mode !== "everyChange" || depth === "orders") this.#request(context, market, options);
    else if (depth === "levels") this.#followBook(number, agent);
    else {
      // The ingest has quotes and phases of every market.
      if (depth === "trades") this.follow(number, depth);
      this.#sendStart(number, depth, agent);
    }
  }

  /** Tells an agent the last quote, after the event at hand; or the first one, as soon as it is here. */
  sendQuote(market: number, agent: number, firstSequence = 0): void {
    this.#dependencies.timers.after(0, () => this.#agents.sendLastQuote(market, agent, firstSequence));
  }

  /** @returns whether the agent had such a feed */
  unsubscribe(agent: number, market: Market, options: FeedOptions): boolean {
    const { depth = "quotes", mode = "everyChange", intervalNs = 0 } = options;
    const number = this.#markets.indexOf(market);
    return depth === "quotes" && mode !== "everyChange"
      ? this.#intervals.remove(agent, { market: number, mode, intervalNs })
      : this.#agents.followersOf(number, depth, mode).delete(agent);
  }

  /** @returns whether the message was market data */
  onMessage(context: ActorContext, words: Int32Array, at: number): boolean {
    const number = this.#markets.findIndex(
      ({ venueActor, index }) => venueActor === context.sender && index === words[at + QuoteWord.instrument],
    );
    if (number < 0) return false;
    this.effort.onMarketData();
    const received: Received = { market: this.#markets[number], words, doubles: context.doubles, at };
    const message = this.#reader.read(number, words, context.doubles, at, context.nowNs);
    const outcome =
      message === undefined
        ? "old"
        : this.ingest.onMessage(this.#dependencies.options.listing.markets[number].venue, message);
    const mode = MODES[words[at + LevelChangedWord.mode]];
    switch (words[at]) {
      case RecordKind.quote:
      case RecordKind.publicTrade:
      case RecordKind.ticker:
      case RecordKind.bar:
      case RecordKind.markPrice:
      case RecordKind.fundingRate:
      case RecordKind.liquidation:
        return true;
      case RecordKind.levelChanged:
        if (mode !== "everyChange") {
          const level = decodeLevel(received);
          this.#notify(number, "levels", mode, (agent) => agent.handlers.onLevel?.(agent, level));
        }
        return true;
      case RecordKind.bookSnapshot: {
        const isOfOrders = words[at + SnapshotWord.isOfOrders] === 1;
        if (mode !== "everyChange" || isOfOrders) {
          const snapshot = decodeSnapshot(received);
          const depth = isOfOrders ? "orders" : "levels";
          this.#notify(number, depth, mode, (agent) => agent.handlers.onSnapshot?.(agent, snapshot));
        }
        return true;
      }
      case RecordKind.tradingPhase:
        if (outcome === "taken") this.#onPhase(number, decodePhase(received));
        return true;
      case RecordKind.indication: {
        const indication = decodePhase(received);
        this.#notify(number, "auctions", "conflated", (agent) => agent.handlers.onIndication?.(agent, indication));
        return true;
      }
      default: {
        const change = decodeOrderChange(received);
        if (change === undefined) return false;
        this.#notify(number, "orders", "everyChange", (agent) => agent.handlers.onOrderChange?.(agent, change));
        return true;
      }
    }
  }

  /** Phases are told at once, however much waits: a halt is no news that can be summed up. */
  #onPhase(number: number, event: PhaseEvent): void {
    const last = this.#phases[number];
    this.#phases[number] = event;
    // A feed that was begun anew says the same once more.
    if (!isSamePhase(event, last))
      this.#notify(number, "auctions", "everyChange", (agent) => agent.handlers.onPhase?.(agent, event));
  }

  /** What agents are told as the venue has it, because the ingest stage keeps nothing like it. */
  #notify(market: number, depth: DepthName, mode: FeedModeName, notify: (agent: HostedAgent) => void): void {
    const followers = this.#agents.followersOf(market, depth, mode);
    if (followers.size === 0) return;
    this.effort.onNotifying();
    this.#agents.each(followers, notify);
  }

  /** Who follows a book that others follow already begins with what the desk has of it. */
  #followBook(market: number, agent: number): void {
    const book = this.ingest.bookOf(market);
    if (book === undefined) this.follow(market, "levels");
    else if (book.isWhole)
      this.#dependencies.timers.after(0, () => {
        const { nowNs } = this.#dependencies.context();
        if (book.isWhole) this.#agents.sendBook(new Set([agent]), wholeBook(market, book, nowNs));
      });
  }

  /** A feed starts with how things stand, as a venue's does. What is not known yet is told to all who follow it when it comes. */
  #sendStart(market: number, depth: "quotes" | "trades" | "auctions", agent: number): void {
    if (depth === "trades" || (depth === "quotes" && this.lastQuote(market) !== undefined)) {
      this.sendQuote(market, agent, 1);
      return;
    }
    const phase = this.#phases[market];
    if (depth !== "auctions" || phase === undefined) return;
    this.#dependencies.timers.after(0, () =>
      this.#agents.each(new Set([agent]), (told) => told.handlers.onPhase?.(told, phase)),
    );
  }

  #request(context: ActorContext, market: Market, options: FeedOptions): void {
    const { depth, mode, levels, intervalNs } = options;
    this.#requested.set([market.venue, market.index, depth, mode, levels, intervalNs].join(" "), { market, options });
    send(context, market, RecordKind.subscribe, options);
  }
}

function isSamePhase({ phase, auctions, untilNs }: PhaseEvent, last: PhaseEvent | undefined): boolean {
  return phase === last?.phase && auctions === last.auctions && untilNs === last.untilNs;
}

function send(
  context: ActorContext,
  market: Market,
  kind: number,
  options: Omit<FeedOptions, "depth"> & { readonly depth?: keyof typeof Depth },
): void {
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
