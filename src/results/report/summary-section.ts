import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";
import { countText } from "../../core/grouped.ts";
import type { TextTable } from "./table.ts";

/** A part of a run's summary in words, for the terminal and for the page. */
export interface SummarySection {
  readonly title: string;
  /** What it is about: charts of the same subject belong to it. */
  readonly subject?: string;
  readonly tables: readonly TextTable[];
}

/** Counts by name: `reconciling 10, position 125`. */
export function countsText(counts: Readonly<Record<string, number>>): string {
  const entries = Object.entries(counts);
  return entries.length === 0 ? "none" : entries.map(([what, count]) => `${what} ${countText(count)}`).join(", ");
}

/** A time, rounded to the millisecond for readability. */
export function timeText(ns: Nanos): string {
  return formatDuration(Math.round(ns / NS_PER_MILLISECOND) * NS_PER_MILLISECOND);
}
