import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import type { BarFacts, Funding, RateOverrules } from "../../data/bar-types.ts";
import { holesIn, holeText } from "../../data/funding/rate-checks.ts";
import type { RoundTrip, TrackRecord } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import { fundingOf } from "./funding-by-symbol.ts";

/** Names the holes in the rates within a run's period. Only one in which a position was held has changed a payment. */
export function holeFindings(
  funding: Funding | undefined,
  series: readonly BarFacts[],
  record: TrackRecord,
): Finding[] {
  const holes = series.flatMap(({ symbol, firstMs, lastMs }) =>
    holesIn(fundingOf(funding, symbol)?.timeMs ?? new Float64Array())
      .filter(({ beforeMs }) => beforeMs > Math.max(record.startMs, firstMs))
      .filter(({ afterMs }) => afterMs < Math.min(record.endMs, lastMs))
      .map((hole) => ({ ...hole, symbol })),
  );
  if (holes.length === 0) return [];
  const trades = Map.groupBy([...record.trades, ...record.openTrades], ({ instrument }) => instrument);
  const byWeight = Map.groupBy(
    holes.toSorted((a, b) => b.beforeMs - b.afterMs - (a.beforeMs - a.afterMs)),
    ({ symbol, afterMs, beforeMs }) =>
      trades.get(symbol)?.some(({ entryMs, exitMs }) => entryMs < beforeMs && exitMs > afterMs) === true,
  );
  return Array.from(byWeight, ([wasHeld, alike]): Finding => {
    const places = namesText(alike.map((hole) => `${series.length > 1 ? `for ${hole.symbol} ` : ""}${holeText(hole)}`));
    const effect = wasHeld
      ? "A position was held then, and paid nothing: complete the rates, or test another period."
      : "No position was held then, but a strategy that reads the rates saw none.";
    const sentence = `Funding rates are missing ${places}. ${effect}`;
    return { check: "funding", severity: wasHeld ? "warning" : "note", sentence };
  });
}

/** Whether a position was held when the payment before the first rate, or the one after the last, would have been due. */
export function isHeldBeyond(timeMs: Float64Array, symbol: string, { trades, openTrades }: TrackRecord): boolean {
  const last = timeMs.length - 1;
  const duesMs = [2 * timeMs[0] - timeMs[1], 2 * timeMs[last] - timeMs[last - 1]];
  const isHeld = ({ instrument, entryMs, exitMs }: RoundTrip): boolean =>
    instrument === symbol && duesMs.some((dueMs) => entryMs < dueMs && dueMs < exitMs);
  return trades.some(isHeld) || openTrades.some(isHeld);
}

/** @throws {UserError} if options describe funding rates, and there are none */
export function checkRatesDescribed(
  funding: Funding | undefined,
  { fundingUnit, fundingIntervalMs, fundingColumns, fundingTimeZone }: RateOverrules,
): void {
  if (funding === undefined && (fundingUnit ?? fundingIntervalMs ?? fundingColumns ?? fundingTimeZone) !== undefined)
    throw new UserError("options say how to read funding rates, but there are none: give --funding, or leave them out");
}
