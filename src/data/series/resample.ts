import { AN_INTERVAL, DAY_MS, intervalText, isInMonths, makesBars, parseInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import type { CalendarOptions } from "../../core/calendar.ts";
import { plural } from "../../core/figure-text.ts";
import { gridsOf } from "./bar-grids.ts";
import { findGaps, spacingOf } from "../time/bar-spacing.ts";
import { timeText } from "../time/bar-time.ts";
import type { Bars, CorporateAction } from "../bar-types.ts";
import { mergedActions } from "../adjustments/corporate-actions.ts";
import { eveMsOf } from "../time/daily-stamps.ts";
import { DefectLog, inherited } from "../checks/defects.ts";
import { daysOf, hoursText } from "../time/market-calendar.ts";
import { blocksOf, ROW_SLOTS, RowSlot, SpoolWriter } from "./row-spool.ts";
import { byDate } from "../time/settle-days.ts";
import { chunksOf, extentOf, type SpooledBars, spooledBars } from "./spooled-bars.ts";
import { calendarOf } from "../time/time-zones.ts";

const Slot = { ...RowSlot };

export interface Resampling {
  readonly interval: string;
  /** The zone whose midnight starts a day, whatever sessions the rows show. */
  readonly alignTo?: string | undefined;
  /** The same for rows that show no sessions. */
  readonly timeZone?: string | undefined;
}

/**
 * Merges trades or candles into the longer candles that a backtest would make of them. A period without data gets no
 * candle. A split or a dividend moves to the start of its candle, whose earlier prices then allow for it.
 * @throws {UserError} where the interval is malformed, or is not a multiple of the present one
 */
export function resample(bars: Bars, options: Resampling): SpooledBars {
  const { interval } = options;
  const lengthMs = parseInterval(interval);
  if (lengthMs === undefined) throw new UserError(`--interval: expected ${AN_INTERVAL}, found ${interval}`);
  if (bars.intervalMs > 0 && !makesBars(bars.intervalMs, lengthMs)) {
    throw new UserError(
      `--interval: expected a multiple of the file's ${intervalText(bars.intervalMs)}, found ${interval}`,
    );
  }
  // The interval of a file is a step between its rows.
  const intervalMs = isInMonths(lengthMs) ? Math.ceil(lengthMs / DAY_MS) * DAY_MS : lengthMs;
  const days = daysToFollow(bars, options);
  const calendar = calendarOf(days);
  const due = new Map(bars.actions?.map((action) => [action.timeMs, action]));
  const actions: CorporateAction[] = [];
  let restated = 0;
  const writer = new SpoolWriter();
  const row = new Float64Array(ROW_SLOTS);
  let [endMs, coveredMs, partial] = [-Infinity, 0, 0];
  const flush = (): void => {
    if (endMs === -Infinity) return;
    // Long sums collect binary noise.
    row[Slot.volume] = Number(row[Slot.volume].toPrecision(14));
    row[Slot.position]++;
    if (bars.intervalMs > 0 && coveredMs < endMs - row[Slot.time]) partial++;
    writer.add(row);
  };
  for (const { openMs, open, high, low, close, volume } of bars.chunks()) {
    for (let i = 0; i < openMs.length; i++) {
      const isFirst = openMs[i] >= endMs;
      if (isFirst) {
        flush();
        const period = calendar.periodOf(openMs[i], lengthMs);
        row.set([period.startMs, open[i], high[i], low[i], close[i], 0]);
        [endMs, coveredMs] = [period.endMs, 0];
      }
      const action = due.size === 0 ? undefined : due.get(openMs[i]);
      if (action !== undefined) {
        due.delete(openMs[i]);
        actions.push({ ...action, timeMs: row[Slot.time] });
        if (!isFirst) restate(row, action);
        restated += Number(!isFirst);
      }
      // The candle would show prices from after its close.
      if (bars.intervalMs < DAY_MS && openMs[i] + bars.intervalMs > endMs) {
        throw new UserError(
          `--interval: the candle of ${timeText(openMs[i])} UTC lies in two periods of ${interval}: use shorter candles`,
        );
      }
      row[Slot.high] = Math.max(row[Slot.high], high[i]);
      row[Slot.low] = Math.min(row[Slot.low], low[i]);
      row[Slot.close] = close[i];
      row[Slot.volume] += volume[i];
      coveredMs += bars.intervalMs;
    }
  }
  flush();
  const spool = writer.finish();
  const log = new DefectLog();
  const spacing = spacingOf(spool);
  const { symbol, lot, hasVolume, sha256, prices, formerly, hasClosesOnly } = bars;
  const zone = intervalMs < DAY_MS ? bars.timeZone : calendar.timeZone === "UTC" ? undefined : calendar.timeZone;
  const isOnEve = intervalMs >= DAY_MS && days.session !== undefined;
  const eveMs = isOnEve ? eveMsOf(bars.session) : 0;
  const holidays = findGaps(
    () => byDate(blocksOf(spool), eveMs),
    {
      ...spacing,
      symbol,
      timeZone: zone,
      intervalMs,
      nightMs: spacing.intervalMs === intervalMs ? spacing.nightMs : intervalMs,
    },
    log,
  );
  const { tick } = restated > 0 ? gridsOf(() => chunksOf(blocksOf(spool))) : bars;
  const origin = bars.kind === "trades" ? "trades" : `${intervalText(bars.intervalMs)} candles`;
  const hours = options.alignTo === undefined && bars.session !== undefined ? ` ${hoursText(days)}` : "";
  const note = `Resampled from ${origin} in ${calendar.timeZone}${hours}${partial > 0 ? `; ${plural(partial, "period")} only partly covered` : ""}.`;
  const notes = { defects: [...inherited(bars.defects), ...log.list()], assumptions: [...bars.assumptions, note] };
  if (restated > 0)
    notes.assumptions.push(
      `Prices before a split or a dividend within a candle were adjusted for it: ${plural(restated, "time")} in ${symbol}.`,
    );
  return spooledBars({
    spool,
    facts: {
      kind: "candles",
      symbol,
      intervalMs,
      ...extentOf(blocksOf(spool)),
      tick,
      lot,
      hasVolume,
      sha256,
      ...notes,
      actions: bars.actions && mergedActions(actions),
      prices,
      timeZone: zone,
      formerly,
      hasClosesOnly,
      ...(bars.madeUp !== undefined && { madeUp: bars.madeUp }),
      holidays,
      ...(bars.listed && { listed: bars.listed }),
      ...(bars.contract && { contract: bars.contract }),
    },
  });
}

function restate(row: Float64Array, { split, dividend }: CorporateAction): void {
  for (let slot = Slot.open; slot <= Slot.close; slot++)
    row[slot] = Number((row[slot] / split - dividend).toPrecision(14));
  row[Slot.volume] *= split;
}

function daysToFollow(bars: Bars, { alignTo, timeZone }: Resampling): CalendarOptions {
  if (alignTo === undefined && bars.session !== undefined) return daysOf({}, bars.session, bars.intervalMs);
  const zone = alignTo ?? timeZone ?? (bars.intervalMs >= DAY_MS ? bars.timeZone : undefined);
  return zone === undefined || zone === "UTC" ? {} : { timeZone: zone, shortBars: { from: "00:00" } };
}
