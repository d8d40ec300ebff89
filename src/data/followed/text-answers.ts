import { AsOfTexts, textKey } from "../../agents/own-data/as-of-texts.ts";
import { TEXTS_A_PAGE } from "../../desk-host/own-data/own-data-service.ts";
import type {
  HistoryAnswer,
  HistoryQuestion,
  SeriesName,
  SeriesReport,
} from "../../desk-host/own-data/own-data-service.ts";
import { KEPT_TEXTS_MAX, surplusOf } from "../../desk-host/own-data/text-memory.ts";
import { findSeries } from "./find-series.ts";
import type { SeriesFile } from "./series-file.ts";

/** A desk gets so many texts before they count, since the file may drop them. Later ones follow as time passes. */
const WAITING_TEXTS_MAX = KEPT_TEXTS_MAX;

/** All pages of a history at once. @param endMs the end of a simulated run, which gets no news later */
export function textHistory(
  files: readonly SeriesFile[],
  question: Omit<HistoryQuestion, "offset">,
  endMs: number | undefined,
): Omit<HistoryAnswer, "hasMore"> {
  const found = findSeries(files, question);
  const all = new AsOfTexts(found.texts);
  const surplus = surplusOf(all, question.window);
  const end = endMs === undefined ? all.countAt(question.window.nowMs) + WAITING_TEXTS_MAX : all.countAt(endMs);
  return { ...found, texts: all.rows.slice(surplus?.forgets, end), ...(surplus && { horizonMs: surplus.horizonMs }) };
}

/** What a desk has been sent of one column of text. The desk itself drops what comes twice, as after a rewrite. */
export class TextSubscription {
  readonly #files: readonly SeriesFile[];
  #wanted: SeriesName;
  /** The `textKey` of each row, the files' version, and the fault and notes, at the last look. */
  #sent: ReadonlySet<string> = new Set();
  #version = -1;
  #words = "";
  /** When further waiting texts are to be sent, even if no file changes. */
  #againMs = Infinity;

  constructor(files: readonly SeriesFile[], wanted: SeriesName) {
    this.#files = files;
    this.#wanted = wanted;
  }

  /** What has changed since the last call, in pages. */
  takeNews(version: number, nowMs: number): SeriesReport[] {
    if (version === this.#version && nowMs < this.#againMs) return [];
    const { texts, fault, notes } = findSeries(this.#files, this.#wanted);
    const all = new AsOfTexts(texts);
    const surplus = surplusOf(all, { fromMs: -Infinity, nowMs });
    const end = all.countAt(nowMs) + WAITING_TEXTS_MAX;
    const offered = all.rows.slice(surplus?.forgets, end);
    const keys = offered.map((row) => textKey(row));
    const news = offered.filter((_, at) => !this.#sent.has(keys[at]));

    const words = JSON.stringify([fault, notes]);
    const reports: SeriesReport[] = [];
    if (words !== this.#words) reports.push({ rows: [], texts: news.splice(0, TEXTS_A_PAGE), fault, notes });
    while (news.length > 0) reports.push({ rows: [], texts: news.splice(0, TEXTS_A_PAGE), fault, notes: [] });

    this.#sent = new Set(keys);
    this.#version = version;
    this.#words = words;
    this.#againMs = end < all.rows.length ? all.rows[end - WAITING_TEXTS_MAX / 2].dueMs : Infinity;
    if (surplus !== undefined) this.#wanted = { ...this.#wanted, horizonMs: surplus.horizonMs };
    return reports;
  }
}
