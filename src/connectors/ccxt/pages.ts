import { DAY_MS } from "../../core/bar-interval.ts";
import { repeatedPage } from "../repeated-page.ts";

/** Follows cursors to the last page. A row that an earlier page has had is dropped, since new rows shift the pages. */
export async function allPages<Row>(
  page: (cursor: string | undefined) => Promise<{ readonly rows: readonly Row[]; readonly next: string | undefined }>,
): Promise<Row[]> {
  const all: Row[] = [];
  const seen = new Set<string>();
  for (let cursor: string | undefined; ;) {
    const { rows, next = "" } = await page(cursor);
    const newRows = rows.filter((row) => !seen.has(JSON.stringify(row)));
    all.push(...newRows);
    if (rows.length === 0 || next === "") return all;
    if (newRows.length === 0 || next === cursor) throw repeatedPage();
    for (const row of newRows) seen.add(JSON.stringify(row));
    cursor = next;
  }
}

/** Both ends are included; the last period has no end. */
export type Period = readonly [sinceMs: number, untilMs: number | undefined];

/** Cuts the time up to now into periods that an exchange accepts, with a margin for the time that reading takes. */
export function periodsOf({ sinceMs, nowMs, days }: Readonly<Record<"sinceMs" | "nowMs" | "days", number>>): Period[] {
  const stepMs = Math.floor(0.95 * days * DAY_MS);
  const periods: Period[] = [];
  let fromMs = sinceMs;
  for (; fromMs + stepMs < nowMs; fromMs += stepMs) periods.push([fromMs, fromMs + stepMs - 1]);
  return [...periods, [fromMs, undefined]];
}

interface TimedRow {
  readonly id?: string | undefined;
  readonly side?: string | undefined;
  readonly timestamp?: number | undefined;
}

/** Reads all rows of some periods. A full page may hold the oldest rows or the newest, so both sides of it are read. */
export async function allInPeriods<Row extends TimedRow>(
  periods: readonly Period[],
  limit: number,
  page: (period: Period) => Promise<readonly Row[]>,
): Promise<Row[]> {
  const all = new Map<string, Row>();
  const due = [...periods];
  for (const [sinceMs, untilMs] of due) {
    const rows = await page([sinceMs, untilMs]);
    const known = all.size;
    for (const row of rows) all.set(`${row.id} ${row.side}`, row);
    if (rows.length < limit) continue;
    if (all.size === known) throw repeatedPage();
    const times = rows.map(({ timestamp }) => timestamp ?? sinceMs);
    due.push([sinceMs, Math.min(...times)], [Math.max(...times), untilMs]);
  }
  return [...all.values()];
}
