import { DAY_MS } from "../../core/bar-interval.ts";
import { amountText, DECIMALS } from "../../venues/broker/amount.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import { OPEN_ORDERS_MAX, PREVENTION_MODES } from "../../venues/broker/client-order.ts";
import type { Params } from "../../venues/broker/params.ts";
import { SPOT_TYPES } from "../../venues/broker/spot/spot-checks.ts";
import { SpotLimit } from "../../venues/broker/spot/spot-filters.ts";
import { candleStart, depthOf, spanMs, tickerOf, touchOf } from "../market-views.ts";
import { aggTrades, gridFilters, klines, serverTime, trades, zoneOffsetMs } from "./market-reads.ts";
import type { PublicCall, Route } from "./route.ts";
import { byLimit, bySymbol, open, PAGE, perMarket, selectMarkets, statusOf } from "./route.ts";

const SYMBOLS = "symbol symbols symbolStatus";
const depthWeight = byLimit(100, { 100: 5, 500: 25, 1_000: 50, 5_000: 250 });
const countOf = (params: Params): number =>
  (params.text("symbols") ?? params.text("symbol"))?.split(",").length ?? Infinity;
const rulesWeight = (params: Params): number => Math.min(40, 2 * countOf(params));
const dayWeight = (params: Params): number => (countOf(params) <= 20 ? 2 : countOf(params) <= 100 ? 40 : 80);
const windowWeight = (params: Params): number => Math.min(200, 4 * countOf(params));

export const SPOT_MARKET: readonly Route[] = [
  open("GET /api/v3/ping, ping", 1, "", () => ({})),
  open("GET /api/v3/time, time", 1, "", serverTime),
  open("GET /api/v3/exchangeInfo, exchangeInfo", 20, `${SYMBOLS} permissions showPermissionSets`, exchangeInfo),
  open("GET /api/v3/executionRules, executionRules", rulesWeight, SYMBOLS, () => ({ symbolRules: [] })),
  open("GET /api/v3/depth, depth", depthWeight, "symbol limit symbolStatus", depth),
  open("GET /api/v3/trades, trades.recent", 25, "symbol limit", trades),
  open("GET /api/v3/historicalTrades, trades.historical", 25, "symbol limit fromId", trades),
  open("GET /api/v3/aggTrades, trades.aggregate", 4, `symbol fromId ${PAGE}`, aggTrades),
  open("GET /api/v3/klines, klines, GET /api/v3/uiKlines, uiKlines", 2, `symbol interval timeZone ${PAGE}`, klines),
  open("GET /api/v3/avgPrice, avgPrice", 2, "symbol", averagePrice),
  open("GET /api/v3/referencePrice, referencePrice", 2, "symbol", ({ broker, params, now }) => {
    const market = broker.marketOf(params);
    return { symbol: market.symbol, referencePrice: amountText(market.averagePrice(now)), timestamp: now };
  }),
  open("GET /api/v3/referencePrice/calculation, referencePrice.calculation", 2, "symbol symbolStatus", (call) => ({
    symbol: call.broker.marketOf(call.params).symbol,
    calculationType: "ARITHMETIC_MEAN",
    bucketCount: 5,
    bucketWidthMs: 60_000,
  })),
  open("GET /api/v3/historicalBlockTrades, blockTrades.historical", 25, "symbol fromId limit", () => []),
  open("GET /api/v3/ticker/24hr, ticker.24hr", dayWeight, `${SYMBOLS} type`, perMarket(dayTicker)),
  open("GET /api/v3/ticker, ticker", windowWeight, `${SYMBOLS} type windowSize`, perMarket(windowTicker)),
  open("GET /api/v3/ticker/tradingDay, ticker.tradingDay", windowWeight, `${SYMBOLS} type timeZone`, perMarket(today)),
  open("GET /api/v3/ticker/price, ticker.price", bySymbol(2, 4), SYMBOLS, perMarket(lastPrice)),
  open("GET /api/v3/ticker/bookTicker, ticker.book", bySymbol(2, 4), SYMBOLS, perMarket(touch)),
  open("GET /sapi/v1/spot/delist-schedule", 1, "", () => []),
  open("GET /sapi/v1/system/status", 1, "", () => ({ status: 0, msg: "normal" })),
];

function depth(call: PublicCall): object {
  if (!call.params.has("symbol")) call.params.missing("symbol");
  return perMarket((market) => depthOf(market, call.params.limit(100, 5_000)))(call);
}

function averagePrice({ broker, params, now }: PublicCall): object {
  const market = broker.marketOf(params);
  return { mins: 5, price: amountText(market.averagePrice(now)), closeTime: market.tape.trades.at(-1)?.time ?? now };
}

function lastPrice(market: BrokerMarket): object {
  return { symbol: market.symbol, price: market.priceText(market.lastTicks) };
}

function touch(market: BrokerMarket): object {
  return { symbol: market.symbol, ...touchOf(market) };
}

function dayTicker(market: BrokerMarket, { params, now }: PublicCall): object {
  return tickerOf(market, { from: now - DAY_MS, to: now }, isMini(params) ? "mini" : "day");
}

function windowTicker(market: BrokerMarket, { params, now }: PublicCall): object {
  const size = params.matching("windowSize", /^([1-5]?[0-9]m|(1?[0-9]|2[0-3])h|[1-7]d)$/) ?? "1d";
  return tickerOf(market, { from: now - spanMs(size), to: now }, isMini(params) ? "mini" : "window");
}

function today(market: BrokerMarket, { params, now }: PublicCall): object {
  const from = candleStart("1d", now, { offsetMs: zoneOffsetMs(params) });
  return tickerOf(market, { from, to: from + DAY_MS - 1 }, isMini(params) ? "mini" : "window");
}

function isMini(params: Params): boolean {
  const type = params.text("type") ?? "FULL";
  return type === "MINI" || (type !== "FULL" && refuse(-1139, "Invalid ticker type."));
}

function exchangeInfo(call: PublicCall): object {
  const markets = (call.params.text("permissions") ?? "SPOT").includes("SPOT") ? selectMarkets(call) : [];
  const symbols = markets.map((market) => ({
    symbol: market.symbol,
    status: statusOf(market),
    baseAsset: market.base,
    baseAssetPrecision: DECIMALS,
    quoteAsset: market.quote,
    quotePrecision: DECIMALS,
    quoteAssetPrecision: DECIMALS,
    baseCommissionPrecision: DECIMALS,
    quoteCommissionPrecision: DECIMALS,
    orderTypes: SPOT_TYPES,
    icebergAllowed: true,
    ocoAllowed: true,
    otoAllowed: true,
    opoAllowed: true,
    quoteOrderQtyMarketAllowed: true,
    allowTrailingStop: true,
    cancelReplaceAllowed: true,
    amendAllowed: true,
    pegInstructionsAllowed: true,
    isSpotTradingAllowed: true,
    isMarginTradingAllowed: false,
    filters: spotFilters(market),
    permissions: [],
    permissionSets: call.params.flag("showPermissionSets") === false ? [] : [[market.permission]],
    defaultSelfTradePreventionMode: "EXPIRE_MAKER",
    allowedSelfTradePreventionModes: PREVENTION_MODES,
  }));
  return { timezone: "UTC", ...serverTime(), rateLimits: call.limits.rules, exchangeFilters: [], symbols };
}

export function spotFilters(market: BrokerMarket): object[] {
  const { trailBpsMin, trailBpsMax } = SpotLimit;
  const [up, down] = [market.band.up, market.band.down].map((factor) => String(Number(amountText(factor))));
  return [
    ...gridFilters(market).toSpliced(2, 0, { filterType: "ICEBERG_PARTS", limit: SpotLimit.icebergParts }),
    {
      filterType: "TRAILING_DELTA",
      minTrailingAboveDelta: trailBpsMin,
      maxTrailingAboveDelta: trailBpsMax,
      minTrailingBelowDelta: trailBpsMin,
      maxTrailingBelowDelta: trailBpsMax,
    },
    {
      filterType: "PERCENT_PRICE_BY_SIDE",
      bidMultiplierUp: up,
      bidMultiplierDown: down,
      askMultiplierUp: up,
      askMultiplierDown: down,
      avgPriceMins: 5,
    },
    {
      filterType: "NOTIONAL",
      minNotional: amountText(market.minNotional),
      applyMinToMarket: true,
      maxNotional: amountText(SpotLimit.notional),
      applyMaxToMarket: false,
      avgPriceMins: 5,
    },
    { filterType: "MAX_NUM_ORDERS", maxNumOrders: OPEN_ORDERS_MAX },
    { filterType: "MAX_NUM_ORDER_LISTS", maxNumOrderLists: SpotLimit.lists },
    { filterType: "MAX_NUM_ALGO_ORDERS", maxNumAlgoOrders: SpotLimit.algoOrders },
    { filterType: "MAX_NUM_ORDER_AMENDS", maxNumOrderAmends: SpotLimit.amendments },
  ];
}
