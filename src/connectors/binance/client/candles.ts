import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { UserError } from "../../../core/errors.ts";
import { type CandleSpan, type ExchangeCandle, ConnectorError } from "../../connector.ts";
import { finishedCandles, type CandleRow } from "../../candle-pages.ts";
import { repeatedPage } from "../../repeated-page.ts";
import { amountField } from "./answers.ts";
import type { BinanceMarket } from "./listings.ts";
import type { BinanceRest } from "./rest.ts";
import type { PaidRate } from "../../../agents/strategy/paid-rates.ts";

/** Longest first. Longer ones do not begin at multiples of their length. */
const SECONDS = {
  "1d": 86_400,
  "12h": 43_200,
  "8h": 28_800,
  "6h": 21_600,
  "4h": 14_400,
  "2h": 7_200,
  "1h": 3_600,
  "30m": 1_800,
  "15m": 900,
  "5m": 300,
  "3m": 180,
  "1m": 60,
  "1s": 1,
} as const;
/** The largest pages that weigh 2. */
const ROWS = { spot: 1_000, usdm: 499 } as const;
const WAITS_MAX = 3;
const FUNDING_ROWS = 1_000;

const amount = amountField.transform(Number);
const rows = z.array(z.tuple([z.number(), amount, amount, amount, amount, amount], z.unknown()));
const fundingRows = z.array(
  z.object({
    fundingTime: z.number(),
    fundingRate: z.coerce.number(),
    markPrice: z.coerce.number().catch(0),
    rateType: z.string().catch(""),
  }),
);

/** See `Exchange.candles`. It waits for room in the rate limit. */
export async function readCandles(
  rest: BinanceRest,
  market: BinanceMarket,
  symbol: string,
  span: CandleSpan,
): Promise<ExchangeCandle[]> {
  const { intervalMs } = span;
  const found = Object.entries(SECONDS).find(
    ([name, seconds]) => intervalMs % (seconds * 1_000) === 0 && (name !== "1s" || market === "spot"),
  );
  if (found === undefined)
    throw new UserError(
      `${symbol}: Binance has candles of whole ${market === "spot" ? "seconds" : "minutes"}, not of ${intervalMs / 1_000} s`,
    );
  const [interval, seconds] = found;
  if (!rest.budget.hasClock) await patiently(() => rest.synchronize());
  const read = async (startTime: number, endTime: number): Promise<CandleRow[]> => {
    const query = { symbol, interval, startTime, endTime, limit: ROWS[market] };
    const page = await patiently(() =>
      rest.send({ path: "klines", query, weight: 2, kind: "history", security: "none" }, rows),
    );
    return page.map(([openMs, open, high, low, close, volume]) => ({ openMs, open, high, low, close, volume }));
  };
  // Binance skips the time in which it has no rows.
  return finishedCandles(span, { rowMs: seconds * 1_000, rowsCovered: Infinity, nowMs: rest.budget.nowMs, read });
}

/** See `Exchange.fundingRates`. */
export async function readFundingRates(
  rest: BinanceRest,
  symbol: string,
  fromMs: number,
  endTime: number,
): Promise<PaidRate[]> {
  const paid = new Map<string, PaidRate>();
  let startTime = Math.max(0, fromMs);
  while (startTime <= endTime) {
    const query = { symbol, startTime, endTime, limit: FUNDING_ROWS };
    const page = await patiently(() =>
      rest.send({ path: "fundingRate", query, weight: 1, kind: "history", security: "none" }, fundingRows),
    );
    const known = paid.size;
    for (const { fundingTime: timeMs, fundingRate: rate, markPrice, rateType } of page) {
      // Old rows have an empty price.
      paid.set(`${timeMs} ${rateType}`, { timeMs, rate, ...(markPrice > 0 && { markPrice }) });
    }
    if (page.length < FUNDING_ROWS) break;
    if (paid.size === known) throw repeatedPage();
    // Pages overlap, since a dividend may share its time with the regular payment.
    startTime = page[FUNDING_ROWS - 1].fundingTime;
  }
  return [...paid.values()];
}

async function patiently<Answer>(ask: () => Promise<Answer>): Promise<Answer> {
  for (let waits = 0; ; waits++) {
    try {
      return await ask();
    } catch (error) {
      if (!(error instanceof ConnectorError) || error.outcome !== "limited" || waits === WAITS_MAX) throw error;
      await sleep(error.retryAfterMs);
    }
  }
}
