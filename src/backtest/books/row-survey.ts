import { NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import { type RecordingChunk, RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";

/** A new snapshot after a longer silence means that the recorder was away. */
const SILENCE_NS = 5 * NS_PER_SECOND;

/** Rows from a snapshot to the last one before a gap, with the times of their receipt. */
export interface WholeSpan {
  readonly firstRow: number;
  readonly firstNs: Nanos;
  lastRow: number;
  lastNs: Nanos;
}

/** The earliest times among some rows. */
export interface Earliest {
  /** The venue's, of the trades that have one. */
  readonly tradeNs: Nanos;
  /** The recorder's, of the other rows and of all. */
  readonly otherNs: Nanos;
  readonly receiveNs: Nanos;
}

/** What must be known of a whole recording before it can be played chunk by chunk. */
export interface RowSurvey {
  readonly hasOrders: boolean;
  readonly hasSnapshotLevels: boolean;
  /** The shortest time that a trade took to the recorder, with the error of its clock. */
  readonly delayNs: Nanos;
  readonly spans: readonly Readonly<WholeSpan>[];
  /** By chunk, of that one and all later ones. The last entry stands for no rows. */
  readonly earliest: readonly Earliest[];
}

export function surveyRows(chunks: Iterable<RecordingChunk>): RowSurvey {
  const spans = new SpanFinder();
  const earliest: Earliest[] = [];
  let delayNs = Infinity;
  let hasOrders = false;
  let hasSnapshotLevels = false;
  for (const chunk of chunks) {
    const kinds = chunk.kind.subarray(0, chunk.rows);
    const times = timesOf(chunk);
    hasOrders ||= kinds.includes(RowKind.orderAdd);
    hasSnapshotLevels ||= kinds.includes(RowKind.snapshotLevel);
    delayNs = Math.min(delayNs, times.delayNs);
    earliest.push(times);
    spans.add(chunk);
  }
  earliest.push({ tradeNs: Infinity, otherNs: Infinity, receiveNs: Infinity });
  for (let at = earliest.length - 2; at >= 0; at--) earliest[at] = earlierOf(earliest[at], earliest[at + 1]);
  return { hasOrders, hasSnapshotLevels, delayNs: delayNs === Infinity ? 0 : delayNs, spans: spans.all, earliest };
}

export function isDatedTrade(kind: number, flags: number): boolean {
  return kind === RowKind.trade && (flags & RowFlag.eventTimeUnknown) === 0;
}

function timesOf({ rows, kind, flags, eventTime, receiveTime }: RecordingChunk): Earliest & Pick<RowSurvey, "delayNs"> {
  const times = { tradeNs: Infinity, otherNs: Infinity, receiveNs: Infinity, delayNs: Infinity };
  for (let row = 0; row < rows; row++) {
    times.receiveNs = Math.min(times.receiveNs, receiveTime[row]);
    if (isDatedTrade(kind[row], flags[row])) {
      times.tradeNs = Math.min(times.tradeNs, eventTime[row]);
      times.delayNs = Math.min(times.delayNs, receiveTime[row] - eventTime[row]);
    } else times.otherNs = Math.min(times.otherNs, receiveTime[row]);
  }
  return times;
}

function earlierOf(one: Earliest, other: Earliest): Earliest {
  return {
    tradeNs: Math.min(one.tradeNs, other.tradeNs),
    otherNs: Math.min(one.otherNs, other.otherNs),
    receiveNs: Math.min(one.receiveNs, other.receiveNs),
  };
}

/** A gap shows only when the book's stream is back, and trades and quotes may be back before it. */
class SpanFinder {
  readonly all: WholeSpan[] = [];
  #open: WholeSpan | undefined;
  /** The last row of the book's own stream. */
  #depthRow = 0;
  #depthNs: Nanos = NaN;

  add({ rows, firstRow, kind, receiveTime }: RecordingChunk): void {
    for (let row = 0; row < rows; row++) {
      const what = kind[row];
      if (what === RowKind.trade || what === RowKind.quoteBid || what === RowKind.quoteAsk) continue;
      const nowNs = receiveTime[row];
      if (what === RowKind.gap || (what === RowKind.clear && nowNs - this.#depthNs > SILENCE_NS)) {
        this.#endAt(this.#depthRow, this.#depthNs);
        this.#open = undefined;
      }
      this.#depthRow = firstRow + row;
      this.#depthNs = nowNs;
      if (this.#open !== undefined || (what !== RowKind.clear && what !== RowKind.snapshotLevel)) continue;
      this.#open = { firstRow: this.#depthRow, firstNs: nowNs, lastRow: this.#depthRow, lastNs: nowNs };
      this.all.push(this.#open);
    }
    this.#endAt(firstRow + rows - 1, receiveTime[rows - 1]);
  }

  #endAt(row: number, timeNs: Nanos): void {
    if (this.#open === undefined) return;
    this.#open.lastRow = row;
    this.#open.lastNs = timeNs;
  }
}
