import { RECORD_WORDS } from "../../core/hash.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeedStream } from "../../desk/ingest/feed-message.ts";
import type { MarketEvent } from "../../desk/model/market-event.ts";
import { FULL_COVERAGE } from "../../desk/model/venue-account.ts";
import type { OrderReplacement, OutgoingOrder, VenueEvent } from "../../desk/model/venue-port.ts";
import type { FeedRules } from "../../model/feed-rules.ts";
import { RecordKind } from "../../model/record.ts";
import { borrowedRecords, readStructured } from "../../model/structured.ts";
import type { LineNote, VenueAdapter, VenueAdapterOptions } from "../../desk-host/venue-adapter.ts";

/** `top` and `watch` stand for the feed's `followTop` and `watchBook`. */
export type LineStream = FeedStream | "top" | "watch";

/** A quote's new terms. */
export interface LineMove extends OrderReplacement {
  readonly market: number;
  readonly clientOrderId: string;
}

/** What a desk asks of the line to a real exchange. */
export type LineRequest =
  | { readonly kind: "submit"; readonly order: OutgoingOrder }
  | { readonly kind: "cancel"; readonly market: number; readonly clientOrderId: string }
  | { readonly kind: "replace"; readonly move: LineMove }
  | { readonly kind: "query"; readonly market: number; readonly clientOrderId: string; readonly query: number }
  | { readonly kind: "cancelAll" }
  | { readonly kind: "requestAccount"; readonly fillsSinceNs: Nanos }
  | { readonly kind: "subscribe"; readonly market: number; readonly stream: LineStream };

export type LineMessage = VenueEvent | LineNote | { readonly kind: "marketData"; readonly event: MarketEvent };

/** The line has checked the exchange's sequence numbers, and passes on only whole books. */
const RULES: FeedRules = {
  book: { goesOn: "unnumbered" },
  trades: { goesOn: "unnumbered" },
  start: "subscribed",
  isUnordered: false,
  countsFrames: false,
};

const UNNUMBERED = { firstSequence: 0, previousSequence: 0, checksum: undefined } as const;

/**
 * Connects a desk to any real exchange, by structured messages through a relay.
 * @param outlet takes the desk's requests as it makes them, in place of the relay
 */
export function openExchangeVenue(
  { venue, listing, markets, context }: VenueAdapterOptions,
  outlet?: (request: LineRequest) => void,
): VenueAdapter {
  const actor = markets.find((market) => market.venue === listing.venues[venue])?.venueActor ?? -1;
  const relay = (request: LineRequest): void => {
    const records = borrowedRecords(RecordKind.structured, request);
    const message = context().compose(records.length / RECORD_WORDS);
    context().words.set(records, message * RECORD_WORDS);
    context().send(actor, message);
  };
  const send = outlet ?? relay;
  return {
    actor,
    port: {
      // A spot account has no positions, and the line lists every contract of a futures account.
      coverage: { ...FULL_COVERAGE, positions: false },
      replacesOnlyQuotes: true,
      submit: (order) => send({ kind: "submit", order }),
      cancel: (market, clientOrderId) => send({ kind: "cancel", market, clientOrderId }),
      replace: (market, clientOrderId, { revision, limitTicks, qtyLots }) =>
        send({ kind: "replace", move: { market, clientOrderId, revision, limitTicks, qtyLots } }),
      query: (market, clientOrderId, query) => send({ kind: "query", market, clientOrderId, query }),
      cancelAll: () => send({ kind: "cancelAll" }),
      requestAccount: (sinceNs) => send({ kind: "requestAccount", fillsSinceNs: Math.max(0, sinceNs) }),
    },
    feed: {
      rules: RULES,
      subscribe: (market, stream) => send({ kind: "subscribe", market, stream }),
      followTop: (market) => send({ kind: "subscribe", market, stream: "top" }),
      watchBook: (market) => send({ kind: "subscribe", market, stream: "watch" }),
      receive: (words, at, sink) => {
        const message = readStructured(words, at) as LineMessage;
        if (message.kind !== "marketData") return false;
        sink.onMessage(Object.assign(message.event, UNNUMBERED));
        return true;
      },
    },
    eventOf: (words, at) => readStructured(words, at) as VenueEvent,
  };
}
