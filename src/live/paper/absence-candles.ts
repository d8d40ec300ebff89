import type { Exchange } from "../../connectors/connector.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/bar-interval.ts";
import type { TimedCandle } from "./fills-in-candles.ts";

/** Older times are read in hours, so that a start after months takes seconds. */
const IN_MINUTES_MS = 7 * DAY_MS;

/**
 * The finished candles of a time in which a desk was away: minutes, and before them hours as far as it has no minutes.
 * @throws if the exchange does not have them all
 */
export async function candlesOfAbsence(
  candles: Exchange["candles"],
  symbol: string,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): Promise<TimedCandle[]> {
  if (candles === undefined) throw new Error("the exchange has no candles");
  let cut: string | undefined;
  const read = async (intervalMs: number, firstMs: number, endMs: number): Promise<TimedCandle[]> => {
    const span = { intervalMs, fromMs: floorTo(firstMs, intervalMs), toMs: floorTo(endMs, intervalMs) };
    cut = undefined;
    const found = span.fromMs < span.toMs ? await candles(symbol, span, (why) => (cut = why)) : [];
    return found.map((candle) => ({ ...candle, closeMs: candle.openMs + intervalMs }));
  };
  const minutesFromMs = Math.max(fromMs, toMs - IN_MINUTES_MS);
  const minutes = await read(MINUTE_MS, minutesFromMs, toMs);
  if (cut === undefined && minutesFromMs === fromMs) return minutes;

  const firstMinuteMs = minutes.at(0)?.openMs ?? toMs;
  const hours = await read(HOUR_MS, fromMs, Math.min(toMs, firstMinuteMs + HOUR_MS - 1));
  if (cut !== undefined) throw new Error(cut);
  const hoursEndMs = hours.at(-1)?.closeMs ?? 0;
  return [...hours, ...minutes.filter(({ openMs }) => openMs >= hoursEndMs)];
}

export function floorTo(ms: number, intervalMs: number): number {
  return Math.floor(ms / intervalMs) * intervalMs;
}
