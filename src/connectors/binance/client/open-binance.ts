import { z } from "zod";
import type { Exchange, ExchangeSpec } from "../../connector.ts";
import { binanceFeed } from "../feeds.ts";
import { readCandles, readFundingRates } from "./candles.ts";
import { readListings } from "./listings.ts";
import { RequestBudget } from "./request-budget.ts";
import { BinanceRest } from "./rest.ts";
import { SpotConnector } from "./spot-connector.ts";
import { UsdmConnector } from "./usdm-connector.ts";
import { isLocal } from "../../local.ts";
import { kindOfName } from "../../../model/venue-kind.ts";

type Hosts = readonly [rest: string, streams: string, user: string, orders: string];

const HOSTS = {
  spot: {
    live: [
      "https://api.binance.com",
      "wss://stream.binance.com:9443",
      "wss://ws-api.binance.com",
      "wss://ws-api.binance.com",
    ],
    test: [
      "https://testnet.binance.vision",
      "wss://stream.testnet.binance.vision",
      "wss://ws-api.testnet.binance.vision",
      "wss://ws-api.testnet.binance.vision",
    ],
  },
  usdm: {
    live: [
      "https://fapi.binance.com",
      "wss://fstream.binance.com",
      "wss://fstream.binance.com",
      "wss://ws-fapi.binance.com",
    ],
    test: [
      "https://demo-fapi.binance.com",
      "wss://demo-fstream.binance.com",
      "wss://demo-fstream.binance.com",
      "wss://testnet.binancefuture.com",
    ],
  },
} as const satisfies Record<string, Record<string, Hosts>>;

/** Binance spot or USD-M. Snapshots of books and the account's requests share one budget, as they do at Binance. */
export function openBinance(spec: ExchangeSpec): Exchange {
  const { exchange, testnet = false, address, instruments, maySend } = spec;
  const movesOrders = spec.fix === undefined;
  const market = kindOfName(exchange) === "contract" ? "usdm" : "spot";
  const origin = address === undefined ? undefined : new URL(address).origin;
  const [rest, stream, user, orders] =
    origin === undefined ? HOSTS[market][testnet ? "test" : "live"] : hostsAt(origin);
  const hasOrderSocket = spec.fix === undefined && spec.orders !== "rest";
  const orderSocket = hasOrderSocket ? orders + (market === "spot" ? "/ws-api/v3" : "/ws-fapi/v1") : undefined;
  const api = `${rest}${market === "spot" ? "/api/v3" : "/fapi/v1"}`;
  const budget = new RequestBudget();
  // Until `exchangeInfo` gives the present ones.
  budget.setLimits([
    { rateLimitType: "REQUEST_WEIGHT", interval: "MINUTE", intervalNum: 1, limit: market === "spot" ? 6_000 : 2_400 },
  ]);
  const symbols = instruments.map(({ symbol }) => symbol);
  const feed = binanceFeed(`binance-${market}`, budget, symbols);
  const keyless = new BinanceRest({ api, keys: { key: "", secret: "" }, budget });
  return {
    feed: origin === undefined && !testnet ? feed : { ...feed, providers: [{ stream, snapshots: api }] },
    instruments: async () =>
      (await readListings(keyless, market, symbols)).map(({ filters, moves }) => ({
        ...filters,
        ...(movesOrders && moves),
      })),
    symbols: async () => {
      const rows = await keyless.send(
        { path: "ticker/bookTicker", weight: 5, security: "none" },
        z.array(z.object({ symbol: z.string() })),
      );
      return rows.map(({ symbol }) => symbol);
    },
    // Our own exchange has candles of a second for contracts too.
    candles: (symbol, span) => readCandles(keyless, isLocal({ exchange }) ? "spot" : market, symbol, span),
    fundingRates:
      market === "spot" ? undefined : (symbol, fromMs, toMs) => readFundingRates(keyless, symbol, fromMs, toMs),
    orderLimits: () => budget.orderLimits,
    connector: (keys) =>
      new (market === "spot" ? SpotConnector : UsdmConnector)({
        rest: new BinanceRest({ api, keys, budget, maySend }),
        symbols,
        userStream: user,
        movesOrders,
        orderSocket,
        wallet: origin ?? (testnet ? undefined : HOSTS.spot.live[0]),
      }),
  };
}

function hostsAt(origin: string): Hosts {
  const sockets = `ws${origin.slice("http".length)}`;
  return [origin, sockets, sockets, sockets];
}
