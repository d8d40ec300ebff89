import type { KnownValue, OwnColumn, Staleness } from "../../agents/strategy/own-column.ts";
import { assert } from "../../core/assert.ts";
import type { OwnDataEntry, SeriesRow, SeriesWindow } from "../../desk/model/entries/own-data-entry.ts";
import type { KeptSeries } from "./series-memory.ts";
import { newsAmong } from "./series-rows.ts";
import type { DeskTexts } from "./desk-texts.ts";
import type { SeriesName } from "./own-data-service.ts";

/** A series is thinned when it has doubled, and grown by this many rows. */
const SPARE_ROWS = 500;

/** One column that an agent on a desk reads for one market. It decides from when each row counts. */
export class DeskSeries implements OwnColumn {
  /** Names it in questions for news. */
  readonly id: string;
  readonly kept: KeptSeries;
  /** Set if the column is read as text. It then has no values. */
  texts: DeskTexts | undefined;
  /** Whether its reader takes text too, should the file turn out to hold that. */
  mayHoldText = false;
  staleAfterMs: number | undefined;
  /** Whether the member that plots it has failed for good. */
  hasLostItsWriter: () => boolean = () => false;
  /** Why its file cannot be read, and since when. */
  fault: { readonly text: string; readonly sinceMs: number } | undefined;
  /** After a restart, its file gets a chance before it counts as stale. */
  judgedFromMs = Infinity;
  readonly #write: (entry: OwnDataEntry) => void;
  #thinnedRows = 0;

  /** @param write journals an entry, and applies it to `kept` */
  constructor(id: string, kept: KeptSeries, write: (entry: OwnDataEntry) => void) {
    this.id = id;
    this.kept = kept;
    this.#write = write;
  }

  /** What the files are asked for. */
  get wanted(): SeriesName {
    const { name, symbol } = this.kept.key;
    return this.texts?.wanted ?? { name, symbol };
  }

  at(closeMs: number): KnownValue | undefined {
    return this.kept.column.at(closeMs);
  }

  staleAt(closeMs: number, staleAfterMs?: number): Staleness | undefined {
    // No further row can come, so there is no need to wait for a usual gap.
    return this.kept.column.staleAt(closeMs, staleAfterMs ?? (this.hasLostItsWriter() ? 0 : undefined));
  }

  onRead(fault: string | null, nowMs: number): void {
    this.fault = fault === null ? undefined : { text: fault, sinceMs: this.fault?.sinceMs ?? nowMs };
    this.judgedFromMs = nowMs;
  }

  lacksHistory({ fromMs }: SeriesWindow): boolean {
    if (this.texts !== undefined) return !this.texts.isSettled;
    return fromMs < this.kept.settledFromMs;
  }

  /** History counts by its rule. A warm-up that has grown gets only rows that leave the settled past as it is. */
  addHistory(rows: readonly SeriesRow[]): void {
    const { settledFromMs, rows: kept } = this.kept;
    if (settledFromMs === Infinity) return this.#change({ rows });
    const standing = kept.filter(([, knownMs]) => knownMs <= settledFromMs);
    const standingMs = standing.reduce((newest, [timeMs]) => Math.max(newest, timeMs), -Infinity);
    const keptTimes = new Set(standing.map(([timeMs]) => timeMs));
    const earlier = rows.filter(
      ([timeMs, knownMs]) => timeMs < standingMs && knownMs < settledFromMs && !keptTimes.has(timeMs),
    );
    this.#change({ rows: earlier });
  }

  /** Call it before the strategy reads any close of the window. */
  settle(window: SeriesWindow): void {
    // Texts whose history has not come must not pass for news when it does.
    if (this.texts !== undefined) this.texts.settle(window.nowMs);
    else if (this.lacksHistory(window)) this.#change({ rows: [], settledFromMs: window.fromMs });
  }

  /** @param seenMs the latest close that the strategy can have read */
  addNews(arrived: readonly SeriesRow[], seenMs: number, windowOf: () => SeriesWindow): void {
    const { kept } = this;
    const rows = newsAmong(arrived, kept.rows, seenMs + 1);
    assert(
      rows.every(([, knownMs]) => knownMs > seenMs),
      "news never changes the past",
    );
    if (rows.length > 0) this.#change({ rows });
    if (kept.rows.length < 2 * this.#thinnedRows + SPARE_ROWS) return;
    const window = windowOf();
    this.#change({ rows: [], settledFromMs: window.fromMs, thinnedTo: window });
    this.#thinnedRows = kept.rows.length;
  }

  #change(change: Pick<OwnDataEntry, "rows" | "settledFromMs" | "thinnedTo">): void {
    this.#write({ kind: "ownDataKept", ...this.kept.key, ...change });
  }
}
