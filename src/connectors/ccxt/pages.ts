import { DAY_MS } from "../../core/bar-interval.ts";

/** Follows cursors to the last page. */
export async function allPages<Row>(
  page: (cursor: string | undefined) => Promise<{ readonly rows: readonly Row[]; readonly next: string | undefined }>,
): Promise<Row[]> {
  const all: Row[] = [];
  for (let cursor: string | undefined; ;) {
    const { rows, next = "" } = await page(cursor);
    all.push(...rows);
    if (rows.length === 0 || next === "") return all;
    if (next === cursor) throw new Error("the exchange repeats a page, so the list is incomplete");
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
    if (all.size === known) throw new Error("the exchange repeats a page, so the list is incomplete");
    const times = rows.map(({ timestamp }) => timestamp ?? sinceMs);
    due.push([sinceMs, Math.min(...times)], [Math.max(...times), untilMs]);
  }
  return [...all.values()];
}
