import type { MarketInterface } from "ccxt";
import { z } from "zod";
import { amount, baseQty, positiveAmount, side, unixMs } from "../amounts.ts";
import type { StatisticsStream } from "../dialect.ts";

const markRow = z.object({ markPx: positiveAmount, ts: unixMs });
/** `fundingTime` is that of the next payment, and `nextFundingTime` that of the one after it. */
const fundingRow = z.object({ fundingRate: amount, fundingTime: unixMs, ts: unixMs });
/** `side` is that of the closing order, `bkPx` the bankruptcy price, and `sz` counts contracts. */
const liquidationRow = z.object({ details: z.array(z.object({ side, bkPx: positiveAmount, sz: amount, ts: unixMs })) });

interface Frame {
  readonly arg?: { readonly channel?: string };
  readonly data?: readonly { readonly instId?: string }[];
}

/** OKX repeats an unchanged mark price every 10 seconds, and a funding rate within 90. */
export const OKX_STATISTICS: readonly StatisticsStream[] = [
  {
    name: "mark prices",
    silenceMsMax: 60_000,
    subscribe: (client, { symbol }) => client.watchMarkPrice(symbol),
    read: (frame, market) =>
      rowsOf(frame, "mark-price", market, markRow).map(({ markPx, ts }) => ({
        kind: "markPrice",
        timeMs: ts,
        price: markPx,
      })),
  },
  {
    name: "funding rates",
    silenceMsMax: 300_000,
    subscribe: (client, { symbol }) => client.watchFundingRate(symbol),
    read: (frame, market) =>
      rowsOf(frame, "funding-rate", market, fundingRow).map(({ fundingRate, fundingTime, ts }) => ({
        kind: "fundingRate",
        timeMs: ts,
        rate: fundingRate,
        nextMs: fundingTime,
      })),
  },
  {
    name: "liquidations",
    silenceMsMax: Infinity,
    // One channel has those of all perpetuals. Without symbols, ccxt subscribes to it once.
    subscribe: (client) => client.watchLiquidationsForSymbols(undefined as never),
    read: (frame, market) =>
      rowsOf(frame, "liquidation-orders", market, liquidationRow)
        .flatMap(({ details }) => details)
        .map((row) => ({
          kind: "liquidation",
          timeMs: row.ts,
          side: row.side,
          price: row.bkPx,
          qty: baseQty(market, row.sz),
        })),
  },
];

function rowsOf<Row>({ arg, data = [] }: Frame, channel: string, { id }: MarketInterface, row: z.ZodType<Row>): Row[] {
  return arg?.channel === channel ? data.filter(({ instId }) => instId === id).map((each) => row.parse(each)) : [];
}
