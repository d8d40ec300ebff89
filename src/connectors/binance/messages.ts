import type { DecimalGrid } from "../../core/decimal.ts";
import { DecimalError, parseOnGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeedMessage } from "../../desk/ingest/feed-message.ts";
import type { LevelUpdate, PriceLevel } from "../../desk/model/market-event.ts";
import { Side } from "../../model/side.ts";
import type { BinanceFrame, BinanceLevel } from "./frame.ts";
import { parseBinanceMessage } from "./frame.ts";
import { wholeLots } from "./whole-lots.ts";
import { readBinanceStatistics } from "./statistics.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";

/** An instrument at Binance, and the ingest's number of its market. */
export interface BinanceInstrument {
  readonly market: number;
  /** As Binance writes it: `BTCUSDT`. */
  readonly symbol: string;
  readonly tick: DecimalGrid;
  readonly lot: DecimalGrid;
}

/** The clock in which a message's times are given. */
export interface MessageTimes {
  readonly receiveNs: Nanos;
  /** Unix time at kernel time 0, in nanoseconds. */
  readonly epochNs: number;
}

/**
 * Reads a message of Binance's public market data, for the ingest stage to check.
 * @returns none where it does not concern that instrument, such as the answer to a subscription
 */
export function readBinanceMessage(
  text: string,
  instrument: BinanceInstrument,
  { receiveNs, epochNs }: MessageTimes,
): readonly FeedMessage[] | "unreadable" {
  const frame = parseBinanceMessage(text, { receiveSeconds: 0, receiveNanos: 0 });
  if ("code" in frame) return "unreadable";
  try {
    if (frame.type === "other") return readBinanceStatistics(frame.data, { ...instrument, epochNs, receiveNs });
    // Snapshots name no symbol: the requester knows it.
    if (frame.symbol !== undefined && frame.symbol !== instrument.symbol) return [];
    const { eventMicros } = frame;
    const eventNs = eventMicros === undefined ? receiveNs : eventMicros * 1000 - epochNs;
    const message = messageOf(frame, instrument, {
      market: instrument.market,
      eventNs,
      receiveNs,
      checksum: undefined,
    });
    return isQuoteOfCrumbs(message) ? [] : [message];
  } catch (error) {
    // The book leaves such a relic out, so its next frame tells the best prices that can be traded at.
    if (frame.type === "quote" && error instanceof DecimalError && error.code !== "not-a-decimal") return [];
    // A price or a quantity that is none, or a price between two ticks.
    if (error instanceof DecimalError) return "unreadable";
    throw error;
  }
}

function messageOf(
  frame: Exclude<BinanceFrame, { type: "other" }>,
  { tick, lot }: BinanceInstrument,
  head: Pick<FeedMessage, "market" | "eventNs" | "receiveNs" | "checksum">,
): FeedMessage {
  const levelOf = ([price, qty]: BinanceLevel): PriceLevel => ({
    priceTicks: parseOnGrid(price, tick),
    lots: wholeLots(qty, lot),
  });
  switch (frame.type) {
    case "depth": {
      const of = (side: Side, levels: readonly BinanceLevel[]): LevelUpdate[] =>
        levels.filter((level) => isOnGrid(level, tick)).map((level) => ({ side, ...levelOf(level) }));
      return {
        ...head,
        kind: "bookDelta",
        firstSequence: frame.firstUpdateId,
        previousSequence: frame.previousUpdateId ?? 0,
        sequence: frame.lastUpdateId,
        updates: [...of(Side.buy, frame.bids), ...of(Side.sell, frame.asks)],
      };
    }
    case "snapshot":
      return {
        ...head,
        kind: "bookSnapshot",
        ...numbered(frame.lastUpdateId),
        bids: tradable(withoutRelics(frame.bids, tick).map((level) => levelOf(level))),
        asks: tradable(withoutRelics(frame.asks, tick).map((level) => levelOf(level))),
      };
    case "trade":
    case "aggTrade":
      return {
        ...head,
        kind: "trade",
        ...numbered(frame.id),
        tradeId: String(frame.id),
        priceTicks: parseOnGrid(frame.price, tick),
        qtyLots: wholeLots(frame.qty, lot),
        ...(!frame.isOnBook && { isOffBook: true }),
        aggressor: frame.buyerIsMaker ? Side.sell : Side.buy,
      };
    case "quote":
      // Spelled out, because spreading objects is slow and this is the most frequent message.
      return {
        kind: "quote",
        market: head.market,
        eventNs: head.eventNs,
        receiveNs: head.receiveNs,
        checksum: undefined,
        firstSequence: frame.updateId,
        previousSequence: 0,
        sequence: frame.updateId,
        bidTicks: parseOnGrid(frame.bid[0], tick),
        askTicks: parseOnGrid(frame.ask[0], tick),
        bidLots: wholeLots(frame.bid[1], lot),
        askLots: wholeLots(frame.ask[1], lot),
      };
  }
}

/** Whether a best price holds less than a lot, and so is no level of the book. */
function isQuoteOfCrumbs(message: FeedMessage): boolean {
  if (message.kind !== "quote") return false;
  return (message.bidTicks > 0 && message.bidLots === 0) || (message.askTicks > 0 && message.askLots === 0);
}

/** Real books keep orders from before a change of the tick, and orders far beyond the range of prices. */
function isOnGrid([price]: BinanceLevel, tick: DecimalGrid): boolean {
  try {
    return parseOnGrid(price, tick) <= PRICE_TICKS_MAX;
  } catch (error) {
    if (error instanceof DecimalError && error.code !== "not-a-decimal") return false;
    throw error;
  }
}

/** If more than a third of the levels do not fit, the tick is wrong: they stay, so that the snapshot is refused. */
function withoutRelics(levels: readonly BinanceLevel[], tick: DecimalGrid): readonly BinanceLevel[] {
  const kept = levels.filter((level) => isOnGrid(level, tick));
  return 3 * kept.length < 2 * levels.length ? levels : kept;
}

/** A price at which less than a lot is left is none, and no reason to do without the book. */
function tradable(levels: readonly PriceLevel[]): PriceLevel[] {
  return levels.filter(({ lots }) => lots > 0);
}

function numbered(sequence: number): { firstSequence: number; previousSequence: number; sequence: number } {
  return { firstSequence: sequence, previousSequence: 0, sequence };
}
