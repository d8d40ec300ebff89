import { DAY_MS } from "../../core/bar-interval.ts";
import { amountText, DECIMALS, ONE, ZERO_TEXT } from "../../venues/broker/amount.ts";
import { refuse } from "../../venues/broker/api-error.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import { OPEN_ORDERS_MAX } from "../../venues/broker/client-order.ts";
import { Params } from "../../venues/broker/params.ts";
import { type Contract, FUNDING_RATE_MAX, INTEREST_RATE, LIQUIDATION_FEE } from "../../venues/broker/usdm/contract.ts";
import { openLotsOf } from "../../venues/broker/usdm/positioning.ts";
import type { UsdmBroker } from "../../venues/broker/usdm/usdm-broker.ts";
import { PRICE_BOUND, TIMES_IN_FORCE, USDM_TYPES } from "../../venues/broker/usdm/usdm-checks.ts";
import { depthOf, tickerOf, touchOf, updateId } from "../market-views.ts";
import { aggTrades, gridFilters, klines, serverTime, trades } from "./market-reads.ts";
import { type PublicCall, type Route, byLimit, bySymbol, open, PAGE, page, perMarket, statusOf } from "./route.ts";

type Call = PublicCall<UsdmBroker>;

export const USDM_MARKET: readonly Route[] = [
  open("GET /fapi/v1/ping, ping", 1, "", () => ({})),
  open("GET /fapi/v1/time, time", 1, "", serverTime),
  open("GET /fapi/v1/exchangeInfo", 1, "", exchangeInfo),
  // Clients such as ccxt load the COIN-M markets too, unless told not to.
  open("GET /dapi/v1/exchangeInfo", 1, "", (call: Call) => ({ ...exchangeInfo(call), symbols: [] })),
  open("GET /fapi/v1/depth, depth", byLimit(500, { 50: 2, 100: 5, 500: 10, 1_000: 20 }), "symbol limit", depth),
  open("GET /fapi/v1/trades", 5, "symbol limit", trades),
  { ...open("GET /fapi/v1/historicalTrades", 200, "symbol limit fromId", trades), security: "key" },
  open("GET /fapi/v1/aggTrades", 20, `symbol fromId ${PAGE}`, aggTrades),
  candles("GET /fapi/v1/klines", "symbol"),
  candles("GET /fapi/v1/continuousKlines", "pair"),
  candles("GET /fapi/v1/markPriceKlines", "symbol", "markCandles"),
  candles("GET /fapi/v1/indexPriceKlines", "pair", "indexCandles"),
  candles("GET /fapi/v1/premiumIndexKlines", "symbol", "premiumCandles"),
  open("GET /fapi/v1/constituents", 2, "symbol", constituents),
  open("GET /fapi/v1/insuranceBalance", 1, "symbol", insuranceBalance),
  open("GET /fapi/v1/assetIndex", bySymbol(1, 10), "symbol", assetIndex),
  open("GET /fapi/v1/premiumIndex", bySymbol(1, 10), "symbol", perMarket(premiumIndex)),
  // Binance gives these two a limit of their own instead of a weight.
  open("GET /fapi/v1/fundingRate", 1, `symbol ${PAGE}`, fundingRates),
  open("GET /fapi/v1/fundingInfo", 1, "", fundingInfo),
  open("GET /fapi/v1/rpiDepth", 20, "symbol limit", depth),
  open("GET /fapi/v1/indexInfo", 1, "symbol", () => []),
  open(
    "GET /fapi/v1/symbolAdlRisk",
    1,
    "symbol",
    perMarket(({ symbol }, { now }) => ({ symbol, adlRisk: "low", updateTime: now })),
  ),
  open("GET /fapi/v1/openInterest", 1, "symbol", openInterest),
  open(
    "GET /fapi/v1/ticker/24hr",
    bySymbol(1, 40),
    "symbol",
    perMarket((market, { now }) => tickerOf(market, { from: now - DAY_MS, to: now }, "day")),
  ),
  open(
    "GET /fapi/v1/ticker/price, GET /fapi/v2/ticker/price, ticker.price",
    bySymbol(1, 2),
    "symbol",
    perMarket((market, { now }) => ({ symbol: market.symbol, price: market.priceText(market.lastTicks), time: now })),
  ),
  open(
    "GET /fapi/v1/ticker/bookTicker, ticker.book",
    bySymbol(2, 5),
    "symbol",
    perMarket((market, { now }) => ({
      symbol: market.symbol,
      ...touchOf(market),
      time: now,
      lastUpdateId: updateId(market),
    })),
  ),
];

function candles(
  names: string,
  symbolName: "symbol" | "pair",
  series?: `${"mark" | "index" | "premium"}Candles`,
): Route {
  return open(
    names,
    byLimit(500, { 99: 1, 499: 2, 1_000: 5, 1_500: 10 }),
    `${symbolName} contractType interval ${PAGE}`,
    (call: Call) => {
      const contract = contractOf(call, symbolName);
      const priceText = series === "premiumCandles" ? (ticks: number) => amountText(BigInt(ticks)) : undefined;
      return klines(call, contract.market, series && contract[series], priceText);
    },
  );
}

export function contractOf({ broker, params }: Call, name: "symbol" | "pair" = "symbol"): Contract {
  params.choice("contractType", ["PERPETUAL"]);
  const pair = params.text("pair")?.toUpperCase();
  if (pair !== undefined && broker.findMarket(pair) === undefined) refuse(-4144, "Invalid pair");
  return broker.contracts[broker.marketOf(new Params(params.values, () => name)).listed.index];
}

function depth({ broker, params, now }: Call): object {
  const limit = params.integer("limit") ?? 500;
  if (![5, 10, 20, 50, 100, 500, 1_000].includes(limit)) refuse(-4021, `'${limit}' is not valid depth limit.`);
  return { ...depthOf(broker.marketOf(params), limit), E: now, T: now };
}

function premiumIndex({ symbol, listed }: BrokerMarket, { broker, now }: Call): object {
  const { mark, index, fundingRate, nextFundingTime } = broker.contracts[listed.index];
  return {
    symbol,
    markPrice: amountText(mark),
    indexPrice: amountText(index),
    estimatedSettlePrice: amountText(index),
    lastFundingRate: amountText(fundingRate),
    interestRate: amountText(INTEREST_RATE),
    nextFundingTime,
    time: now,
  };
}

function fundingRates({ broker, params }: Call): object {
  const rows = broker.marketsOf(params).flatMap(({ symbol, listed }) => {
    const contract = broker.contracts[listed.index];
    const past = broker.terms.madeUpPast === true ? contract.madeUpFundings() : [];
    return [...past, ...contract.fundings].map((funding) => Object.assign({ symbol }, funding));
  });
  rows.sort((one, other) => one.time - other.time);
  return page(rows, params, "fromId", params.has("startTime") || params.has("endTime") ? 100 : 200).map(
    ({ symbol, time, rate, mark, isSpecial }) => ({
      symbol,
      fundingRate: amountText(rate),
      fundingTime: time,
      rateType: isSpecial ? "Special" : "Regular",
      markPrice: amountText(mark),
    }),
  );
}

function fundingInfo({ broker }: Call): object {
  return broker.contracts.map(({ market, fundingIntervalMs }) => ({
    symbol: market.symbol,
    adjustedFundingRateCap: amountText(FUNDING_RATE_MAX),
    adjustedFundingRateFloor: amountText(-FUNDING_RATE_MAX),
    fundingIntervalHours: fundingIntervalMs / 3_600_000,
    disclaimer: false,
  }));
}

function openInterest(call: Call): object {
  const contract = contractOf(call);
  const { market } = contract;
  return { openInterest: market.qtyText(openLotsOf(call.broker, contract)), symbol: market.symbol, time: call.now };
}

function constituents(call: Call): object {
  const { market, index } = contractOf(call);
  const { symbol } = market;
  const own = { exchange: "binance", symbol, price: amountText(index), weight: amountText(ONE) };
  return { symbol, time: call.now, constituents: [own] };
}

function insuranceBalance({ broker, params, now }: Call): object {
  const [{ quote }] = broker.marketsOf(params);
  const fund = {
    symbols: broker.markets.map(({ symbol }) => symbol),
    assets: [{ asset: quote, marginBalance: amountText(broker.insuranceFund), updateTime: now }],
  };
  return params.has("symbol") ? fund : [fund];
}

/** The only margin asset counts as one dollar, without a haircut. */
function assetIndex({ broker, params, now }: Call): object {
  const [symbol, par] = [`${broker.markets[0].quote}USD`, amountText(ONE)];
  const row: Record<string, unknown> = { symbol, time: now, index: par };
  for (const side of ["bid", "ask", "autoExchangeBid", "autoExchangeAsk"])
    Object.assign(row, { [`${side}Buffer`]: ZERO_TEXT, [`${side}Rate`]: par });
  if (!params.has("symbol")) return [row];
  return params.text("symbol")?.toUpperCase() === symbol ? row : refuse(-1121, "Invalid symbol.");
}

/** Fields of our own, since Binance has no such contracts. */
function futureFields({ market, future }: Contract): object | undefined {
  return (
    future && {
      pointValue: amountText(market.multiplier),
      feePerContract: (future.fees.lotUnits / Number(market.lot)).toFixed(DECIMALS),
    }
  );
}

function exchangeInfo({ broker, limits, now }: Call): object {
  const symbols = broker.markets.map((market) => ({
    symbol: market.symbol,
    pair: market.symbol,
    contractType: "PERPETUAL",
    deliveryDate: 4_133_404_800_000,
    ...futureFields(broker.contracts[market.listed.index]),
    onboardDate: Math.min(now, market.tape.candles.oldest(0, 0)),
    status: statusOf(market),
    maintMarginPercent: "2.5000",
    requiredMarginPercent: "5.0000",
    baseAsset: market.base,
    quoteAsset: market.quote,
    marginAsset: market.quote,
    pricePrecision: market.listed.instrument.tick.scale,
    quantityPrecision: market.listed.instrument.lot.scale,
    baseAssetPrecision: DECIMALS,
    quotePrecision: DECIMALS,
    underlyingType: "COIN",
    underlyingSubType: [],
    settlePlan: 0,
    triggerProtect: amountText(PRICE_BOUND, 4),
    liquidationFee: amountText(LIQUIDATION_FEE, 6),
    marketTakeBound: String(Number(amountText(market.band.up - ONE))),
    filters: [
      ...gridFilters(market),
      { filterType: "MAX_NUM_ORDERS", limit: OPEN_ORDERS_MAX },
      { filterType: "MIN_NOTIONAL", notional: amountText(market.minNotional) },
      {
        filterType: "PERCENT_PRICE",
        multiplierUp: amountText(market.band.up, 4),
        multiplierDown: amountText(market.band.down, 4),
        multiplierDecimal: "4",
      },
    ],
    orderTypes: USDM_TYPES,
    timeInForce: TIMES_IN_FORCE,
    permissionSets: [],
  }));
  const assets = [{ asset: broker.markets[0].quote, marginAvailable: true, autoAssetExchange: "0" }];
  return {
    timezone: "UTC",
    ...serverTime(),
    futuresType: "U_MARGINED",
    rateLimits: limits.rules,
    exchangeFilters: [],
    assets,
    symbols,
  };
}
