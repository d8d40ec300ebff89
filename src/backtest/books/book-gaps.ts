import { formatDuration } from "../../core/duration.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { plural } from "../../core/figure-text.ts";
import type { Finding } from "../../model/finding.ts";
import { type Period, type RecordedBook, wholePeriodsOf } from "./recorded-book.ts";

/** Recordings of several markets never begin or end at quite the same time. */
const SLACK_MS = 10_000;

/** @param books by symbol. A gap is also the time in which only other markets have a book. */
export function gapFindings(books: ReadonlyMap<string, RecordedBook>): Finding[] {
  const markets = Array.from(books, ([symbol, book]) => ({ symbol, periods: wholePeriodsOf(book) }));
  const run = {
    fromMs: Math.min(...markets.map(({ periods }) => periods.at(0)?.fromMs ?? Infinity)),
    toMs: Math.max(...markets.map(({ periods }) => periods.at(-1)?.toMs ?? -Infinity)),
  };
  const sentences = markets.flatMap(({ symbol, periods }) => {
    const gaps = periods.length === 0 ? [] : gapsOf(periods, run);
    if (gaps.length === 0) return [];
    const [longest] = gaps.toSorted((a, b) => lengthOf(b) - lengthOf(a));
    const total = formatDuration(1e6 * sum(gaps.map(lengthOf)));
    const place = `${gaps.length > 1 ? " in all, the longest" : ","} from ${timeText(longest.fromMs)} to ${timeText(longest.toMs)}`;
    return `The book of ${symbol} has ${plural(gaps.length, "gap")} of ${total}${place}.`;
  });
  if (sentences.length === 0) return [];
  const sentence = `${sentences.join(" ")} Resting orders end at a gap, nothing fills in it, and positions are held through it.`;
  return [{ check: "gaps in the book", severity: "warning", sentence }];
}

function gapsOf(periods: readonly Period[], run: Period): Period[] {
  const inner = periods
    .slice(1)
    .map(({ fromMs }, at) => ({ fromMs: Math.min(periods[at].toMs, fromMs), toMs: fromMs }));
  const before = { fromMs: run.fromMs, toMs: periods[0].fromMs };
  const after = { fromMs: periods[periods.length - 1].toMs, toMs: run.toMs };
  return [...inner, ...[before, after].filter((gap) => lengthOf(gap) > SLACK_MS)];
}

function lengthOf({ fromMs, toMs }: Period): number {
  return toMs - fromMs;
}
