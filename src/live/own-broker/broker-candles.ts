import { type CandleRow, finishedCandles } from "../../connectors/candle-pages.ts";
import type { CandleSpan, ExchangeCandle } from "../../connectors/connector.ts";
import { DAY_MS, HOUR_MS, intervalText, startOfBar } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { candlesAnswer } from "./answers.ts";
import type { BrokerFile } from "./broker-file.ts";

const MINUTE_MS = 60_000;
/** A length that the broker lacks is gathered from the longest of these that it has. */
const USUAL_LENGTHS_MS = [DAY_MS, HOUR_MS, 30 * MINUTE_MS, 15 * MINUTE_MS, 5 * MINUTE_MS, MINUTE_MS];
/** The most that one call is asked for. */
const ROWS_A_PAGE = 1_000;

class LackedLength extends Error {}

/** See `Exchange.candles`. @throws {UserError} if the broker has no candles from which these can be made */
export async function brokerCandles(file: BrokerFile, symbol: string, span: CandleSpan): Promise<ExchangeCandle[]> {
  const { intervalMs } = span;
  const shorter = USUAL_LENGTHS_MS.filter((ms) => ms < intervalMs && intervalMs % ms === 0);
  for (const rowMs of file.has("candles") ? [intervalMs, ...shorter] : []) {
    const read = (firstMs: number, lastMs: number): Promise<readonly CandleRow[]> =>
      pageOf(file, symbol, {
        intervalMs: rowMs,
        fromMs: firstMs,
        toMs: Math.min(lastMs + rowMs, firstMs + ROWS_A_PAGE * rowMs),
      });
    try {
      return await finishedCandles(span, { rowMs, rowsCovered: ROWS_A_PAGE, nowMs: file.nowMs(), read });
    } catch (error) {
      if (!(error instanceof LackedLength)) throw error;
    }
  }
  throw new UserError(
    `${file.name} has no candles of ${intervalText(intervalMs)}; on a desk its quotes count as trades`,
  );
}

async function pageOf(file: BrokerFile, symbol: string, span: CandleSpan): Promise<readonly CandleRow[]> {
  const rows = await file.ask("candles", [{ symbol, ...span }], candlesAnswer);
  if (rows === undefined || rows === null) throw new LackedLength();
  // Seconds would put every row before the span, where it is dropped.
  const inSeconds = rows.find(({ openMs }) => openMs < span.fromMs / 100);
  if (inSeconds !== undefined)
    throw file.mistake(`candles(): openMs: expected milliseconds since 1970, found ${inSeconds.openMs}`);
  // An hour from 09:30 is no part of the hour from 09:00.
  if (rows.some(({ openMs }) => startOfBar(openMs, span.intervalMs) !== openMs)) throw new LackedLength();
  return rows;
}
