import type { Mutable } from "../../core/mutable.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeedMessage } from "../../desk/ingest/feed-message.ts";
import type { InstrumentStatus, LevelUpdate, OrderUpdate, PriceLevel } from "../../desk/model/market-event.ts";
import { DeltaWord } from "../../model/book-delta.ts";
import {
  AuctionWord,
  EventTimeWord,
  FeedMode,
  LevelChangedWord,
  NO_SIDE,
  PublicTradeWord,
  QuoteWord,
  SNAPSHOT_LEVEL_WORDS,
  SequenceWord,
  SnapshotWord,
} from "../../model/market-data.ts";
import { RECORD_WORDS, RecordKind } from "../../model/record.ts";
import { Side } from "../../model/side.ts";
import { readStatistics } from "./statistics-records.ts";

type MessageOf<Kind extends FeedMessage["kind"]> = Mutable<FeedMessage & { readonly kind: Kind }>;

/** By number of the phase. */
const STATUSES: readonly InstrumentStatus[] = ["trading", "auction", "halted", "closed"];

/** The start of a feed of levels, while messages that belong to it are still to come. */
interface BookStart {
  readonly sequence: number;
  readonly bids: PriceLevel[];
  readonly asks: PriceLevel[];
  following: number;
}

/** The same of a feed of orders: it is complete when each of them has come. */
interface OrdersStart {
  readonly sequence: number;
  readonly orders: Map<string, OrderUpdate>;
  readonly count: number;
}

/** Changes that show in no visible order; their numbers count all the same. */
const HIDDEN: ReadonlySet<number> = new Set([
  RecordKind.hiddenExecuted,
  RecordKind.auctionExecuted,
  RecordKind.phaseEntered,
]);

/**
 * Reads a simulated venue's market data for a desk. A message is used again for the next one of its kind, so it is valid
 * until then.
 */
export class FeedReader {
  readonly #head = {
    market: 0,
    sequence: 0,
    firstSequence: 0,
    previousSequence: 0,
    checksum: undefined,
    eventNs: 0,
    receiveNs: 0,
  };
  readonly #quote: MessageOf<"quote"> = {
    kind: "quote",
    ...this.#head,
    bidTicks: 0,
    askTicks: 0,
    bidLots: 0,
    askLots: 0,
    lastTicks: 0,
    volumeLots: 0,
  };
  readonly #trade: MessageOf<"trade"> = {
    kind: "trade",
    ...this.#head,
    tradeId: "",
    priceTicks: 0,
    qtyLots: 0,
    aggressor: undefined,
  };
  readonly #update: Mutable<LevelUpdate> = { side: Side.buy, priceTicks: 0, lots: 0, orders: 0 };
  readonly #delta: MessageOf<"bookDelta"> = { kind: "bookDelta", ...this.#head, updates: [this.#update] };
  readonly #status: MessageOf<"status"> = { kind: "status", ...this.#head, status: "trading" };
  /** By market. */
  readonly #starts: (BookStart | undefined)[] = [];
  readonly #ordersStarts: (OrdersStart | undefined)[] = [];

  /**
   * @param market the desk's number of it
   * @returns undefined for records that are no market data of the whole market, and while a book is not complete
   */
  read(
    market: number,
    words: Int32Array,
    doubles: Float64Array,
    at: number,
    receiveNs: Nanos,
  ): FeedMessage | undefined {
    switch (words[at]) {
      case RecordKind.quote:
        return this.#readQuote(market, words, doubles, at, receiveNs);
      case RecordKind.publicTrade:
        return this.#readTrade(market, words, doubles, at, receiveNs);
      case RecordKind.levelChanged:
        return words[at + LevelChangedWord.mode] === FeedMode.everyChange
          ? this.#readLevel(market, words, doubles, at, receiveNs)
          : undefined;
      case RecordKind.bookSnapshot:
        if (words[at + SnapshotWord.isOfOrders] === 1) return this.#startOrders(market, words, doubles, at, receiveNs);
        return words[at + SnapshotWord.mode] === FeedMode.everyChange
          ? this.#readSnapshot(market, words, doubles, at, receiveNs)
          : undefined;
      case RecordKind.orderAdded:
      case RecordKind.orderReduced:
      case RecordKind.orderRemoved:
      case RecordKind.orderExecuted:
      case RecordKind.hiddenExecuted:
      case RecordKind.auctionExecuted:
      case RecordKind.phaseEntered:
        return this.#readOrder(market, words, doubles, at, receiveNs);
      case RecordKind.tradingPhase: {
        const status = this.#status;
        cover(status, market, doubles, at, receiveNs);
        status.status = STATUSES[words[at + AuctionWord.phase]];
        // It says until when instead of since when.
        status.eventNs = receiveNs;
        return status;
      }
      case RecordKind.ticker:
      case RecordKind.bar:
      case RecordKind.markPrice:
      case RecordKind.fundingRate:
      case RecordKind.liquidation: {
        const { eventNs } = EventTimeWord;
        const head = { ...this.#head, market, receiveNs, eventNs: doubles[(at + eventNs) >> 1] };
        const statistics = readStatistics(head, words, doubles, at);
        return statistics && { ...head, ...statistics };
      }
      default:
        return undefined;
    }
  }

  #readQuote(market: number, words: Int32Array, doubles: Float64Array, at: number, receiveNs: Nanos): FeedMessage {
    const quote = this.#quote;
    cover(quote, market, doubles, at, receiveNs);
    quote.bidTicks = words[at + QuoteWord.bidTicks];
    quote.askTicks = words[at + QuoteWord.askTicks];
    quote.bidLots = words[at + QuoteWord.bidLots];
    quote.askLots = words[at + QuoteWord.askLots];
    quote.lastTicks = words[at + QuoteWord.lastTicks];
    quote.volumeLots = doubles[(at + QuoteWord.volumeLots) >> 1];
    return quote;
  }

  #readTrade(market: number, words: Int32Array, doubles: Float64Array, at: number, receiveNs: Nanos): FeedMessage {
    const trade = this.#trade;
    cover(trade, market, doubles, at, receiveNs);
    const tradeId = words[at + PublicTradeWord.tradeId];
    // Trades are counted from 0, and numbers of a feed from 1: none may be missed, whatever else the feed covers.
    trade.sequence = tradeId + 1;
    trade.tradeId = String(tradeId);
    trade.priceTicks = words[at + PublicTradeWord.priceTicks];
    trade.qtyLots = words[at + PublicTradeWord.qtyLots];
    const side = words[at + PublicTradeWord.side];
    trade.aggressor = side === NO_SIDE ? undefined : sideOf(side);
    return trade;
  }

  #readLevel(
    market: number,
    words: Int32Array,
    doubles: Float64Array,
    at: number,
    receiveNs: Nanos,
  ): FeedMessage | undefined {
    const delta = this.#delta;
    cover(delta, market, doubles, at, receiveNs);
    const update = this.#update;
    update.side = sideOf(words[at + LevelChangedWord.side]);
    update.priceTicks = words[at + LevelChangedWord.priceTicks];
    update.lots = doubles[(at + LevelChangedWord.lots) >> 1];
    update.orders = words[at + LevelChangedWord.orders];
    const start = this.#starts[market];
    // Levels that a snapshot had no room for follow it, and add no change to those that it covers.
    if (start === undefined || delta.sequence !== start.sequence || delta.firstSequence <= delta.sequence) return delta;
    // Each says how many are still to come. One that comes twice is passed over; where one is missing, all is for nothing.
    const following = words[at + LevelChangedWord.following];
    if (following >= start.following) return undefined;
    if (following < start.following - 1) {
      this.#starts[market] = undefined;
      return undefined;
    }
    (update.side === Side.buy ? start.bids : start.asks).push({
      priceTicks: update.priceTicks,
      lots: update.lots,
      orders: update.orders,
    });
    start.following = following;
    return following === 0 ? this.#finish(market, start) : undefined;
  }

  #readSnapshot(
    market: number,
    words: Int32Array,
    doubles: Float64Array,
    at: number,
    receiveNs: Nanos,
  ): FeedMessage | undefined {
    cover(this.#delta, market, doubles, at, receiveNs);
    const bids = words[at + SnapshotWord.bids];
    const level = (place: number): PriceLevel => {
      const from = at + RECORD_WORDS + place * SNAPSHOT_LEVEL_WORDS;
      return { priceTicks: words[from], orders: words[from + 1], lots: doubles[(from + 2) >> 1] };
    };
    const start: BookStart = {
      sequence: this.#delta.sequence,
      bids: Array.from({ length: bids }, (_, place) => level(place)),
      asks: Array.from({ length: words[at + SnapshotWord.asks] }, (_, place) => level(bids + place)),
      following: words[at + SnapshotWord.following],
    };
    this.#starts[market] = start;
    return start.following === 0 ? this.#finish(market, start) : undefined;
  }

  #startOrders(
    market: number,
    words: Int32Array,
    doubles: Float64Array,
    at: number,
    receiveNs: Nanos,
  ): FeedMessage | undefined {
    const sequence = doubles[(at + SnapshotWord.lastSequence) >> 1];
    const start = { sequence, orders: new Map<string, OrderUpdate>(), count: words[at + SnapshotWord.following] };
    this.#ordersStarts[market] = start;
    return start.count === 0 ? this.#finishOrders(market, start, receiveNs) : undefined;
  }

  #readOrder(
    market: number,
    words: Int32Array,
    doubles: Float64Array,
    at: number,
    receiveNs: Nanos,
  ): FeedMessage | undefined {
    const sequence = doubles[(at + DeltaWord.sequence) >> 1];
    const update: OrderUpdate = {
      venueOrderId: String(words[at + DeltaWord.venueOrderId]),
      side: sideOf(words[at + DeltaWord.side]),
      priceTicks: words[at + DeltaWord.priceTicks],
      lots: words[at + DeltaWord.visibleLots],
    };
    const start = this.#ordersStarts[market];
    if (start !== undefined && sequence === start.sequence && words[at] === RecordKind.orderAdded) {
      start.orders.set(update.venueOrderId, update);
      return start.orders.size === start.count ? this.#finishOrders(market, start, receiveNs) : undefined;
    }
    const updates = HIDDEN.has(words[at]) ? [] : [update];
    // Messages about orders do not say when they left.
    const head = { ...this.#head, market, sequence, firstSequence: sequence, eventNs: receiveNs, receiveNs };
    return { ...head, kind: "orderDelta", isWhole: false, updates };
  }

  #finishOrders(market: number, { sequence, orders }: OrdersStart, receiveNs: Nanos): FeedMessage {
    this.#ordersStarts[market] = undefined;
    const head = { ...this.#head, market, sequence, firstSequence: 1, eventNs: receiveNs, receiveNs };
    return { ...head, kind: "orderDelta", isWhole: true, updates: [...orders.values()] };
  }

  #finish(market: number, { bids, asks }: BookStart): FeedMessage {
    this.#starts[market] = undefined;
    const { eventNs, receiveNs, sequence } = this.#delta;
    return { ...this.#head, kind: "bookSnapshot", market, eventNs, receiveNs, sequence, firstSequence: 1, bids, asks };
  }
}

function cover(
  message: Mutable<Pick<FeedMessage, "market" | "firstSequence" | "sequence" | "eventNs" | "receiveNs">>,
  market: number,
  doubles: Float64Array,
  at: number,
  receiveNs: Nanos,
): void {
  message.market = market;
  message.firstSequence = doubles[(at + SequenceWord.firstSequence) >> 1];
  message.sequence = doubles[(at + SequenceWord.lastSequence) >> 1];
  message.eventNs = doubles[(at + QuoteWord.eventNs) >> 1];
  message.receiveNs = receiveNs;
}

function sideOf(side: number): Side {
  return side === Side.buy ? Side.buy : Side.sell;
}
