import { parseInterval, periodInUtc } from "../core/bar-interval.ts";
import { Side } from "../model/side.ts";
import { amountText, over } from "../venues/broker/amount.ts";
import type { BrokerMarket } from "../venues/broker/broker-market.ts";
import type { AggregateTrade } from "../venues/broker/tape.ts";

export const INTERVALS = "1s 1m 3m 5m 15m 30m 1h 2h 4h 6h 8h 12h 1d 3d 1w 1M".split(" ");

/** Binance writes a month as 1M. */
export function spanMs(interval: string): number {
  return parseInterval(interval.replace(/M$/, "mo")) ?? 0;
}

/** The open time of the candle that is `steps` after the one containing `time`, in a zone `offsetMs` ahead of UTC. */
export function candleStart(interval: string, time: number, { steps = 0, offsetMs = 0 } = {}): number {
  const lengthMs = spanMs(interval);
  const { startMs } = periodInUtc(time + offsetMs, lengthMs);
  // Months differ in length, so a step leads to the middle of one.
  return periodInUtc(startMs + (steps + 0.5) * lengthMs, lengthMs).startMs - offsetMs;
}

/** Futures count in steps of two, which leaves room for `snapshotId`. */
export function updateId({ product, sequence }: BrokerMarket): number {
  return product === "spot" ? sequence : 2 * sequence;
}

/** A futures client waits for an event with `U` <= `lastUpdateId` <= `u`. With this id, that is always the next one. */
function snapshotId(market: BrokerMarket): number {
  return updateId(market) + (market.product === "spot" ? 0 : 1);
}

export function levelOf(market: BrokerMarket, side: Side, ticks: number): [price: string, qty: string] {
  const isShown = ticks > 0 && market.listing === "trading";
  return [market.priceText(ticks), market.qtyText(isShown ? market.book.levelLots(side, ticks) : 0)];
}

export interface Depth {
  readonly lastUpdateId: number;
  readonly bids: readonly string[][];
  readonly asks: readonly string[][];
}

export function depthOf(market: BrokerMarket, limit: number): Depth {
  const { book } = market;
  const [bids, asks] = [Side.buy, Side.sell].map((side) => {
    const levels = [];
    for (
      let ticks = market.shownTicks(side);
      ticks > 0 && levels.length < limit;
      ticks = book.nextPriceTicks(side, ticks)
    )
      levels.push(levelOf(market, side, ticks));
    return levels;
  });
  return { lastUpdateId: snapshotId(market), bids, asks };
}

export function touchOf(market: BrokerMarket): Record<"bidPrice" | "bidQty" | "askPrice" | "askQty", string> {
  const [bidPrice, bidQty] = levelOf(market, Side.buy, market.shownTicks(Side.buy));
  const [askPrice, askQty] = levelOf(market, Side.sell, market.shownTicks(Side.sell));
  return { bidPrice, bidQty, askPrice, askQty };
}

export function aggregateOf(
  market: BrokerMarket,
  { id, ticks, lots, firstId, lastId, time, isBuyerMaker }: AggregateTrade,
): object {
  const q = market.qtyText(lots);
  return {
    a: id,
    p: market.priceText(ticks),
    q,
    f: firstId,
    l: lastId,
    T: time,
    m: isBuyerMaker,
    ...(market.product === "spot" ? { M: true } : { nq: q }),
  };
}

/** Price statistics from the minute of `from` on. Each `detail` adds fields to the one before it. */
export function tickerOf(
  market: BrokerMarket,
  { from, to }: Record<"from" | "to", number>,
  detail: "mini" | "window" | "day",
): Record<string, unknown> {
  const { candles, trades } = market.tape;
  const openTime = candleStart("1m", from);
  const { open, high, low, close, lots, quote, firstId, lastId, count } = candles.between(
    openTime,
    candleStart("1m", to, { steps: 1 }),
  );
  return {
    symbol: market.symbol,
    ...(detail !== "mini" && {
      priceChange: market.priceText(close - open),
      priceChangePercent: (open > 0 ? (100 * (close - open)) / open : 0).toFixed(3),
      weightedAvgPrice: amountText(over(quote, market.size(lots))),
    }),
    lastPrice: market.priceText(close),
    ...(detail === "day" && { lastQty: market.qtyText(trades.at(-1)?.lots ?? 0) }),
    ...(detail === "day" &&
      market.product === "spot" && {
        prevClosePrice: market.priceText(candles.between(openTime, openTime).close),
        ...touchOf(market),
      }),
    openPrice: market.priceText(open),
    highPrice: market.priceText(high),
    lowPrice: market.priceText(low),
    volume: market.qtyText(lots),
    quoteVolume: amountText(quote),
    openTime,
    closeTime: to,
    firstId,
    lastId,
    count,
  };
}
