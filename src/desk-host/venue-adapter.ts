import type { SessionEntry } from "../desk/model/entries/session-entry.ts";
import type { NamesakeOrder } from "../desk/model/entries/unknown-past-entry.ts";
import type { KeyRefusal } from "../desk/model/venue-health.ts";
import type { Market } from "../agents/market.ts";
import type { BookSnapshot, FeedOptions, Indication, LevelChange, OrderChange, PhaseEvent } from "../agents/port.ts";
import type { FeedMessage, FeedStream } from "../desk/ingest/feed-message.ts";
import type { RateLimit } from "../desk/execution/send-budget.ts";
import type { IngestOutcome } from "../desk/ingest/ingest.ts";
import type { DeskListing } from "../desk/model/listing.ts";
import type { AccountCoverage, VenueOrder } from "../desk/model/venue-account.ts";
import type { VenueEvent, VenuePort } from "../desk/model/venue-port.ts";
import type { ActorContext } from "../kernel/actor.ts";
import type { FeedRules } from "../model/feed-rules.ts";
import type { FeedModeName } from "../model/market-data.ts";

/** What a line tells a desk apart from the order path. */
export type LineNote =
  | Omit<SessionEntry, "venue">
  | { readonly kind: "tradeInDoubt"; readonly detail: string }
  | { readonly kind: "entriesBarred"; readonly detail: string }
  | { readonly kind: "namesakesFound"; readonly orders: readonly NamesakeOrder[] }
  /** Those of `LostOrders.soughtAt` that the exchange has. */
  | { readonly kind: "lostOrdersFound"; readonly orders: readonly VenueOrder[] }
  | { readonly kind: "orderLimits"; readonly limits: readonly RateLimit[] }
  | { readonly kind: "bookJudged"; readonly market: number; readonly trust: "doubted" | "trusted" }
  /** Without a refusal, the key works again. */
  | { readonly kind: "keyJudged"; readonly refusal?: KeyRefusal };

/** Everything that a desk knows of one venue. An exchange is added by implementing this. */
export interface VenueAdapter {
  /** The actor whose messages the adapter decodes: a venue of the run, or the relay to one outside of it. */
  readonly actor: number;
  readonly port: VenuePort & { readonly coverage: AccountCoverage };
  readonly feed: VenueFeed;
  /** Decodes a message that is not market data. @returns undefined if it completes no event */
  eventOf(words: Int32Array, at: number): VenueEvent | LineNote | undefined;
}

/** A venue's market data. Markets go by the desk's numbers, and each call returns at once. */
export interface VenueFeed {
  /** How the venue numbers its messages, so that the ingest can find gaps. */
  readonly rules: FeedRules;
  /** Starts a stream for the ingest, or starts it again. */
  subscribe(market: number, stream: FeedStream): void;
  /** Starts a feed that bypasses the ingest: conflated books, single orders, indications. Left out if there are none. */
  subscribeDirect?(market: number, options: FeedOptions): void;
  /** Asks for each change of the best prices, where quotes otherwise come with the book's frames. */
  followTop?(market: number): void;
  /** Asks for `bookJudged` when a book is lost or falls silent, and when it is back. */
  watchBook?(market: number): void;
  /** Requests the whole book. Left out if the stream starts with it. */
  requestSnapshot?(market: number): void;
  /** Requests missed trades, both numbers included. Left out if the venue keeps none. */
  requestTrades?(market: number, first: number, last: number): void;
  /** Decodes a message into the sink. @returns whether it was market data */
  receive(words: Int32Array, at: number, sink: FeedSink): boolean;
}

/** Takes decoded market data. `onMessage` leads to the ingest, the others straight to subscribed agents. */
export interface FeedSink {
  onMessage(message: FeedMessage): IngestOutcome;
  onLevel(market: number, mode: FeedModeName, level: LevelChange): void;
  onSnapshot(market: number, depth: "levels" | "orders", mode: FeedModeName, snapshot: BookSnapshot): void;
  onOrderChange(market: number, change: OrderChange): void;
  onPhase(market: number, phase: PhaseEvent): void;
  onIndication(market: number, indication: Indication): void;
}

export interface VenueAdapterOptions {
  /** The desk's name in client order ids. */
  readonly desk: string;
  /** The venue's number in the listing. */
  readonly venue: number;
  readonly listing: DeskListing;
  /** By the desk's number of the market. */
  readonly markets: readonly Market[];
  /** The context of the event being handled. */
  readonly context: () => ActorContext;
}

/** Opens one session on a desk's account. The desk and its watcher each have their own. */
export type OpenVenue = (options: VenueAdapterOptions) => VenueAdapter;
