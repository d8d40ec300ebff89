import type { DatedValues } from "../../agents/own-data/as-of-column.ts";
import type { SeriesRow, SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";

/** The latest rows are all kept, because their gaps say when a series is stale. */
const RECENT_ROWS = 200;

/** The rows that a window's closes or any later time can see, in the order in which they count. */
export function rowsFor(rows: readonly SeriesRow[], { fromMs, gridMs, nowMs }: SeriesWindow): SeriesRow[] {
  const steps: SeriesRow[] = [];
  for (const row of rows.toSorted((a, b) => a[1] - b[1] || a[0] - b[0]))
    if (row[0] >= (steps.at(-1)?.[0] ?? -Infinity)) steps.push(row);

  const firstRecent = steps.findLastIndex(([, knownMs]) => knownMs <= nowMs) - RECENT_ROWS;
  const closeOf = ([, knownMs]: SeriesRow): number => Math.ceil(Math.max(knownMs, fromMs) / gridMs);
  const needed = new Set<SeriesRow>();
  let original = steps[0];
  for (const [at, row] of steps.entries()) {
    if (row[0] !== original[0]) original = row;
    // The age of a revision counts from its original.
    if (at >= firstRecent || closeOf(row) < closeOf(steps[at + 1])) needed.add(original).add(row);
  }
  return [...needed];
}

/** What a file's rows add to the kept ones. Each counts from its rule's time, but not before its arrival. */
export function newsAmong(arrived: readonly SeriesRow[], kept: readonly SeriesRow[], arrivalMs: number): SeriesRow[] {
  const newestMs = newestTimeAt(kept, arrivalMs);
  const byTime = new Map(arrived.map(([timeMs]) => [timeMs, new Map<number, number>()]));
  for (const [timeMs, knownMs, value] of kept) byTime.get(timeMs)?.set(knownMs, value);

  const news: SeriesRow[] = [];
  for (const [timeMs, ruleMs, value] of arrived) {
    const versions = byTime.get(timeMs);
    if (versions === undefined || timeMs < newestMs) continue;
    const knownMs = Math.max(ruleMs, arrivalMs);
    const knownTimes = [...versions.keys()];
    const standingMs = knownTimes.reduce((latest, ms) => (ms <= knownMs ? Math.max(latest, ms) : latest), -Infinity);
    if (versions.get(standingMs) === value) continue;
    // A version that still waits must not undo this correction when its time comes.
    for (const ms of [knownMs, ...knownTimes.filter((each) => each > knownMs)]) {
      versions.set(ms, value);
      news.push([timeMs, ms, value]);
    }
  }
  return news;
}

/** The time that the newest row is about, of those that count at `nowMs`. Older rows can never count again. */
export function newestTimeAt(rows: readonly SeriesRow[], nowMs: number): number {
  return rows.reduce((newest, row) => (row[1] <= nowMs ? Math.max(newest, row[0]) : newest), -Infinity);
}

export function datedValues(rows: readonly SeriesRow[]): DatedValues {
  return { timeMs: rows.map((row) => row[0]), knownMs: rows.map((row) => row[1]), values: rows.map((row) => row[2]) };
}
