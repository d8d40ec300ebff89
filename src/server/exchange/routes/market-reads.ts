import { amountText } from "../../../venues/broker/amount.ts";
import type { BrokerMarket } from "../../../venues/broker/broker-market.ts";
import type { Params } from "../../../venues/broker/params.ts";
import { aggregateOf, candleStart, INTERVALS } from "../market-views.ts";
import type { PublicCall } from "./route.ts";
import { page } from "./route.ts";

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
  { broker, params, now }: PublicCall,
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
  let time = Math.max(oldest, start === undefined ? step(end, 1 - limit) : step(start - 1, 1));
  for (; time <= end && rows.length < limit; time = step(time, 1)) {
    const { open, high, low, close, lots, quote, count, takerBuyLots, takerBuyQuote } = candles.between(
      time,
      step(time, 1),
    );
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
