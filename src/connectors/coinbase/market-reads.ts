import { z } from "zod";
import { DAY_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { amount } from "../ccxt/amounts.ts";
import type { CandleSpan, ExchangeCandle, ExchangeSpec, InstrumentFilters } from "../connector.ts";
import { finishedCandles, type CandleRow } from "../candle-pages.ts";
import { productRow } from "./answers.ts";
import type { CoinbaseRest } from "./rest.ts";
import { USUAL_FEES } from "../usual-terms.ts";

const GRANULARITIES_MS = [DAY_MS, 21_600_000, 3_600_000, 900_000, 300_000, 60_000];
const number = amount.transform(Number);
const PAGE_CANDLES = 300;
/** The lowest tier's. */
const ASSUMED_FEES = { ...USUAL_FEES["coinbase-exchange"], feesAssumedFrom: "tradeswarm's table of 2026-12" };

/** Coinbase's name for a symbol that is written BTC-USD, BTC/USD or BTCUSD. */
export function productIdOf({ instruments }: ExchangeSpec, symbol: string): string {
  const { base, quote } = instruments.find((each) => each.symbol === symbol) ?? {};
  if (/[-/]/.test(symbol)) return encodeURIComponent(symbol.replace("/", "-"));
  return encodeURIComponent(base && quote ? `${base}-${quote}` : symbol.replace(/(USD[TC]?|EUR|GBP|BTC|ETH)$/, "-$1"));
}

export async function readFilters(rest: CoinbaseRest, spec: ExchangeSpec): Promise<InstrumentFilters[]> {
  const listed: InstrumentFilters[] = [];
  for (const { symbol } of spec.instruments) {
    const product = await rest.send({ path: `/products/${productIdOf(spec, symbol)}` }, productRow.optional());
    if (product) listed.push({ symbol, ...product, ...ASSUMED_FEES, stops: "alone" });
  }
  return listed;
}

export async function readTimeMs(rest: CoinbaseRest): Promise<number> {
  return Math.round(1_000 * (await rest.send({ path: "/time" }, z.object({ epoch: number }))).epoch);
}

/** See `Exchange.candles`. An interval without trades has no candle. */
export async function readCandles(rest: CoinbaseRest, productId: string, span: CandleSpan): Promise<ExchangeCandle[]> {
  const { intervalMs } = span;
  const stepMs = GRANULARITIES_MS.find((each) => intervalMs % each === 0);
  if (stepMs === undefined)
    throw new UserError(`${productId}: Coinbase has candles of whole minutes, not of ${intervalMs / 1_000} s`);
  const read = async (firstMs: number, lastMs: number): Promise<CandleRow[]> => {
    const start = new Date(firstMs).toISOString();
    const end = new Date(Math.min(lastMs + stepMs, firstMs + PAGE_CANDLES * stepMs) - 1_000).toISOString();
    const rows = await rest.send(
      { path: `/products/${productId}/candles?granularity=${stepMs / 1_000}&start=${start}&end=${end}` },
      z.array(z.array(number).min(6)),
    );
    return rows.map(([seconds, low, high, open, close, volume]) => ({
      openMs: 1_000 * seconds,
      open,
      high,
      low,
      close,
      volume,
    }));
  };
  return finishedCandles(span, { rowMs: stepMs, rowsCovered: PAGE_CANDLES, nowMs: await readTimeMs(rest), read });
}
