import { namesText } from "../../core/names-text.ts";
import type { BarFacts, Funding, RateOverrules } from "../../data/bar-types.ts";
import { dataFinding, readingNote } from "../../data/checks/data-findings.ts";
import { furtherNames } from "../../data/own/further-values.ts";
import { holesIn, holeText } from "../../data/funding/rate-checks.ts";
import { isRateColumn } from "../../data/funding/rate-columns.ts";
import type { SpooledBars } from "../../data/series/spooled-bars.ts";
import type { Finding, RoundTrip, TrackRecord } from "../../runs/performance/track-record.ts";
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

/** Says so where rates lie beside the candles, or options describe rates, and nothing is paid. */
export function unpaidFindings(
  traded: readonly SpooledBars[],
  funding: Funding | undefined,
  { fundingUnit, fundingIntervalMs, fundingColumns, fundingTimeZone }: RateOverrules,
): Finding[] {
  const findings: Finding[] = [];
  const unpaid = traded.filter(({ symbol }) => fundingOf(funding, symbol) === undefined);
  const columns = new Set(unpaid.flatMap(({ source }) => furtherNames(source.further).filter(isRateColumn)));
  if (columns.size > 0)
    findings.push(
      readingNote(
        `No funding was paid at the rates in the column ${namesText([...columns])}: to pay them, give the same file as --funding too.`,
      ),
    );
  if (funding === undefined && (fundingUnit ?? fundingIntervalMs ?? fundingColumns ?? fundingTimeZone) !== undefined)
    findings.push(dataFinding("warning", "Options say how to read funding rates, but there are none: give --funding."));
  return findings;
}
