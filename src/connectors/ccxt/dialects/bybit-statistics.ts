import { z } from "zod";
import type { StatisticText } from "../../feeds/feed-text.ts";
import { amount, amountOrZero, baseQty, positiveAmount, side, unixMs } from "../amounts.ts";
import type { StatisticsStream } from "../dialect.ts";

/** A contract without funding has an empty rate, and 0 as its time. */
const ticker = z.object({
  markPrice: positiveAmount,
  fundingRate: amountOrZero,
  nextFundingTime: amountOrZero.transform(Number),
});
/** `S` is the side of the liquidated position, and `p` its bankruptcy price. */
const liquidations = z.array(z.object({ T: unixMs, S: side, v: amount, p: positiveAmount }));

interface Frame {
  readonly topic?: string;
  readonly ts?: unknown;
  readonly data?: unknown;
}

export const BYBIT_STATISTICS: readonly StatisticsStream[] = [
  {
    name: "mark prices and funding rates",
    silenceMsMax: 60_000,
    subscribe: (client, { symbol }) => client.watchTicker(symbol),
    read({ topic, ts }: Frame, { id, symbol }, client): StatisticText[] {
      if (topic !== `tickers.${id}`) return [];
      // A frame has only the fields that have changed, so it confirms the others. ccxt has merged them.
      const { markPrice, fundingRate, nextFundingTime } = ticker.parse(client.tickers[symbol]?.info);
      const timeMs = unixMs.parse(ts);
      const mark = { kind: "markPrice", timeMs, price: markPrice } as const;
      if (nextFundingTime === 0) return [mark];
      return [mark, { kind: "fundingRate", timeMs, rate: fundingRate, nextMs: nextFundingTime }];
    },
  },
  {
    name: "liquidations",
    silenceMsMax: Infinity,
    subscribe: (client, { symbol }) => client.watchLiquidations(symbol),
    read: ({ topic, data }: Frame, market) =>
      (topic === `allLiquidation.${market.id}` ? liquidations.parse(data) : []).map(({ T, S, v, p }) => ({
        kind: "liquidation",
        timeMs: T,
        side: S === "buy" ? "sell" : "buy",
        price: p,
        qty: baseQty(market, v),
      })),
  },
];
