import { DAY_MS, HOUR_MS, intervalText } from "../time/bar-time.ts";
import type { Stamps } from "./stamps.ts";

/** What a table says about when its rows were known. */
export interface TableTimes {
  readonly times: Stamps;
  readonly knownAt: Stamps | undefined;
  readonly areCandles: boolean;
  readonly delayMs: number;
}

/** When each row counts, and that rule in words. */
export function knownTimes({ times, knownAt, areCandles, delayMs }: TableTimes): {
  knownMs: Float64Array;
  rule: string;
} {
  const stepMs = usualStepMs(times.startMs);
  // The end of a day closes a daily candle, also when clocks change.
  const isDaily = stepMs === DAY_MS && times.spans.has("day");
  const candleMs = areCandles && !isDaily ? stepMs : 0;
  let unstated = 0;
  const knownMs = times.endMs.map((endMs, row) => {
    const statedMs = knownAt?.endMs[row] ?? NaN;
    if (!Number.isNaN(statedMs)) return statedMs + delayMs;
    unstated++;
    return Math.max(endMs, times.startMs[row] + candleMs) + delayMs;
  });

  const byTime = candleMs > 0 ? `the close of its candle of ${intervalText(candleMs)}` : momentText(times, "its");
  const moment = knownAt === undefined ? byTime : momentText(knownAt, "its known_at");
  const sentences = [
    `The strategy sees each row from ${moment}${delayMs > 0 ? `, plus a delay of ${intervalText(delayMs)}` : ""}.`,
  ];
  if (knownAt !== undefined && unstated > 0)
    sentences.push(`Rows with an empty known_at (${unstated}) count from ${byTime.replaceAll("its", "their")}.`);
  sentences.push(...new Set([...times.assumptions, ...(knownAt?.assumptions ?? [])]));
  const isUnaided = knownAt === undefined && delayMs + candleMs === 0;
  if (isUnaided && times.spans.has("day") && stepMs >= 7 * DAY_MS)
    sentences.push(
      "Weekly and monthly figures mostly come out later than their date: if these do, add known_at or --extra-delay.",
    );
  const areInstants = times.spans.has("instant") && times.spans.size === 1;
  if (isUnaided && areInstants && stepMs >= 60_000 && stepMs < DAY_MS && times.startMs.every((ms) => ms % stepMs === 0))
    sentences.push(`If a row sums up the period that begins at its time, add --extra-delay ${intervalText(stepMs)}.`);
  // JSON and Unix times keep no zone.
  if (isUnaided && areInstants && Math.abs(stepMs - DAY_MS) <= HOUR_MS)
    sentences.push("If these times are the midnights of another zone and stand for dates, name it with --time-zone.");
  return { knownMs, rule: sentences.join(" ") };
}

function momentText({ spans }: Stamps, whose: string): string {
  const moments = [...spans]
    .sort()
    .map((span) => (span === "instant" ? `${whose} time` : `the end of ${whose} ${span}`));
  return moments.join(" or, where it has one, from ") || `${whose} time`;
}

/** The median step between different times; 0 without one. */
function usualStepMs(timeMs: Float64Array): number {
  const sorted = timeMs.filter((ms, at) => ms !== timeMs[at - 1]).sort();
  const steps = sorted
    .map((ms, at) => ms - sorted[at - 1])
    .filter((ms) => ms > 0)
    .sort();
  return steps.at((steps.length - 1) >> 1) ?? 0;
}
