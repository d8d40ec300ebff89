import { existsSync } from "node:fs";
import { join } from "node:path";
import { rowsOf } from "../../results/performance/sources/session-record.ts";
import type { EquityRow } from "../../results/summary/session-results.ts";
import { RESULT_FILES } from "../../results/summary/session-results.ts";

const POINTS_MAX = 600;

/** The rows of one of a desk's result files; none if it has not been written. */
export function resultRows<Row>(folder: string, file: keyof typeof RESULT_FILES): AsyncIterable<Row> | Row[] {
  const path = join(folder, RESULT_FILES[file]);
  return existsSync(path) ? rowsOf<Row>(path) : [];
}

/** A few hundred valuations, evenly spread in time, with the first and the last. */
export async function sampledEquity(folder: string, spanNs: number): Promise<EquityRow[]> {
  const bySlot = new Map<number, EquityRow>();
  for await (const row of resultRows<EquityRow>(folder, "equity"))
    if (Number.isFinite(Number(row.profit)))
      bySlot.set(bySlot.size === 0 ? -1 : Math.floor((row.timeNs / spanNs) * POINTS_MAX), row);
  return [...bySlot.values()];
}
