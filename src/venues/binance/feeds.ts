import type { FeedRules } from "../../model/feed-rules.ts";
import { FEED_RULES } from "../../model/feed-rules.ts";
import type { StreamPart } from "./connection.ts";

/** One source of a market's data. */
export interface FeedAddress {
  readonly stream: string;
  readonly snapshots: string;
}

/** A Binance market's feed: its streams, sequence rules and endpoints, best first. */
export interface BinanceFeed {
  readonly rules: FeedRules;
  readonly parts: readonly StreamPart[];
  readonly providers: readonly FeedAddress[];
}

export const BINANCE_FEEDS: Readonly<Record<"binance-spot" | "binance-usdm", BinanceFeed>> = {
  "binance-spot": {
    rules: FEED_RULES.binanceSpot,
    parts: [{ path: "/stream", streams: ["depth@100ms", "trade", "ticker", "kline_1m"] }],
    providers: [
      { stream: "wss://stream.binance.com:9443", snapshots: "https://api.binance.com/api/v3" },
      // For market data alone (developers.binance.com, "Market Data Only URLs").
      { stream: "wss://data-stream.binance.vision", snapshots: "https://data-api.binance.vision/api/v3" },
    ],
  },
  "binance-usdm": {
    rules: FEED_RULES.binanceFutures,
    // Books and everything else come from two addresses since April 2026 (developers.binance.com, "Important WebSocket
    // Change Notice").
    parts: [
      { path: "/public/stream", streams: ["depth@100ms"] },
      { path: "/market/stream", streams: ["aggTrade", "ticker", "kline_1m", "markPrice@1s", "forceOrder"] },
    ],
    providers: [{ stream: "wss://fstream.binance.com", snapshots: "https://fapi.binance.com/fapi/v1" }],
  },
};
