import { z } from "zod";

import { mismatches } from "../../core/expectation.ts";
import type { DecimalGrid } from "../../core/decimal.ts";
import { parseOnGrid } from "../../core/decimal.ts";
import type { FeedMessage } from "../../desk/ingest/feed-message.ts";
import { Side } from "../../model/side.ts";
import { wholeLots } from "./whole-lots.ts";

const NS_PER_MS = 1_000_000;

const number = z.string().transform((text, context) => {
  const value = Number(text);
  if (text === "" || !Number.isFinite(value)) context.addIssue("expected a number as text");
  return value;
});
const head = { s: z.string(), E: z.number() };

/** Messages of the 24 hours, of bars, of mark prices with funding, and of liquidations, as far as they are read. */
const statistics = z.discriminatedUnion("e", [
  z.object({ e: z.literal("24hrTicker"), ...head, c: z.string(), v: z.string(), w: number }),
  z.object({
    e: z.literal("kline"),
    ...head,
    k: z.object({
      t: z.number(),
      T: z.number(),
      o: z.string(),
      h: z.string(),
      l: z.string(),
      c: z.string(),
      v: z.string(),
      x: z.boolean(),
    }),
  }),
  // Contracts that expire have no funding: their rate is empty.
  z.object({ e: z.literal("markPriceUpdate"), ...head, p: number, r: z.string(), T: z.number() }),
  z.object({
    e: z.literal("forceOrder"),
    E: z.number(),
    o: z.object({
      s: z.string(),
      S: z.enum(["BUY", "SELL"]),
      p: z.string(),
      q: z.string(),
      ap: number.optional(),
      z: z.string().optional(),
    }),
  }),
]);

const KINDS: ReadonlySet<unknown> = new Set(["24hrTicker", "kline", "markPriceUpdate", "forceOrder"]);

export interface StatisticsOf {
  readonly market: number;
  readonly symbol: string;
  readonly tick: DecimalGrid;
  readonly lot: DecimalGrid;
  /** Unix time at kernel time 0, in nanoseconds. */
  readonly epochNs: number;
  readonly receiveNs: number;
}

/**
 * Reads Binance's statistics for an instrument.
 * @returns none for another instrument or an unfinished bar
 * @throws {DecimalError} for a price between two ticks
 */
export function readBinanceStatistics(data: unknown, of: StatisticsOf): readonly FeedMessage[] | "unreadable" {
  if (!KINDS.has((data as { readonly e?: unknown }).e)) return [];
  const read = statistics.safeParse(data);
  if (!read.success) return "unreadable";
  const message = read.data;
  if ((message.e === "forceOrder" ? message.o.s : message.s) !== of.symbol) return [];
  const { tick, lot } = of;
  const timeNs = (ms: number): number => ms * NS_PER_MS - of.epochNs;
  const ticksOf = (price: number): number => price / Number(tick.text);
  const marks = { sequence: 0, firstSequence: 0, previousSequence: 0, checksum: undefined };
  const from = { market: of.market, eventNs: timeNs(message.E), receiveNs: of.receiveNs, ...marks };
  switch (message.e) {
    case "24hrTicker": {
      const lastTicks = parseOnGrid(message.c, tick);
      // Nothing has traded, as is common on a testnet.
      if (lastTicks === 0) return [];
      return [
        { kind: "ticker", ...from, lastTicks, volumeLots: wholeLots(message.v, lot), vwapTicks: ticksOf(message.w) },
      ];
    }
    case "kline": {
      const { t, T, o, h, l, c, v, x: isOver } = message.k;
      if (!isOver || Number(h) === 0) return [];
      const [openTicks, highTicks, lowTicks, closeTicks] = [o, h, l, c].map((price) => parseOnGrid(price, tick));
      // It ends where the next one begins, a millisecond after its last one.
      const times = { openNs: timeNs(t), closeNs: timeNs(T + 1) };
      return [
        { kind: "bar", ...from, ...times, openTicks, highTicks, lowTicks, closeTicks, volumeLots: wholeLots(v, lot) },
      ];
    }
    case "markPriceUpdate": {
      const mark: FeedMessage = { kind: "markPrice", ...from, markTicks: ticksOf(message.p) };
      if (message.r === "" || message.T === 0) return [mark];
      return [mark, { kind: "fundingRate", ...from, rate: Number(message.r), nextNs: timeNs(message.T) }];
    }
    case "forceOrder": {
      // `p` and `q` are the order's limit and size. `ap` and `z` are what traded; an average may lie between two ticks.
      const { S, p, q, ap = 0, z: filled = q } = message.o;
      const side = S === "BUY" ? Side.buy : Side.sell;
      const priceTicks = ap > 0 ? Math.round(ticksOf(ap)) : parseOnGrid(p, tick);
      const qtyLots = wholeLots(filled, lot);
      return qtyLots === 0 ? [] : [{ kind: "liquidation", ...from, side, priceTicks, qtyLots }];
    }
  }
}

/** The fields for which a frame of statistics is unreadable; empty for any other text. */
export function statisticsProblem(text: string): string {
  try {
    const frame = JSON.parse(text) as { readonly e?: unknown; readonly data?: { readonly e?: unknown } };
    const data = frame.data ?? frame;
    return KINDS.has(data.e) ? mismatches(statistics, data, "the message") : "";
  } catch {
    return "";
  }
}
