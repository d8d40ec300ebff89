import type { SequenceNumbers } from "../../model/feed-rules.ts";
import type { MarketEvent } from "../model/market-event.ts";

/** A feed message's metadata, beyond its market event. */
export interface FeedMarks extends SequenceNumbers {
  /** The venue's checksum of the book after this message; undefined where it sends none. */
  readonly checksum: number | undefined;
  /** A trade that took nothing from the visible book. Its number counts, but it is not passed on. */
  readonly isOffBook?: boolean;
}

/**
 * A venue's message as decoded by an adapter: an unvalidated market event, with the numbers needed to validate it.
 * `market` is -1 where the desk does not know the instrument. The ingest refuses off-grid values and NaN. Numbers that
 * the venue does not give are 0, and a message without a time of its own bears that at which it was received.
 *
 * Real books have orders at prices outside the desk's range, such as a hundred thousand times the market's. Levels
 * beyond `PRICE_TICKS_MAX` are left out by the adapter, and a quantity beyond the safe integers stands as the largest
 * of them.
 *
 * Valid messages are passed on unchanged, and an adapter may reuse one object: the ingest copies what it keeps.
 */
export type FeedMessage = MarketEvent & FeedMarks;

/** The streams that can be subscribed to for each market. */
export const FEED_STREAMS = [
  "quotes",
  "levels",
  "orders",
  "trades",
  "ticker",
  "bars",
  "marks",
  "funding",
  "liquidations",
  "status",
] as const;
export type FeedStream = (typeof FEED_STREAMS)[number];
