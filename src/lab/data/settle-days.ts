import { DAY_MS } from "../../core/bar-interval.ts";
import { followsRules, Rules } from "../../core/rules.ts";
import { type Spacing, spacingOf } from "./bar-spacing.ts";
import type { BarOptions, SeriesTerms } from "./bar-types.ts";
import { type DailyStamps, dailyStampsOf } from "./daily-stamps.ts";
import type { Reading } from "./readings.ts";
import { type Block, blocksOf, RowSlot, someTime, type Spool } from "./row-spool.ts";
import { sessionHoursOf } from "./session-hours.ts";
import { isCoin } from "./symbol-names.ts";
import { calendarOf } from "./time-zones.ts";

interface Rows {
  readonly intervalMs: number;
  /** That of the file, or the stated one. */
  readonly timeZone: string | undefined;
  readonly stated: SeriesTerms;
  readonly hasWeekends: Spacing["hasWeekends"] | undefined;
}

/** What sorted rows show of their market's trading days. `startOf` is given where their times have to move. */
export function settleDays(
  spool: Spool,
  reading: Reading,
  rows: Rows,
  options: BarOptions,
): Partial<DailyStamps> | undefined {
  const { intervalMs, timeZone } = rows;
  const { rules, stamps } = options;
  if (!followsRules(rules, Rules.tradingDays) || intervalMs > DAY_MS) return undefined;
  const hasWeekends = isCoin(reading.symbol) || (rows.hasWeekends ?? spacingOf(spool).hasWeekends);
  const isZoneStated = rows.stated.timeZone !== undefined;
  const likelyZone = isZoneStated ? timeZone : (options.timeZone ?? timeZone);
  const market = { intervalMs, timeZone: likelyZone, hasWeekends, isZoneStated };
  if (intervalMs < DAY_MS) return hasWeekends ? undefined : { session: sessionHoursOf(blocksOf(spool), market) };

  const calendar = calendarOf(timeZone);
  const hasTimeOfDay = (timeMs: number): boolean => (timeMs + calendar.offsetMs(timeMs)) % DAY_MS !== 0;
  if (stamps === "open" || !someTime(spool, hasTimeOfDay)) return undefined;
  const times = Array.from(blocksOf(spool), (block) => [...block[RowSlot.time]]).flat();
  const daily = dailyStampsOf(times, market);
  if (daily !== undefined) reading.assumptions.add(daily.note);
  return daily;
}

/** Daily rows that open the evening before, at the midnights of their dates: so a Friday's absence is no Thursday's. */
export function* byDate(blocks: Iterable<Block>, eveMs: number): Iterable<Block> {
  for (const block of blocks) {
    const times = block[RowSlot.time];
    yield eveMs === 0
      ? block
      : block.with(
          RowSlot.time,
          times.map((timeMs) => timeMs + eveMs),
        );
  }
}
