import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { ln } from "../../core/portable-math.ts";
import { mean, quantile, sum } from "../../core/statistics/descriptive.ts";
import type { Bars } from "../../data/bars.ts";
import { sortedOf, typicalOf } from "./classes.ts";

const CANDLES_MIN = 30;
/** Older candles tell of another market. */
const RECENT_MS = 365 * DAY_MS;
/** Fewer sessions show no pattern, and fewer candles in one show no volatility of their own. */
const SESSIONS_MIN = 10;
const SESSION_CANDLES_MIN = 6;

/** What candles show of a market. */
export interface CandleFacts {
  readonly price: number;
  readonly startMs: number;
  readonly dayMs: number;
  /** Of the logarithm of the price, in a second of trading. */
  readonly variance: number;
  /** Undefined where the candles have no volumes. */
  readonly turnoverPerSecond: number | undefined;
  /** Volatilities of single days, as multiples of the whole. */
  readonly dayScales: readonly number[];
  /** The turnover of each part of the day, as a multiple of the mean. */
  readonly pattern: { readonly partMs: number; readonly shares: readonly number[] };
  readonly notes: readonly string[];
}

interface Candle {
  readonly openMs: number;
  close: number;
  /** Logarithm of the close over the one before. */
  move: number;
  turnover: number;
}

/** @throws {UserError} for too few candles, or prices that stand still or are not above 0 */
export function candleFactsOf(bars: Bars, file: string): CandleFacts {
  const stepMs = Math.max(MINUTE_MS, bars.intervalMs);
  const candles = recentCandles(bars, stepMs, file);
  if (candles.length < CANDLES_MIN) {
    const what = bars.intervalMs < MINUTE_MS ? "minutes with trades" : "candles";
    throw new UserError(
      `${file} is too short to fit a twin: it has ${candles.length} ${what}, and a fit needs ${CANDLES_MIN}`,
    );
  }
  const [first, last] = [candles[0], candles[candles.length - 1]];
  const facts = stepMs >= DAY_MS ? factsOfDays(candles, stepMs) : factsOfSessions(candles, stepMs);
  if (!(facts.variance > 0)) throw new UserError(`${file}: the price never moves, so there is no volatility to fit`);
  const dates = [first, last].map(({ openMs }) => new Date(openMs).toISOString().slice(0, 10));
  return {
    ...facts,
    price: last.close,
    turnoverPerSecond: facts.turnoverPerSecond || undefined,
    notes: [`Fitted to ${dates.join(" to ")}: a twin uses the last year. It begins at the last close.`, ...facts.notes],
  };
}

function recentCandles(bars: Bars, stepMs: number, file: string): Candle[] {
  const fromMs = bars.lastMs - Math.max(RECENT_MS, 2 * CANDLES_MIN * stepMs);
  const actions = new Map(bars.actions?.map((action) => [action.timeMs, action]));
  const candles: Candle[] = [];
  for (const { openMs: times, close: closes, volume } of bars.chunks()) {
    for (const [index, timeMs] of times.entries()) {
      if (timeMs < fromMs) continue;
      const close = closes[index];
      if (close <= 0)
        throw new UserError(
          `${file}: a twin needs prices above 0, found ${close} at ${new Date(timeMs).toISOString()}`,
        );
      const { split = 1, dividend = 0, rollGap = 0 } = actions.get(timeMs) ?? {};
      const move = ln((close + dividend) / ((candles.at(-1)?.close ?? close) / split + rollGap));
      const openMs = timeMs - (timeMs % MINUTE_MS);
      if (candles.at(-1)?.openMs !== openMs) candles.push({ openMs, close, move: 0, turnover: 0 });
      const candle = candles[candles.length - 1];
      candle.close = close;
      candle.move += move;
      candle.turnover += close * (volume[index] || 0);
    }
  }
  return candles;
}

function factsOfDays(candles: readonly Candle[], stepMs: number): Omit<CandleFacts, "price"> {
  const weekdays = new Set(candles.map(({ openMs }) => new Date(openMs).getUTCDay()));
  const isShare = stepMs === DAY_MS && weekdays.size < 7;
  const dayMs = isShare ? 6.5 * HOUR_MS : DAY_MS;
  const seconds = ((stepMs / DAY_MS) * dayMs) / 1_000;
  return {
    startMs: isShare ? 9.5 * HOUR_MS : 0,
    dayMs,
    variance: varianceOf(candles) / seconds,
    turnoverPerSecond: mean(candles.map(({ turnover }) => turnover)) / seconds,
    dayScales: scalesOf([...Map.groupBy(candles, (_, index) => Math.floor(index / 10)).values()]),
    pattern: { partMs: dayMs, shares: [1] },
    notes: [
      `Assumed: a day's whole move and volume are spread evenly over ${isShare ? "6.5 hours from 09:30" : "24 hours"}.`,
    ],
  };
}

function factsOfSessions(candles: readonly Candle[], stepMs: number): Omit<CandleFacts, "price"> {
  const sessions: Candle[][] = [];
  for (const [index, candle] of candles.entries()) {
    const isOver = (session: Candle[]): boolean =>
      candle.openMs - session[0].openMs >= DAY_MS || candle.openMs - candles[index - 1].openMs >= stepMs + 4 * HOUR_MS;
    if (index === 0 || isOver(sessions[sessions.length - 1])) sessions.push([]);
    sessions[sessions.length - 1].push(candle);
  }
  const spans = sessions.map((session) => session[session.length - 1].openMs - session[0].openMs + stepMs);
  const dayMs = Math.min(DAY_MS, Math.round(quantile(spans, 0.75) ?? 0));
  const partMs = Math.max(stepMs, HOUR_MS / 2);
  const parts = Array.from({ length: sessions.length < SESSIONS_MIN ? 1 : Math.ceil(dayMs / partMs) }, () => 0);
  for (const session of sessions)
    for (const { openMs, turnover } of session)
      parts[Math.min(parts.length - 1, Math.floor((openMs - session[0].openMs) / partMs))] += turnover;
  const squares = sum(sessions.flatMap((session) => session.slice(1)).map(({ move }) => move * move));
  return {
    startMs: sessions[sessions.length - 1][0].openMs % DAY_MS,
    dayMs,
    variance: (1_000 * squares) / (sum(spans) - sessions.length * stepMs),
    turnoverPerSecond: (1_000 * sum(parts)) / sum(spans),
    dayScales: scalesOf(sessions),
    pattern: { partMs, shares: sum(parts) > 0 ? parts.map((part) => part / mean(parts)) : [1] },
    notes:
      dayMs < DAY_MS && sessions.length > 1 ? ["Moves between sessions are left out: the twin has no nights."] : [],
  };
}

function scalesOf(groups: readonly (readonly Candle[])[]): number[] {
  const variances = groups.filter(({ length }) => length >= SESSION_CANDLES_MIN).map((group) => varianceOf(group));
  const typical = typicalOf(sortedOf(variances), 50);
  return variances.length >= SESSIONS_MIN && mean(typical) > 0
    ? typical.map((each) => Math.sqrt(each / mean(typical)))
    : [1];
}

function varianceOf(candles: readonly Candle[]): number {
  return mean(candles.slice(1).map(({ move }) => move * move));
}
