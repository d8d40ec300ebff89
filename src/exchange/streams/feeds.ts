import { DAY_MS } from "../../core/bar-interval.ts";
import { amountText, ONE } from "../../venues/broker/amount.ts";
import type { Broker } from "../../venues/broker/broker.ts";
import type { BrokerMarket } from "../../venues/broker/broker-market.ts";
import { UsdmBroker } from "../../venues/broker/usdm/usdm-broker.ts";
import { averagePriceText } from "../../venues/broker/usdm/usdm-payloads.ts";
import { aggregateOf, candleStart, INTERVALS, spanMs, tickerOf } from "../market-views.ts";
import type { Feed } from "./book-feeds.ts";
import { bookTicker, contractFields, depthDiffs, partialDepth } from "./book-feeds.ts";

const MINI_TICKER = {
  s: "symbol",
  c: "lastPrice",
  o: "openPrice",
  h: "highPrice",
  l: "lowPrice",
  v: "volume",
  q: "quoteVolume",
};
const TICKER = {
  ...MINI_TICKER,
  p: "priceChange",
  P: "priceChangePercent",
  w: "weightedAvgPrice",
  x: "prevClosePrice",
  Q: "lastQty",
  b: "bidPrice",
  B: "bidQty",
  a: "askPrice",
  A: "askQty",
  O: "openTime",
  C: "closeTime",
  F: "firstId",
  L: "lastId",
  n: "count",
};

/** The feed of a stream such as `btcusdt@depth@100ms` or `!miniTicker@arr`; undefined if there is no such stream. */
export function feedOf(broker: Broker, stream: string): Feed | undefined {
  if (/^!(bookTicker|(miniTicker|ticker(_\w+)?|forceOrder)@arr(@[13]000ms)?|markPrice@arr(@1s)?)$/.test(stream))
    return ofAllMarkets(broker, stream.slice(1).replace(/@arr(@\d+ms)?/, ""));
  if (broker instanceof UsdmBroker && stream.includes("assetIndex")) return assetIndex(broker, stream);
  const [, symbol = "", channel = ""] = /^([^@A-Z]+?)(?:_perpetual)?@(.+)$/.exec(stream) ?? [];
  const market = broker.findMarket(symbol.toUpperCase());
  return market && ofMarket(broker, market, channel);
}

function assetIndex({ markets }: UsdmBroker, stream: string): Feed | undefined {
  const [s, i, b] = [`${markets[0].quote}USD`, amountText(ONE), amountText(0n)];
  const event = (E: number): object => ({
    e: "assetIndexUpdate",
    E,
    s,
    i,
    b,
    a: b,
    B: i,
    A: i,
    q: b,
    g: b,
    Q: i,
    G: i,
  });
  if (stream === "!assetIndex@arr") return periodic(1_000, (now) => [event(now)]);
  return stream === `${s.toLowerCase()}@assetIndex` ? periodic(1_000, event) : undefined;
}

function ofAllMarkets(broker: Broker, channel: string): Feed | undefined {
  const feeds = broker.markets.flatMap((market) => ofMarket(broker, market, channel) ?? []);
  if (feeds.length === 0) return undefined;
  return {
    everyMs: feeds[0].everyMs,
    poll: (now, emit) => {
      const events: object[] = [];
      for (const feed of feeds) feed.poll(now, (event) => events.push(event));
      for (const message of channel === "bookTicker" || channel === "forceOrder" ? events : [events]) emit(message);
    },
  };
}

function ofMarket(broker: Broker, market: BrokerMarket, channel: string): Feed | undefined {
  const { symbol: s, tape } = market;
  const isSpot = market.product === "spot";
  // Without RPI orders the two books are the same.
  if (channel === "rpiDepth@500ms" && !isSpot) return depthDiffs(broker, market, 500);
  const depth = /^depth(5|10|20)?(?:@(0|100|250|500|1000)ms)?$/.exec(channel);
  if (depth) {
    const everyMs = Number(depth[2] ?? (isSpot ? 1_000 : 250));
    return depth[1] ? partialDepth(market, { levels: Number(depth[1]), everyMs }) : depthDiffs(broker, market, everyMs);
  }
  const [, kind, interval = "", zone] = /^(kline|continuousKline)_(\w+)(@\+08:00)?$/.exec(channel) ?? [];
  if (INTERVALS.includes(interval))
    return klines(
      market,
      interval,
      zone ? DAY_MS / 3 : 0,
      kind === "kline" ? { e: kind, s } : { e: "continuous_kline", ps: s, ct: "PERPETUAL" },
    );
  switch (channel) {
    case "bookTicker":
      return bookTicker(market);
    case "trade":
      return following(tape.trades, ({ id, ticks, lots, time, isBuyerMaker }, E) => ({
        e: "trade",
        E,
        s,
        t: id,
        p: market.priceText(ticks),
        q: market.qtyText(lots),
        T: time,
        m: isBuyerMaker,
        M: isSpot || undefined,
        X: isSpot ? undefined : "MARKET",
      }));
    case "aggTrade":
      return following(tape.aggregates, (trade, E) => ({
        e: "aggTrade",
        E,
        s,
        ...aggregateOf(market, trade),
        st: isSpot ? undefined : 1,
      }));
    case "avgPrice":
      return periodic(1_000, (E) => ({
        e: "avgPrice",
        E,
        s,
        i: "5m",
        w: amountText(market.averagePrice(E)),
        T: tape.trades.at(-1)?.time ?? E,
      }));
    case "referencePrice":
      return periodic(1_000, (t) => ({ e: channel, s, r: amountText(market.averagePrice(t)), t }));
    case "miniTicker":
      return ticker(market, "24hrMiniTicker", MINI_TICKER);
    case "ticker":
      return ticker(market, "24hrTicker", TICKER);
    case "ticker_1h":
    case "ticker_4h":
    case "ticker_1d":
      return ticker(market, `${channel.slice(-2)}Ticker`, TICKER, spanMs(channel.slice(-2)));
    default:
      return broker instanceof UsdmBroker ? ofContract(broker, market, channel) : undefined;
  }
}

function ofContract({ contracts, liquidations }: UsdmBroker, market: BrokerMarket, channel: string): Feed | undefined {
  const s = market.symbol;
  if (channel === "forceOrder") {
    return following(liquidations, (order, E) => {
      if (order.market !== market) return undefined;
      const z = market.qtyText(order.filledLots);
      const o = {
        s,
        S: order.side,
        o: "LIMIT",
        f: "IOC",
        q: market.qtyText(order.lots),
        p: market.priceText(order.ticks),
        ap: averagePriceText(order),
        X: order.status,
        l: z,
        z,
        T: order.updateTime,
      };
      return { e: "forceOrder", E, o };
    });
  }
  if (!/^markPrice(@[13]s)?$/.test(channel)) return undefined;
  return periodic(channel.endsWith("1s") ? 1_000 : 3_000, (E) => {
    const { mark, index, fundingRate, nextFundingTime } = contracts[market.listed.index];
    return {
      e: "markPriceUpdate",
      E,
      s,
      p: amountText(mark),
      i: amountText(index),
      P: amountText(index),
      r: amountText(fundingRate),
      T: nextFundingTime,
      ap: amountText(mark),
      st: 1,
    };
  });
}

function periodic(everyMs: number, eventAt: (now: number) => object): Feed {
  return { everyMs, poll: (now, emit) => emit(eventAt(now)) };
}

/** An event for each row that is added to a history. */
function following<Row>(rows: readonly Row[], eventOf: (row: Row, now: number) => object | undefined): Feed {
  let last = rows.at(-1);
  return {
    everyMs: 0,
    poll: (now, emit) => {
      for (let index = last === undefined ? 0 : rows.lastIndexOf(last) + 1; index < rows.length; index++) {
        const event = eventOf(rows[index], now);
        if (event !== undefined) emit(event);
      }
      last = rows.at(-1);
    },
  };
}

function ticker(market: BrokerMarket, e: string, fields: Record<string, string>, windowMs?: number): Feed {
  return periodic(1_000, (E) => {
    const values = tickerOf(market, { from: E - (windowMs ?? DAY_MS), to: E }, windowMs ? "window" : "day");
    return {
      e,
      E,
      ...Object.fromEntries(Object.entries(fields).map(([short, name]) => [short, values[name]])),
      ...contractFields(market),
    };
  });
}

/** Every candle is sent once as closed, at any pace; the open one whenever it has changed. */
function klines(market: BrokerMarket, i: string, offsetMs: number, head: object): Feed {
  let [t, sent] = [0, -1];
  return {
    everyMs: 250,
    poll: (E, emit) => {
      for (t ||= candleStart(i, E, { offsetMs }); ; sent = -1) {
        const end = candleStart(i, t, { steps: 1, offsetMs });
        const candle = market.tape.candles.between(t, end);
        const [o, c, h, l] = [candle.open, candle.close, candle.high, candle.low].map((ticks) =>
          market.priceText(ticks),
        );
        const x = end <= E;
        const volumes = {
          v: market.qtyText(candle.lots),
          n: candle.count,
          x,
          q: amountText(candle.quote),
          V: market.qtyText(candle.takerBuyLots),
          Q: amountText(candle.takerBuyQuote),
          B: "0",
        };
        if (x || candle.count !== sent)
          emit({
            ...head,
            E,
            k: { t, T: end - 1, s: market.symbol, i, f: candle.firstId, L: candle.lastId, o, c, h, l, ...volumes },
          });
        sent = candle.count;
        if (!x) return;
        t = end;
      }
    },
  };
}
