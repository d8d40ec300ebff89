import type { SeriesRow } from "../../desk/model/entries/own-data-entry.ts";
import { ROWS_A_PAGE, TEXTS_A_PAGE } from "../../desk-host/own-data/own-data-service.ts";
import type {
  HistoryAnswer,
  HistoryQuestion,
  NamesQuestion,
  NewsAnswer,
  NewsQuestion,
  SeriesName,
  SeriesReport,
} from "../../desk-host/own-data/own-data-service.ts";
import { newestTimeAt, rowsFor } from "../../desk-host/own-data/series-rows.ts";
import { failed, findSeries } from "./find-series.ts";
import type { SeriesFile } from "./series-file.ts";
import { textHistory, TextSubscription } from "./text-answers.ts";

/** A desk keeps the rows of a followed file that do not count yet, since the file may drop them. */
export const WAITING_ROWS_MAX = 200_000;
const REPORTS_A_PAGE = 100;

interface Subscription extends SeriesName {
  /** The values that the desk has been sent, by their time and then by the time from which they count. */
  readonly sent: Map<number, Map<number, number>>;
  /** Rows about earlier times can no longer count. */
  newestMs: number;
  /** The files' version, and the fault and notes, at the last look. */
  version: number;
  words: string;
}

/** Answers a desk's questions from its files, as they were last read. */
export class SeriesAnswers {
  readonly #files: readonly SeriesFile[];
  readonly #endMs: number | undefined;
  readonly #subscriptions = new Map<string, Subscription>();
  readonly #ofTexts = new Map<string, TextSubscription>();
  /** Histories with pages left, which must not shift when a file changes. */
  readonly #histories = new Map<string, SeriesReport>();
  readonly #unsent: NewsAnswer[number][] = [];

  /** @param endMs the end of a simulated run */
  constructor(files: readonly SeriesFile[], endMs?: number) {
    this.#files = files;
    this.#endMs = endMs;
  }

  history({ offset, ...question }: HistoryQuestion): HistoryAnswer {
    const key = JSON.stringify(question);
    let report = this.#histories.get(key);
    if (question.isText === true) report ??= textHistory(this.#files, question, this.#endMs);
    if (report === undefined) {
      const found = this.#find(question, question.window.nowMs);
      report = { ...found, rows: rowsFor(found.rows, question.window) };
    }
    const { rows, texts } = report;
    const end = offset + (texts === undefined ? ROWS_A_PAGE : TEXTS_A_PAGE);
    const hasMore = end < (texts ?? rows).length;
    if (hasMore) this.#histories.set(key, report);
    else this.#histories.delete(key);
    return { ...report, rows: rows.slice(offset, end), ...(texts && { texts: texts.slice(offset, end) }), hasMore };
  }

  names({ known }: NamesQuestion): string[] {
    const columns = this.#files.flatMap(({ tables }) => tables.flatMap((table) => [...table.columns]));
    const isWanted = ([name, { fault }]: (typeof columns)[number]): boolean =>
      fault === undefined || known.includes(name);
    const lost = this.#files.some(({ problem }) => problem !== undefined) ? known : [];
    return [...new Set([...columns.filter(isWanted).map(([name]) => name), ...lost])];
  }

  news({ added, nowMs }: NewsQuestion): NewsAnswer {
    for (const { id, ...wanted } of added) this.#subscribe(id, wanted);
    if (this.#unsent.length === 0) this.#gather(nowMs);
    let count = 0;
    for (let rows = 0; rows < ROWS_A_PAGE && count < Math.min(REPORTS_A_PAGE, this.#unsent.length); count++)
      rows += sizeOf(this.#unsent[count]);
    return this.#unsent.splice(0, count);
  }

  #subscribe(id: string, wanted: SeriesName): void {
    if (wanted.isText === true) {
      // The column may have been followed as numbers until its first row came.
      this.#subscriptions.delete(id);
      this.#ofTexts.set(id, new TextSubscription(this.#files, wanted));
    } else {
      this.#subscriptions.set(id, { ...wanted, sent: new Map(), newestMs: -Infinity, version: -1, words: "" });
    }
  }

  #gather(nowMs: number): void {
    const version = this.#files.reduce((sum, file) => sum + file.version, 0);
    for (const [id, subscription] of this.#ofTexts)
      for (const report of subscription.takeNews(version, nowMs)) this.#unsent.push({ id, ...report });
    for (const [id, subscription] of this.#subscriptions) {
      if (subscription.version === version) continue;
      const { rows: all, ...said } = this.#find(subscription, nowMs, subscription.newestMs);
      const rows = takeChanges(subscription, all, nowMs);
      const words = JSON.stringify(said);
      if (words !== subscription.words) this.#unsent.push({ id, ...said, rows: rows.splice(0, ROWS_A_PAGE) });
      while (rows.length > 0) this.#unsent.push({ id, ...said, notes: [], rows: rows.splice(0, ROWS_A_PAGE) });
      subscription.version = version;
      subscription.words = words;
    }
  }

  #find(series: SeriesName, nowMs: number, fromTimeMs?: number): SeriesReport {
    const found = findSeries(this.#files, series, fromTimeMs);
    const endMs = this.#endMs;
    if (endMs !== undefined) return { ...found, rows: found.rows.filter(([, knownMs]) => knownMs <= endMs) };
    const waiting = found.rows.filter(([, knownMs]) => knownMs > nowMs).length;
    if (waiting <= WAITING_ROWS_MAX) return found;
    return failed(`${series.name}: expected at most ${WAITING_ROWS_MAX} rows that do not count yet, found ${waiting}`);
  }
}

/** In rows of numbers. */
function sizeOf({ rows, texts = [] }: SeriesReport): number {
  return rows.length + texts.length * (ROWS_A_PAGE / TEXTS_A_PAGE);
}

/**
 * For each time with a changed row: the version that counts now, and those that wait. Rows that vanish and come back, as
 * in a rewrite, are no change.
 */
function takeChanges(subscription: Subscription, all: readonly SeriesRow[], nowMs: number): SeriesRow[] {
  const { sent } = subscription;
  const rows = rowsFor(all, { fromMs: nowMs, gridMs: 1, nowMs });
  const changes: SeriesRow[] = [];
  for (const [timeMs, ofTime] of Map.groupBy(rows, (row) => row[0])) {
    const versions = ofTime.filter(([, knownMs], at) => knownMs !== ofTime.at(at + 1)?.[1]);
    const standing = versions.slice(
      Math.max(
        0,
        versions.findLastIndex(([, knownMs]) => knownMs <= nowMs),
      ),
    );
    const earlier = sent.get(timeMs) ?? new Map<number, number>();
    if (standing.some(([, knownMs, value]) => earlier.get(knownMs) !== value))
      for (const row of standing) changes.push(row);
    for (const [, knownMs, value] of versions) earlier.set(knownMs, value);
    sent.set(timeMs, earlier);
  }
  subscription.newestMs = Math.max(subscription.newestMs, newestTimeAt(rows, nowMs));
  for (const timeMs of sent.keys()) if (timeMs < subscription.newestMs) sent.delete(timeMs);
  return changes;
}
