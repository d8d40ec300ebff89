import type { FeedRules } from "../../model/feed-rules.ts";
import { FEED_RULES } from "../../model/feed-rules.ts";
import type { StreamPart } from "./connection.ts";
import { BinanceLine } from "./connection.ts";
import type { FeedAddress, LiveSource } from "../feeds/live-source.ts";
import { readBinanceMessage } from "./messages.ts";
import { SharedSockets } from "./shared-sockets.ts";
import { statisticsProblem } from "./statistics.ts";
import { SnapshotEndpoint } from "./snapshot-endpoint.ts";
import { BookTickers } from "./book-tickers.ts";
import { RequestBudget } from "./client/request-budget.ts";

/** Binance ends a connection after 24 hours. Each provider renews its own earlier, and at another time. */
const LIFETIME_MS = 23 * 3_600_000;
const STAGGER_MS = 11 * 60_000;
/** The share of a minute's request weight that a snapshot of every book may take. */
const BOOKS_SHARE = 1 / 6;
/** More symbols would make a request's address too long. */
const NAMED_SYMBOLS_MAX = 100;

/** A Binance market's feed: its streams, sequence rules and endpoints, best first. */
interface BinanceFeed {
  readonly weightPerMinute: number;
  /** The sizes of snapshots, deepest first. */
  readonly depths: readonly { readonly levels: number; readonly weight: number }[];
  readonly rules: FeedRules;
  readonly parts: readonly StreamPart[];
  readonly providers: readonly FeedAddress[];
}

type FeedName = "binance-spot" | "binance-usdm";

const FEEDS: Readonly<Record<FeedName, BinanceFeed>> = {
  "binance-spot": {
    weightPerMinute: 6_000,
    depths: [
      { levels: 5000, weight: 250 },
      { levels: 1000, weight: 50 },
      { levels: 500, weight: 25 },
      { levels: 100, weight: 5 },
    ],
    rules: FEED_RULES.binanceSpot,
    parts: [{ path: "/stream", streams: ["depth@100ms", "trade", "ticker", "kline_1m"] }],
    providers: [
      { stream: "wss://stream.binance.com:9443", snapshots: "https://api.binance.com/api/v3" },
      // For market data alone (developers.binance.com, "Market Data Only URLs").
      { stream: "wss://data-stream.binance.vision", snapshots: "https://data-api.binance.vision/api/v3" },
    ],
  },
  "binance-usdm": {
    weightPerMinute: 2_400,
    depths: [
      { levels: 1000, weight: 20 },
      { levels: 500, weight: 10 },
      { levels: 100, weight: 5 },
      { levels: 50, weight: 2 },
    ],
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

export const BINANCE_FEEDS: Readonly<Record<FeedName, LiveSource>> = {
  "binance-spot": binanceFeed("binance-spot"),
  "binance-usdm": binanceFeed("binance-usdm"),
};

/**
 * @param budget the rate limits that snapshots share with other requests
 * @param symbols those that will be followed together: they share sockets, and many get shallower snapshots
 */
export function binanceFeed(name: FeedName, budget?: RequestBudget, symbols: readonly string[] = []): LiveSource {
  const { rules, providers, parts, depths, weightPerMinute } = FEEDS[name];
  const depth =
    depths.find(({ weight }) => weight * symbols.length * providers.length <= weightPerMinute * BOOKS_SHARE) ??
    depths[depths.length - 1];
  // Two of our windows may fall into one of Binance's.
  const snapshot = { ...depth, perMinute: weightPerMinute / depths[0].weight / 2 };
  const shared = new SharedSockets(symbols);
  const tickers = new Map<string, BookTickers>();
  const tickersAt = (address: string): BookTickers => {
    const url = `${address}/ticker/bookTicker${tickerQuery(name, symbols)}`;
    const found = tickers.get(url) ?? new BookTickers(url, budget ?? new RequestBudget());
    tickers.set(url, found);
    return found;
  };
  return {
    rules,
    providers,
    read: readBinanceMessage,
    explain: statisticsProblem,
    createLines: (lines) => {
      const endpoints = new Map(
        lines.map(({ snapshots, nowMs }) => [
          snapshots,
          new SnapshotEndpoint(snapshots, { ...snapshot, budget }, nowMs),
        ]),
      );
      return lines.map(
        (line, provider) =>
          new BinanceLine({
            ...line,
            parts,
            shared,
            endpoint: endpoints.get(line.snapshots) as SnapshotEndpoint,
            tickers: tickersAt(line.snapshots),
            lifetimeMs: LIFETIME_MS - provider * STAGGER_MS,
          }),
      );
    },
  };
}

/** Without a query, Binance answers for all its symbols. Only spot takes a list. */
function tickerQuery(name: FeedName, symbols: readonly string[]): string {
  if (symbols.length === 1) return `?symbol=${symbols[0]}`;
  const isListed = name === "binance-spot" && symbols.length > 0 && symbols.length <= NAMED_SYMBOLS_MAX;
  return isListed ? `?symbols=${encodeURIComponent(JSON.stringify(symbols))}` : "";
}
