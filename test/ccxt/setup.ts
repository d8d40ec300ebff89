import { vi } from "vitest";
import { decimalGrid, formatOnGrid } from "../../src/core/decimal.ts";
import { DEFAULT_INGEST_POLICY } from "../../src/desk/ingest/ingest-policy.ts";
import { wholeBook } from "../../src/desk/ingest/whole-book.ts";
import type { MarketEvent } from "../../src/desk/model/market-event.ts";
import { FollowedMarket } from "../../src/live/live-feed/followed-market.ts";
import { openProviders } from "../../src/live/live-feed/provider-feeds.ts";
import type { Connector, ExchangeSpec } from "../../src/connectors/connector.ts";
import { openExchange } from "../../src/connectors/exchanges.ts";
import { onTestFinished } from "../../src/testing/side-by-side.ts";
import { BybitVenue } from "./bybit-venue.ts";
import { CoinbaseVenue } from "./coinbase-venue.ts";
import { KrakenVenue } from "./kraken-venue.ts";
import type { LoopbackVenue } from "./loopback-venue.ts";
import { KEYS } from "./loopback-venue.ts";
import { OkxVenue } from "./okx-venue.ts";

const VENUES = {
  okx: OkxVenue,
  "okx-perp": OkxVenue,
  bybit: BybitVenue,
  "bybit-perp": BybitVenue,
  coinbase: CoinbaseVenue,
  kraken: KrakenVenue,
};
export const EXCHANGES = Object.keys(VENUES) as (keyof typeof VENUES)[];

export function startVenue(exchange: keyof typeof VENUES): Promise<LoopbackVenue> {
  return new VENUES[exchange](exchange).start();
}

export async function connect(spec: ExchangeSpec, keys = KEYS): Promise<Connector> {
  const connector = (await openExchange(spec)).connector(keys);
  onTestFinished(() => connector.close());
  await connector.synchronize();
  return connector;
}

export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { timeout: 180_000, interval: 20 });
}

interface Followed {
  /** Its clock stands still unless a test sets it. */
  readonly driver: { clockNs: number };
  readonly ingest: FollowedMarket["ingest"];
  readonly events: MarketEvent[];
  readonly log: string[];
  /** Bids and asks, each level as price and quantity. */
  readonly book: () => number[][][] | undefined;
}

/** Follows a venue's first instrument as `paper` and `live` do. */
export async function follow(spec: ExchangeSpec, grids = { tick: "0.1", lot: "0.0001" }): Promise<Followed> {
  const [tick, lot] = [decimalGrid(grids.tick), decimalGrid(grids.lot)];
  const [events, log]: [MarketEvent[], string[]] = [[], []];
  const driver = { clockNs: 0, isFallingBehind: false };
  const market = new FollowedMarket({
    name: "X",
    feed: await openProviders(spec, (await openExchange(spec)).feed),
    instrument: { symbol: spec.instruments[0].symbol, tick, lot },
    driver,
    checksQuietBook: true,
    policy: { ...DEFAULT_INGEST_POLICY, delayNsMax: Infinity, ageNsMax: Infinity, reconnectNsMin: 1e7 },
    onEvent: (event) => events.push(structuredClone(event)),
    onState: (state) => state === "lost" && events.length > 0 && log.push("the book is withdrawn"),
    log: (text) => log.push(text),
  });
  onTestFinished(() => market.end());
  const book = (): number[][][] | undefined => {
    const kept = market.ingest.bookOf(0);
    if (kept?.isWhole !== true) return undefined;
    const { bids, asks } = wholeBook(0, kept, 0);
    return [bids, asks].map((side) =>
      side.map(({ priceTicks, lots }) => [Number(formatOnGrid(priceTicks, tick)), Number(formatOnGrid(lots, lot))]),
    );
  };
  return { events, log, book, driver, ingest: market.ingest };
}
