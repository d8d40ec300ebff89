import { amountText } from "../../venues/broker/amount.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import type { Params } from "../../venues/broker/params.ts";
import { aggregateOf, candleStart, INTERVALS } from "../market-views.ts";
import type { PublicCall } from "./route.ts";
import { page } from "./route.ts";
import type { Candle } from "../../venues/broker/tape.ts";
import { MadeUpPast } from "../made-up-past.ts";

export function serverTime(): object {
  return { serverTime: Date.now() };
}

export function trades({ broker, params }: PublicCall): object {
  const market = broker.marketOf(params);
  return page(market.tape.trades, params).map(({ id, ticks, lots, time, isBuyerMaker }) => ({
    id,
    price: market.priceText(ticks),
    qty: market.qtyText(lots),
    quoteQty: amountText(market.notional(ticks, lots)),
    time,
    isBuyerMaker,
    ...(market.product === "spot" ? { isBestMatch: true } : { isRPITrade: false }),
  }));
}

export function aggTrades({ broker, params }: PublicCall): object {
  const market = broker.marketOf(params);
  return page(market.tape.aggregates, params).map((trade) => aggregateOf(market, trade));
}

export function klines(
  { broker, params, now }: Pick<PublicCall, "broker" | "params" | "now">,
  market = broker.marketOf(params),
  candles = market.tape.candles,
  priceText = (ticks: number): string => market.priceText(ticks),
): object {
  const interval = params.text("interval") ?? params.missing("interval");
  if (!INTERVALS.includes(interval)) params.invalid("interval");
  const limit = params.limit(500, market.product === "spot" ? 1_000 : 1_500);
  const offsetMs = zoneOffsetMs(params);
  const step = (time: number, steps: number): number => candleStart(interval, time, { steps, offsetMs });
  const [start, end] = [params.time("startTime"), Math.min(params.time("endTime") ?? now, now)];
  const oldest = step(candles.oldest(step(now, 0), step(now, 1)), 0);
  const rows = [];
  const hasPast = broker.terms.madeUpPast === true && candles === market.tape.candles && Number.isFinite(oldest);
  const past = hasPast ? pastOf(market, oldest, candles.between(oldest, step(oldest, 1))) : undefined;
  let time = Math.max(hasPast ? 0 : oldest, start === undefined ? step(end, 1 - limit) : step(start - 1, 1));
  for (; time <= end && rows.length < limit; time = step(time, 1)) {
    const { open, high, low, close, lots, quote, count, takerBuyLots, takerBuyQuote } =
      past !== undefined && time < oldest ? past(time, step(time, 1)) : candles.between(time, step(time, 1));
    const prices = [open, high, low, close].map(priceText);
    rows.push([
      time,
      ...prices,
      market.qtyText(lots),
      step(time, 1) - 1,
      amountText(quote),
      count,
      market.qtyText(takerBuyLots),
      amountText(takerBuyQuote),
      "0",
    ]);
  }
  return rows;
}

/** Made-up candles that lead to the opening of the first real one. */
function pastOf(market: BrokerMarket, firstMs: number, first: Candle): (from: number, to: number) => Candle {
  const walk = new MadeUpPast(market.symbol, { timeMs: firstMs, price: first.open });
  const lotValue = Number(amountText(market.notional(first.open, 1)));
  return (from, to) => {
    const { prices, turnover } = walk.candle(from, to);
    const [open, high, low, close] = prices.map((ticks) => Math.ceil(ticks));
    const lots = Math.ceil(turnover / lotValue);
    return {
      ...first,
      open,
      high,
      low,
      close,
      lots,
      quote: market.notional(close, lots),
      count: 1,
      takerBuyLots: 0,
      takerBuyQuote: 0n,
    };
  };
}

export function zoneOffsetMs(params: Params): number {
  const [, sign, hours, minutes = "0"] =
    /^([+-]?)(\d\d?)(?::([0-5]\d))?$/.exec(params.text("timeZone") ?? "0") ?? params.invalid("timeZone");
  const offset = (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
  return offset >= -720 && offset <= 840 ? offset * 60_000 : params.invalid("timeZone");
}

export function gridFilters(market: BrokerMarket): object[] {
  const { priceTicksMax, qtyLotsMin, qtyLotsMax } = market.book.rules;
  const [ticks, lots] = [Number(market.grid.tick / market.tick), Number(market.grid.lot / market.lot)];
  const sizes = {
    minQty: market.qtyText(Math.ceil(qtyLotsMin / lots) * lots),
    maxQty: market.qtyText(qtyLotsMax - (qtyLotsMax % lots)),
    stepSize: market.qtyText(lots),
  };
  return [
    {
      filterType: "PRICE_FILTER",
      minPrice: market.priceText(ticks),
      maxPrice: market.priceText(priceTicksMax - (priceTicksMax % ticks)),
      tickSize: market.priceText(ticks),
    },
    { filterType: "LOT_SIZE", ...sizes },
    { filterType: "MARKET_LOT_SIZE", ...sizes },
  ];
}
