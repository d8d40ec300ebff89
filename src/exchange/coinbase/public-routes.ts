import { amountText } from "../../venues/broker/amount.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { Exchange } from "../../venues/broker/exchange.ts";
import type { Values } from "../../venues/broker/params.ts";
import { Params } from "../../venues/broker/params.ts";
import { klines } from "../routes/market-reads.ts";
import { statusOf } from "../routes/route.ts";
import { findProduct, productIdOf } from "./conventions.ts";

export interface Call {
  readonly exchange: Exchange;
  /** Market time. */
  readonly now: number;
  /** The path's second part. */
  readonly id: string;
  readonly params: Params;
}

const INTERVALS: Values = { 60: "1m", 300: "5m", 900: "15m", 3600: "1h", 21_600: "6h", 86_400: "1d" };
const CANDLES_MAX = 300;

export const PUBLIC_ROUTES: Readonly<Record<string, (call: Call) => object>> = {
  "GET /time": () => ({ iso: new Date().toISOString(), epoch: Date.now() / 1_000 }),
  "GET /currencies": ({ exchange }) =>
    [...new Set(exchange.spot.markets.flatMap(({ base, quote }) => [base, quote]))].map((id) => ({
      id,
      name: id,
      status: "online",
      max_precision: "0.00000001",
    })),
  "GET /products": ({ exchange }) => exchange.spot.listedMarkets.map(productOf),
  "GET /products/ID": ({ exchange, id }) => productOf(findProduct(exchange, id) ?? notFound()),
  "GET /products/ID/candles": candles,
};

export function notFound(): never {
  refuse(-2013, "NotFound", 404);
}

/** ISO 8601, or Unix seconds. */
export function timeIn(params: Params, name: string): number | undefined {
  const text = params.text(name);
  if (text === undefined) return undefined;
  const timeMs = /^\d{1,11}$/.test(text) ? 1_000 * Number(text) : Date.parse(text);
  return timeMs >= 0 ? timeMs : params.invalid(name);
}

function productOf(market: BrokerMarket): object {
  return {
    id: productIdOf(market),
    base_currency: market.base,
    quote_currency: market.quote,
    quote_increment: amountText(market.grid.tick),
    base_increment: amountText(market.grid.lot),
    min_market_funds: amountText(market.minNotional),
    status: "online",
    post_only: false,
    limit_only: false,
    cancel_only: statusOf(market) !== "TRADING",
    trading_disabled: false,
  };
}

/** Newest first, and none for an interval without trades. */
function candles({ exchange, now, id, params }: Call): object {
  const seconds = params.integer("granularity") ?? 60;
  const interval = INTERVALS[seconds] ?? refuse(-1120, "Unsupported granularity");
  const [start, end] = [timeIn(params, "start"), timeIn(params, "end")];
  const hasSpan = start !== undefined && end !== undefined;
  if (hasSpan && end - start > CANDLES_MAX * seconds * 1_000)
    refuse(-1127, "granularity too small for the requested time range");
  const asked = new Params({
    interval,
    limit: String(CANDLES_MAX),
    ...(hasSpan && { startTime: String(start), endTime: String(end) }),
  });
  const rows = klines(
    { broker: exchange.spot, params: asked, now },
    findProduct(exchange, id) ?? notFound(),
  ) as unknown[][];
  return rows
    .map((row) => row.map(Number))
    .flatMap(([timeMs, open, high, low, close, volume]) =>
      volume > 0 ? [[timeMs / 1_000, low, high, open, close, volume]] : [],
    )
    .reverse();
}
