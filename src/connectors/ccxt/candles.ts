import type { Exchange as Client, MarketInterface } from "ccxt";
import { DAY_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import type { CandleSpan, ExchangeCandle } from "../connector.ts";
import { finishedCandles, type CandleRow } from "../candle-pages.ts";
import { allInPeriods } from "./pages.ts";
import type { Dialect } from "./dialect.ts";
import type { PaidRate } from "../../agents/strategy/paid-rates.ts";

/** Where ccxt knows no page size. Those that it knows may be too large, so no more than this is relied on. */
const PAGE_ROWS = 100;
const FINISHED = 6;

interface Features {
  readonly fetchOHLCV?: { readonly limit?: number };
}

/** See `Exchange.candles`. */
export async function readCandles(
  client: Client,
  market: MarketInterface,
  span: CandleSpan,
): Promise<ExchangeCandle[]> {
  const { intervalMs } = span;
  const names = client.has["fetchOHLCV"] === true ? Object.keys(client.timeframes ?? {}) : [];
  // Candles of more than a day do not begin at multiples of their length.
  const found = names
    .map((name) => ({ name, ms: client.parseTimeframe(name) * 1_000 }))
    .filter(({ ms }) => ms <= DAY_MS && intervalMs % ms === 0)
    .toSorted((a, b) => b.ms - a.ms)
    .at(0);
  if (found === undefined)
    throw new UserError(`${market.id}: ${client.id} has no candles that make up ${intervalMs / 1_000} s`);
  const { spot, swap } = (client.features ?? {}) as { spot?: Features; swap?: { linear?: Features } };
  let limit = (market.contract === true ? swap?.linear : spot)?.fetchOHLCV?.limit ?? PAGE_ROWS;
  const read = async (firstMs: number): Promise<CandleRow[]> => {
    const rows = (await client.fetchOHLCV(market.symbol, found.name, firstMs, limit)).map(rowOf);
    if (rows.some(({ openMs }) => openMs % found.ms !== 0))
      throw new UserError(`${market.id}: the ${found.name} candles of ${client.id} are not aligned to UTC`);
    // An exchange with smaller pages than ccxt thinks may have kept the newest rows.
    const mayLackOldest = rows.length >= PAGE_ROWS && rows.length < limit && rows[0].openMs > firstMs;
    if (!mayLackOldest) return rows;
    limit = rows.length;
    return read(firstMs);
  };
  return finishedCandles(span, {
    rowMs: found.ms,
    rowsCovered: Math.min(limit, PAGE_ROWS),
    nowMs: client.milliseconds(),
    read,
  });
}

/** See `Exchange.fundingRates`. */
export async function readFundingRates(
  client: Client,
  market: MarketInterface,
  fromMs: number,
  toMs: number,
): Promise<PaidRate[]> {
  const rows = await allInPeriods([[fromMs, toMs]], PAGE_ROWS, async ([sinceMs, untilMs = toMs]) => {
    // ccxt does not translate `until` for OKX.
    const end = client.id.includes("okx") ? { after: untilMs + 1 } : { until: untilMs };
    const page = await client.fetchFundingRateHistory(market.symbol, sinceMs, PAGE_ROWS, end);
    // A dividend may share its time with the regular payment.
    return page.map(({ timestamp, fundingRate }) => ({ id: `${timestamp} ${fundingRate}`, timestamp, fundingRate }));
  });
  return rows
    .map(({ timestamp, fundingRate }) => ({ timeMs: Number(timestamp), rate: Number(fundingRate) }))
    .filter(({ timeMs, rate }) => Number.isFinite(timeMs + rate));
}

/** ccxt drops the exchange's word on whether a candle is finished. This makes it a seventh column. */
export function markFinishedCandles(client: Client, { isCandleFinished }: Dialect): void {
  if (isCandleFinished === undefined) return;
  const parse = client.parseOHLCV.bind(client);
  client.parseOHLCV = (row: unknown[], market) =>
    Object.assign(parse(row, market), { [FINISHED]: isCandleFinished(row) });
}

function rowOf(row: readonly unknown[]): CandleRow {
  const [openMs, open, high, low, close, volume] = row.map(Number);
  const mark = row[FINISHED];
  return { openMs, open, high, low, close, volume, isFinished: typeof mark === "boolean" ? mark : undefined };
}
