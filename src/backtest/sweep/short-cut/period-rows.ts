import type { Candles } from "../../../agents/strategy/tables/table-rows.ts";
import { assert } from "../../../core/assert.ts";
import { firstFrom } from "../../../core/first-from.ts";
import type { BarChunk, Bars } from "../../../data/bar-types.ts";
import type { Calendar } from "../../../runs/performance/calendar.ts";
import { BarCursor } from "../../engine/bar-cursor.ts";

/** A table's candles as one chunk. The rows from before the period have only their openings and prices. */
export interface PeriodRows extends BarChunk {
  readonly closeMs: Float64Array;
  /** For each row, the last one of its day. */
  readonly lastOfDay: Int32Array;
}

/** By the opening times of candles, which the runs of a sweep share. */
const known = new WeakMap<Float64Array, { readonly calendar: Calendar; readonly rows: PeriodRows }>();

export function periodRowsOf({ openMs, columns }: Candles, bars: Bars, calendar: Calendar): PeriodRows {
  const last = known.get(openMs);
  if (last?.calendar === calendar) return last.rows;
  const [open, high, low, close] = ["open", "high", "low", "close"].flatMap((name) => columns.get(name) ?? []);
  // The venue tells an unknown volume from none, which the table's candles do not.
  const volume = new Float64Array(openMs.length);
  const closeMs = new Float64Array(openMs.length);
  const cursor = new BarCursor(bars, -Infinity);
  const firstRow = firstFrom(openMs, cursor.openMs);
  for (let row = firstRow; row < openMs.length; row++, cursor.next()) {
    assert(openMs[row] === cursor.openMs, "each bar has its row");
    volume[row] = cursor.volume;
    closeMs[row] = cursor.closeMs;
  }

  const lastOfDay = new Int32Array(openMs.length);
  for (let first = firstRow, end = first + 1; first < closeMs.length; first = end++) {
    // A close at midnight belongs to the day that ends then.
    const { endMs } = calendar.dayOf(closeMs[first] - 1);
    while (end < closeMs.length && closeMs[end] <= endMs) end++;
    lastOfDay.fill(end - 1, first, end);
  }
  const rows = { openMs, closeMs, open, high, low, close, volume, lastOfDay };
  known.set(openMs, { calendar, rows });
  return rows;
}
