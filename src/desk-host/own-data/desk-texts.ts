import { textKey } from "../../agents/own-data/as-of-texts.ts";
import type { KnownText, OwnTexts } from "../../agents/strategy/own-column.ts";
import type { SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";
import type { OwnTextsEntry, TextRow } from "../../desk/model/entries/own-texts-entry.ts";
import type { SeriesName } from "./own-data-service.ts";
import { type KeptTexts, surplusOf } from "./text-memory.ts";

/** Old texts are forgotten whenever so many have been added. */
const SPARE_TEXTS = 200;

/** One column of text that an agent on a desk reads for one market. It decides from when each text counts. */
export class DeskTexts implements OwnTexts {
  readonly #kept: Readonly<KeptTexts>;
  readonly #write: (entry: OwnTextsEntry) => void;
  #thinnedRows = 0;

  /** @param write journals an entry, and applies it to `kept` */
  constructor(kept: Readonly<KeptTexts>, write: (entry: OwnTextsEntry) => void) {
    this.#kept = kept;
    this.#write = write;
  }

  get isSettled(): boolean {
    return this.#kept.isSettled;
  }

  /** What the files are asked for. */
  get wanted(): SeriesName {
    const { key, horizonMs } = this.#kept;
    return { name: key.name, symbol: key.symbol, isText: true, ...(horizonMs > -Infinity && { horizonMs }) };
  }

  last(closeMs: number, count: number, withinMs: number): KnownText[] {
    return this.#kept.texts.last(closeMs, count, withinMs);
  }

  /** History counts by its rule. */
  addHistory(rows: readonly TextRow[]): void {
    this.#change({ rows: this.#unknownAmong(rows) });
  }

  /** Ends the history. @param horizonMs when the newest text was due that it lacks */
  settle(horizonMs: number | undefined): void {
    if (!this.isSettled) this.#change({ rows: [], isSettled: true, ...(horizonMs !== undefined && { horizonMs }) });
  }

  /** @param seenMs the latest close that the strategy can have read */
  addNews(arrived: readonly TextRow[], seenMs: number, windowOf: () => SeriesWindow): void {
    const { texts } = this.#kept;
    const rows: TextRow[] = [];
    for (const row of this.#unknownAmong(arrived))
      rows.push(row.dueMs > seenMs ? row : { ...row, arrivalMs: seenMs + 1 });
    if (rows.length > 0) this.#change({ rows });
    if (texts.rows.length < this.#thinnedRows + SPARE_TEXTS) return;
    const surplus = surplusOf(texts, windowOf());
    if (surplus !== undefined) this.#change({ rows: [], ...surplus });
    this.#thinnedRows = texts.rows.length;
  }

  #unknownAmong(rows: readonly TextRow[]): TextRow[] {
    const { events, horizonMs } = this.#kept;
    return rows.filter((row) => row.dueMs > horizonMs && !events.has(textKey(row)));
  }

  #change(change: Pick<OwnTextsEntry, "rows" | "isSettled" | "forgets" | "horizonMs">): void {
    this.#write({ kind: "ownTextsKept", ...this.#kept.key, ...change });
  }
}
