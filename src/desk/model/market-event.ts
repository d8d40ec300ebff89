import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Side } from "../../model/side.ts";

/** Fields common to all market events. */
interface MarketEventHead {
  /** The desk's number of the market. */
  readonly market: number;
  /** The venue's number of the last change that it covers; 0 where the feed counts nothing. */
  readonly sequence: number;
  /** When it happened by the venue's clock, and when the desk received it; both in kernel time. */
  readonly eventNs: Nanos;
  readonly receiveNs: Nanos;
}

/** The quantity at a price. */
export interface PriceLevel {
  readonly priceTicks: Ticks;
  readonly lots: Lots;
  /** The number of orders, if the feed reports it. */
  readonly orders?: number | undefined;
}

/** A level's new quantity; 0 removes it. */
export interface LevelUpdate extends PriceLevel {
  readonly side: Side;
}

/** An order's new quantity (L3); 0 removes it. */
export interface OrderUpdate extends LevelUpdate {
  readonly venueOrderId: string;
}

/** Whether an instrument can be traded at its venue. In an auction orders rest and nothing trades yet. */
export const INSTRUMENT_STATUSES = ["trading", "auction", "halted", "closed"] as const;
export type InstrumentStatus = (typeof INSTRUMENT_STATUSES)[number];

/** Best prices and their lots; 0 where a side is empty (L1). */
export interface QuoteEvent extends MarketEventHead {
  readonly kind: "quote";
  readonly bidTicks: Ticks;
  readonly askTicks: Ticks;
  readonly bidLots: Lots;
  readonly askLots: Lots;
  /** Price of the last trade and lots traded since the start, where the feed reports them with its quotes. */
  readonly lastTicks?: Ticks;
  readonly volumeLots?: number;
}

/** The whole book as far as the feed shows it, best prices first (L2). */
export interface BookSnapshotEvent extends MarketEventHead {
  readonly kind: "bookSnapshot";
  readonly bids: readonly PriceLevel[];
  readonly asks: readonly PriceLevel[];
}

/** Changes of levels (L2). */
export interface BookDeltaEvent extends MarketEventHead {
  readonly kind: "bookDelta";
  readonly updates: readonly LevelUpdate[];
}

/** Changes of single orders (L3). */
export interface OrderDeltaEvent extends MarketEventHead {
  readonly kind: "orderDelta";
  /** Whether this is a snapshot, which replaces all known orders. */
  readonly isWhole: boolean;
  readonly updates: readonly OrderUpdate[];
}

export interface TradeEvent extends MarketEventHead {
  readonly kind: "trade";
  readonly tradeId: string;
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
  /** The taker's side; undefined in an auction, or if the venue does not report it. */
  readonly aggressor: Side | undefined;
}

/** The last 24 hours, as the venue sums them up. */
export interface TickerEvent extends MarketEventHead {
  readonly kind: "ticker";
  readonly lastTicks: Ticks;
  readonly volumeLots: number;
  /** Between ticks. */
  readonly vwapTicks: number;
}

export interface BarEvent extends MarketEventHead {
  readonly kind: "bar";
  readonly openNs: Nanos;
  readonly closeNs: Nanos;
  readonly openTicks: Ticks;
  readonly highTicks: Ticks;
  readonly lowTicks: Ticks;
  readonly closeTicks: Ticks;
  readonly volumeLots: number;
}

/** A mark price counts as unknown once it is older than this: its stream may have failed beside a sound book. */
export const MARK_AGE_NS_MAX: Nanos = 30 * NS_PER_SECOND;

/** The price at which the venue values positions; between ticks. */
export interface MarkPriceEvent extends MarketEventHead {
  readonly kind: "markPrice";
  readonly markTicks: number;
}

/** What longs pay shorts at the next funding, as a share of the position's value. */
export interface FundingRateEvent extends MarketEventHead {
  readonly kind: "fundingRate";
  readonly rate: number;
  readonly nextNs: Nanos;
}

/** A position was liquidated; `side` is that of the order that did it. */
export interface LiquidationEvent extends MarketEventHead {
  readonly kind: "liquidation";
  readonly side: Side;
  readonly priceTicks: Ticks;
  readonly qtyLots: Lots;
}

export interface InstrumentStatusEvent extends MarketEventHead {
  readonly kind: "status";
  readonly status: InstrumentStatus;
}

/**
 * A market event that has passed the ingest stage: whole, known, in order, and delivered once. The object and its
 * levels are reused, so a subscriber must copy what it keeps.
 */
export type MarketEvent =
  | QuoteEvent
  | BookSnapshotEvent
  | BookDeltaEvent
  | OrderDeltaEvent
  | TradeEvent
  | TickerEvent
  | BarEvent
  | MarkPriceEvent
  | FundingRateEvent
  | LiquidationEvent
  | InstrumentStatusEvent;
