import { DAY_MS, HOUR_MS, intervalText, timeText, WEEK_MS } from "./bar-time.ts";
import { counted, type DefectLog } from "./defects.ts";
import { type Block, blocksOf, copyRow, ROW_SLOTS, RowSlot, type Spool, SpoolWriter } from "./row-spool.ts";

/** Distinct steps that are counted. Regular candles have a handful. */
const STEPS_MAX = 10_000;
/** 1970-01-03 was a Saturday. */
const SATURDAY_MS = 2 * DAY_MS;

/** How sorted candles are spaced. */
export interface Spacing {
  readonly intervalMs: number;
  /** The step from one session's last candle to the next session's first; the interval without a daily break. */
  readonly nightMs: number;
  readonly hasWeekends: boolean;
  readonly isEven: boolean;
}

export function spacingOf(spool: Spool): Spacing {
  const steps = new Map<number, { count: number }>();
  let [firstMs, lastMs, lastStep, saturdayRows] = [NaN, NaN, NaN, 0];
  let tally = { count: 0 };
  for (const [times] of blocksOf(spool)) {
    if (Number.isNaN(firstMs)) firstMs = times[0];
    for (let i = 0; i < times.length; i++) {
      const isFridayToMonday = times[i] - lastMs === 3 * DAY_MS && new Date(lastMs).getUTCDay() === 5;
      const step = isFridayToMonday ? DAY_MS : times[i] - lastMs;
      if (step !== lastStep) {
        tally = steps.get(step) ?? { count: 0 };
        if (step > 0 && steps.size < STEPS_MAX) steps.set(step, tally);
      }
      tally.count++;
      lastStep = step;
      lastMs = times[i];
      if (Math.floor((lastMs - SATURDAY_MS) / DAY_MS) % 7 === 0) saturdayRows++;
    }
  }
  const ranked = [...steps].sort(([a, x], [b, y]) => y.count - x.count || a - b);
  const intervalMs = ranked.at(0)?.[0] ?? 0;
  const nightsMin = Math.max(2, (lastMs - firstMs) / DAY_MS / 3);
  const night = ranked.find(
    ([step, { count }]) => step > Math.max(intervalMs, HOUR_MS) && step < DAY_MS && count >= nightsMin,
  );
  return {
    intervalMs,
    nightMs: night?.[0] ?? intervalMs,
    // Friday's session may reach a little into Saturday in UTC.
    hasWeekends: saturdayRows > spool.count / 25,
    isEven: ranked.every(([step]) => step % intervalMs === 0),
  };
}

/** Rounds stamps that are seconds off their interval, provided that this leaves one candle in each. */
export function alignRows(spool: Spool, { intervalMs, isEven }: Spacing, log: DefectLog): Spool {
  if (isEven) return spool;
  const writer = new SpoolWriter();
  const row = new Float64Array(ROW_SLOTS);
  let first: Float64Array | undefined;
  let [moved, lastMs] = [0, NaN];
  for (const block of blocksOf(spool)) {
    for (let i = 0; i < block[0].length; i++) {
      copyRow(block, i, row);
      const rounded = Math.round(row[RowSlot.time] / intervalMs) * intervalMs;
      if (rounded !== row[RowSlot.time] && Math.abs(rounded - row[RowSlot.time]) < 60_000) {
        first ??= row.slice();
        row[RowSlot.time] = rounded;
        moved++;
      }
      if (row[RowSlot.time] === lastMs) return spool;
      lastMs = row[RowSlot.time];
      writer.add(row);
    }
  }
  if (first === undefined) return spool;
  const detail = `${timeText(first[RowSlot.time])} is not a multiple of ${intervalText(intervalMs)}`;
  log.add("misaligned", first[RowSlot.position], () => detail, moved);
  return writer.finish();
}

/** Logs missing candles. Nights and weekends of a market that closes are not gaps; its holidays are. */
export function findGaps(blocks: Iterable<Block>, { intervalMs, nightMs, hasWeekends }: Spacing, log: DefectLog): void {
  const weekOf = (ms: number): number => Math.floor((ms - SATURDAY_MS - DAY_MS / 2) / WEEK_MS);
  let [gaps, missing, rows, position, lastMs] = [0, 0, 0, 0, NaN];
  let longest = { count: 0, afterMs: 0 };
  for (const { [RowSlot.time]: times, [RowSlot.position]: positions } of blocks) {
    rows += times.length;
    for (let i = 0; i < times.length; lastMs = times[i++]) {
      const step = times[i] - lastMs;
      if (!(step > intervalMs)) continue;
      const weekends = hasWeekends || intervalMs > DAY_MS || step < DAY_MS ? 0 : weekOf(times[i]) - weekOf(lastMs);
      const weekdayMs = step - weekends * 2 * DAY_MS;
      // Clocks change at weekends.
      if (weekends > 0 && weekdayMs <= nightMs + HOUR_MS) continue;
      const nights = weekdayMs < nightMs ? 0 : 1 + Math.floor((weekdayMs - nightMs) / DAY_MS);
      const count = Math.round((weekdayMs - nights * (nightMs - intervalMs)) / intervalMs) - 1;
      if (count <= 0) continue;
      if (gaps++ === 0) position = positions[i];
      if (count > longest.count) longest = { count, afterMs: lastMs };
      missing += count;
    }
  }
  if (gaps === 0) return;
  const percent = Number(((100 * missing) / (rows + missing)).toPrecision(2));
  const worst = `the longest is ${counted(longest.count, "candle")} after ${timeText(longest.afterMs)}`;
  log.add("gap", position, () => `${counted(missing, "candle")} missing (${percent} %), ${worst}`, gaps);
}
