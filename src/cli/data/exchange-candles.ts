import { appendFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { decimalGrid } from "../../core/decimal.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { MadeUpPast } from "../../exchange/made-up-past.ts";
import { ConnectorError, type CandleSpan, type ExchangeCandle, type ExchangeSpec } from "../../connectors/connector.ts";
import { openAnyExchange } from "../../live/exchange-link/open-any-exchange.ts";
import { isLocal } from "../../connectors/local.ts";
import { instrumentOf } from "../../world/scenario/practice-market.ts";
import type { DataTask } from "./data-task.ts";
import { DAY_MS, HOUR_MS, startOfBar } from "../../core/bar-interval.ts";
import { MADE_UP_COLUMN, type MadeUp } from "../../data/samples/made-up.ts";

/** Between two looks at Ctrl-C. */
const CANDLES_AT_ONCE = 3_000;
const RATES_AT_ONCE_MS = 90 * DAY_MS;
const RETRY_DELAYS_MS = [1_000, 5_000];
/** When a made-up coin has its opening price. It is fixed, so that all downloads agree. */
const ANCHOR_MS = Date.UTC(2026, 0);
/** Made-up funding swings around Binance's usual rate, far enough to turn negative. */
const FUNDING = { everyMs: 8 * HOUR_MS, mean: 0.0001, swing: 0.00015, cycleMs: 120 * DAY_MS };

/** Writes the candles of a spec's one symbol as CSV. @throws {UserError} if there are none, or the exchange keeps failing */
export async function writeCandles(
  spec: ExchangeSpec,
  span: CandleSpan,
  { file, bar, signal }: DataTask & { readonly file: string },
): Promise<void> {
  const [{ symbol }] = spec.instruments;
  const exchange = isLocal(spec) ? { candles: madeUpCandles } : await openAnyExchange(spec);
  const read = async (part: CandleSpan): Promise<readonly ExchangeCandle[]> =>
    (await patiently(async () => exchange.candles?.(symbol, part), { spec, fromMs: part.fromMs, signal })) ?? [];
  const origin: MadeUp[] = isLocal(spec) ? ["random walk"] : [];
  writeFileSync(file, `time,symbol,open,high,low,close,volume${isLocal(spec) ? `,${MADE_UP_COLUMN}` : ""}\n`);
  let count = 0;
  const stepMs = CANDLES_AT_ONCE * span.intervalMs;
  for (let { fromMs } = span; fromMs < span.toMs; fromMs += stepMs) {
    await sleep(0, undefined, { signal });
    bar.update((fromMs - span.fromMs) / (span.toMs - span.fromMs), `downloading ${symbol}`);
    const candles = await read({ ...span, fromMs, toMs: Math.min(span.toMs, fromMs + stepMs) });
    // A volume may be a sum of floats.
    const rows = candles.map(({ openMs, open, high, low, close, volume }) => [
      new Date(openMs).toISOString(),
      symbol,
      open,
      high,
      low,
      close,
      Number(volume.toPrecision(14)),
      ...origin,
    ]);
    appendFileSync(file, rows.map((row) => `${row.join(",")}\n`).join(""));
    count += rows.length;
  }
  if (count === 0) throw new UserError(`${spec.exchange} has no candles of ${symbol} in this period`);
}

/** Writes the funding rates of a spec's one symbol as CSV. @throws {UserError} if there are none, or the exchange keeps failing */
export async function writeFunding(
  spec: ExchangeSpec,
  span: CandleSpan,
  { file, bar, signal }: DataTask & { readonly file: string },
): Promise<void> {
  if (isLocal(spec)) return writeMadeUpFunding(file, span);
  const [{ symbol }] = spec.instruments;
  const { fundingRates } = await openAnyExchange(spec);
  const rows: string[] = [];
  for (let { fromMs } = span; fromMs < span.toMs; fromMs += RATES_AT_ONCE_MS) {
    await sleep(0, undefined, { signal });
    bar.update((fromMs - span.fromMs) / (span.toMs - span.fromMs), `downloading the funding rates of ${symbol}`);
    const lastMs = Math.min(span.toMs, fromMs + RATES_AT_ONCE_MS) - 1;
    const paid = await patiently(async () => fundingRates?.(symbol, fromMs, lastMs), { spec, fromMs, signal });
    for (const { timeMs, rate } of paid ?? []) rows.push(`${new Date(timeMs).toISOString()},${rate}\n`);
  }
  if (rows.length === 0) throw new UserError(`${spec.exchange} has no funding rates of ${symbol} in this period`);
  return writeFileSync(file, `time,funding_rate\n${[...new Set(rows)].join("")}`);
}

interface Reading {
  readonly spec: ExchangeSpec;
  readonly fromMs: number;
  readonly signal: AbortSignal;
}

/** @throws {UserError} if the exchange refuses, or keeps failing */
async function patiently<Rows>(read: () => Promise<Rows>, { spec, fromMs, signal }: Reading): Promise<Rows> {
  for (let failures = 0; ; failures++) {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof ConnectorError)) throw error;
      const place = `${spec.exchange}: ${spec.instruments[0].symbol} from ${timeText(fromMs)}`;
      if (error.outcome === "refused" || failures === RETRY_DELAYS_MS.length)
        throw new UserError(`${place}: ${printable(error.message)}`, {
          exitCode: error.outcome === "refused" ? ExitCode.usage : ExitCode.failed,
        });
      await sleep(Math.max(error.retryAfterMs, RETRY_DELAYS_MS[failures]), undefined, { signal });
    }
  }
}

function writeMadeUpFunding(file: string, { fromMs, toMs }: CandleSpan): void {
  const { everyMs, mean, swing, cycleMs } = FUNDING;
  const rows = [`time,funding_rate,${MADE_UP_COLUMN}`];
  for (let timeMs = startOfBar(fromMs, everyMs); timeMs < toMs; timeMs += everyMs) {
    const rate = mean + swing * Math.sin((2 * Math.PI * (timeMs - ANCHOR_MS)) / cycleMs);
    rows.push(`${new Date(timeMs).toISOString()},${rate.toFixed(8)},yes`);
  }
  writeFileSync(file, `${rows.join("\n")}\n`);
}

function madeUpCandles(symbol: string, { intervalMs, fromMs, toMs }: CandleSpan): ExchangeCandle[] {
  const { referencePrice: price, tick, lot } = instrumentOf(symbol);
  const walk = new MadeUpPast(symbol, { timeMs: ANCHOR_MS, price });
  const rounded = (value: number, step: string): number => Number(value.toFixed(decimalGrid(step).scale));
  return Array.from({ length: Math.ceil((toMs - fromMs) / intervalMs) }, (_, at) => {
    const openMs = fromMs + at * intervalMs;
    const { prices, turnover } = walk.candle(openMs, openMs + intervalMs);
    const [open, high, low, close] = prices.map((each) => rounded(each, tick));
    return { openMs, open, high, low, close, volume: rounded(turnover / close, lot) };
  });
}
