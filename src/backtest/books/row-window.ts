import { assert } from "../../core/assert.ts";
import type { Mutable } from "../../core/mutable.ts";
import { newColumn } from "../../store/columnar/column.ts";
import { RECORDING_COLUMNS, type RecordingChunk } from "../../store/columnar/recording-chunk.ts";
import { columnsOfRecording } from "../../store/columnar/recording-columns.ts";
import { LATENESS_NS_MAX } from "../../venues/simulated/trade-timing.ts";
import { chunksOf, type RecordedPart } from "./recorded-book.ts";
import { isDatedTrade } from "./row-survey.ts";

/** The rows of a recording around the one that is played: as many as a trade can be early or late. */
export class RowWindow {
  readonly rows: Mutable<RecordingChunk> = { rows: 0, firstRow: 0, ...newColumns(0) };
  /** When each row is played. One more entry tells that of the row after the window. */
  timesNs: Float64Array = Float64Array.of(Infinity);
  readonly #part: RecordedPart;
  readonly #chunks: Iterator<RecordingChunk, void>;
  #chunksRead = 0;
  /** Rows that were received from then on need a further chunk. */
  #reachNs = -Infinity;

  constructor(part: RecordedPart) {
    this.#part = part;
    this.#chunks = chunksOf(part.source);
  }

  /** Whether `slide` must come before this row is played. */
  isShortAt(row: number): boolean {
    return row < this.rows.rows ? this.rows.receiveTime[row] >= this.#reachNs : this.#reachNs < Infinity;
  }

  /** Drops the first rows, and reads the next chunk. */
  slide(dropped: number): void {
    const { rows } = this;
    const next = this.#chunks.next();
    assert(next.done !== true, "a recording has the chunks that its survey has found");
    const chunk = next.value;
    const kept = rows.rows - dropped;
    const count = kept + chunk.rows;
    const columns = count <= rows.kind.length ? rows : newColumns(count + kept);
    for (const { name } of RECORDING_COLUMNS) {
      columns[name].set(rows[name].subarray(dropped, rows.rows));
      columns[name].set(chunk[name].subarray(0, chunk.rows), kept);
    }
    if (columns !== rows) this.timesNs = new Float64Array(columns.kind.length + 1);
    Object.assign(rows, columns, { rows: count, firstRow: rows.firstRow + dropped });
    this.#reachNs = this.#part.earliest[++this.#chunksRead].receiveNs - LATENESS_NS_MAX;
    this.#setTimes();
  }

  /**
   * Bars go by the venue's clock, and rows stand in the recorder's order. Each row is moved back by the shortest delay of any
   * trade, and further if a later trade happened before that. No bar then closes on a trade that the book has yet to see.
   */
  #setTimes(): void {
    const { timesNs } = this;
    const { rows, kind, flags, eventTime, receiveTime } = this.rows;
    const { delayNs, earliest } = this.#part;
    const later = earliest[this.#chunksRead];
    timesNs[rows] = Math.min(later.tradeNs, later.otherNs - delayNs);
    for (let row = rows - 1; row >= 0; row--) {
      const ownNs = isDatedTrade(kind[row], flags[row]) ? eventTime[row] : receiveTime[row] - delayNs;
      timesNs[row] = Math.min(timesNs[row + 1], ownNs);
    }
  }
}

function newColumns(rows: number): ReturnType<typeof columnsOfRecording> {
  return columnsOfRecording(RECORDING_COLUMNS.map(({ type }) => newColumn(type, rows)));
}
