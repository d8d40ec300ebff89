import type { DecimalGrid } from "../../core/decimal.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeedMessage } from "../../desk/ingest/feed-message.ts";
import type { IngestPolicy } from "../../desk/ingest/ingest-policy.ts";
import type { FeedRules } from "../../model/feed-rules.ts";

/** One provider of a market's data. */
export interface FeedAddress {
  readonly stream: string;
  readonly snapshots: string;
}

/** An exchange's public market data, which a paper market can follow. */
export interface LiveSource {
  readonly rules: FeedRules;
  /** The default providers, best first. */
  readonly providers: readonly FeedAddress[];
  /** One line for each provider, not yet open. They are created together because they may share the exchange's limits. */
  createLines(providers: readonly FeedLineOptions[]): readonly FeedLine[];
  /** Decodes a frame or a snapshot. `epochNs` is the Unix time at kernel time 0. */
  read(
    text: string,
    instrument: {
      readonly market: number;
      readonly symbol: string;
      readonly tick: DecimalGrid;
      readonly lot: DecimalGrid;
    },
    times: { readonly receiveNs: Nanos; readonly epochNs: number },
  ): readonly FeedMessage[] | "unreadable";
  /** Why a text is unreadable; empty if that is not known. */
  explain?(text: string): string;
}

/** One of several ways to read the same market. */
export interface VendorFeed {
  /** Its name as a feed, such as `binance-ccxt`. */
  readonly vendor: string;
  readonly source: LiveSource;
}

/** Where a market's data come from: one source, or several with the best first. */
export type MarketFeed = LiveSource | readonly VendorFeed[];

export interface FeedLineOptions extends FeedAddress {
  /** As the exchange writes it. */
  readonly symbol: string;
  readonly policy: Pick<IngestPolicy, "ageNsMax" | "silenceNsMax">;
  /** A clock that never goes back. */
  readonly nowMs: () => number;
  readonly onUp: () => void;
  readonly onDown: () => void;
  readonly onText: (text: string) => void;
  readonly log: (text: string) => void;
}

/** All connections to one provider. */
export interface FeedLine {
  /** `onUp` or `onDown` follows. */
  open(): void;
  /** `onDown` does not follow. */
  close(): void;
  /** Closes the line for good, and aborts its requests. */
  end(): void;
  /** Called about once a second. */
  tick(): void;
  /** The snapshot goes to `onText`. If none comes, the caller asks again. */
  requestSnapshot(): Promise<void>;
  /** Adds a quote for each change of the best prices, numbered like the book's changes. Left out if there are none. */
  followTop?(): void;
  /** Asks the exchange apart from the stream. @returns undefined if that fails, or the rate limits allow no request */
  bestPrices?(): Promise<BestPrices | undefined>;
}

/** 0 stands for an empty side. */
export interface BestPrices {
  readonly bid: number;
  readonly ask: number;
}
