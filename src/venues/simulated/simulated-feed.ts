import type { Received } from "../../agents/decode.ts";
import { decodeLevel, decodeOrderChange, decodePhase, decodeSnapshot } from "../../agents/decode.ts";
import type { FeedOptions } from "../../agents/port.ts";
import type { FeedStream } from "../../desk/ingest/feed-message.ts";
import type { DeskMarket } from "../../desk/model/listing.ts";
import { FEED_RULES } from "../../model/feed-rules.ts";
import type { FeedModeName } from "../../model/market-data.ts";
import { Depth, FeedMode, LevelChangedWord, QuoteWord, SnapshotWord, SubscribeWord } from "../../model/market-data.ts";
import { RecordKind } from "../../model/record.ts";
import type { FeedSink, VenueAdapterOptions, VenueFeed } from "../../desk-host/venue-adapter.ts";
import { FeedReader } from "./feed-reader.ts";

/** By number of a FeedMode. */
const MODES: readonly FeedModeName[] = ["everyChange", "conflated", "snapshots"];

/** The venue's depth for each stream of the ingest. */
const DEPTHS: Partial<Record<FeedStream, number>> = {
  quotes: Depth.quotes,
  levels: Depth.levels,
  orders: Depth.orders,
  trades: Depth.trades,
  status: Depth.auctions,
  // One subscription brings tickers, bars, mark prices, funding rates and liquidations.
  ticker: Depth.statistics,
};

export interface SimulatedFeedOptions extends Pick<VenueAdapterOptions, "markets" | "context"> {
  /** The desk's markets at the venue, by the venue's own number of the instrument. */
  readonly listed: readonly DeskMarket[];
}

/** Market data of a simulated venue, which travels as records over the run's network. */
export class SimulatedFeed implements VenueFeed {
  readonly rules = FEED_RULES.simulated;
  readonly #options: SimulatedFeedOptions;
  readonly #reader = new FeedReader();

  constructor(options: SimulatedFeedOptions) {
    this.#options = options;
  }

  subscribe(market: number, stream: FeedStream): void {
    const depth = DEPTHS[stream];
    if (depth !== undefined) this.#subscribe(market, depth, {});
  }

  subscribeDirect(market: number, options: FeedOptions): void {
    this.#subscribe(market, Depth[options.depth ?? "quotes"], options);
  }

  receive(words: Int32Array, at: number, sink: FeedSink): boolean {
    const { listed, markets, context } = this.#options;
    const market = listed[words[at + QuoteWord.instrument]]?.number;
    if (market === undefined) return false;
    const { doubles, nowNs } = context();
    const received: Received = { market: markets[market], words, doubles, at };
    const message = this.#reader.read(market, words, doubles, at, nowNs);
    const isNew = message !== undefined && sink.onMessage(message) === "taken";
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
        if (mode !== "everyChange") sink.onLevel(market, mode, decodeLevel(received));
        return true;
      case RecordKind.bookSnapshot: {
        const depth = words[at + SnapshotWord.isOfOrders] === 1 ? "orders" : "levels";
        if (mode !== "everyChange" || depth === "orders")
          sink.onSnapshot(market, depth, mode, decodeSnapshot(received));
        return true;
      }
      case RecordKind.tradingPhase:
        if (isNew) sink.onPhase(market, decodePhase(received));
        return true;
      case RecordKind.indication:
        sink.onIndication(market, decodePhase(received));
        return true;
      default: {
        const change = decodeOrderChange(received);
        if (change !== undefined) sink.onOrderChange(market, change);
        return change !== undefined;
      }
    }
  }

  #subscribe(market: number, depth: number, { mode = "everyChange", levels = 0, intervalNs = 0 }: FeedOptions): void {
    const { index, venueActor } = this.#options.markets[market];
    const context = this.#options.context();
    const message = context.compose();
    const at = message << 4;
    context.words[at] = RecordKind.subscribe;
    context.words[at + SubscribeWord.instrument] = index;
    context.words[at + SubscribeWord.depth] = depth;
    context.words[at + SubscribeWord.mode] = FeedMode[mode];
    context.words[at + SubscribeWord.levels] = levels;
    context.doubles[(at + SubscribeWord.intervalNs) >> 1] = intervalNs;
    context.send(venueActor, message);
  }
}
