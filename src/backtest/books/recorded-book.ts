import type { Nanos } from "../../core/units.ts";
import type { DatasetHeader } from "../../store/columnar/dataset-header.ts";
import type { RecordingChunk } from "../../store/columnar/recording-chunk.ts";
import { RecordingReader } from "../../store/columnar/recording-reader.ts";
import { type RowSurvey, surveyRows } from "./row-survey.ts";

/** One market's order book over one or more recordings. It is plain data, so that threads can share it. */
export interface RecordedBook extends Pick<DatasetHeader["instrument"], "bookTick" | "lot"> {
  /** Where it was recorded, as `--exchange` names it. */
  readonly venue: string;
  /** In order of time. */
  readonly parts: readonly RecordedPart[];
  readonly startUnixNs: bigint;
  /** Whether it has single orders (L3). */
  readonly hasOrders: boolean;
  /** The period that was asked for. */
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
  /** Whether no second run will follow, so that a log would only cost. */
  readonly isPlayedOnce?: boolean;
}

/** A file stays open, because the import of a raw recording is deleted before it is played. */
export type RowSource = RecordingChunk | { readonly path: string; readonly fd: number };

export interface RecordedPart extends Pick<DatasetHeader["instrument"], "tick" | "lot">, RowSurvey {
  readonly source: RowSource;
  /** From the book's start to time 0 of these rows. */
  readonly offsetNs: Nanos;
}

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

/** A book whose rows are in memory. */
export function bookOfRows(
  rows: RecordingChunk,
  { tick, lot, startUnixNs = 0n, venue = "unknown" }: Pick<RecordedPart, "tick" | "lot"> & Partial<RecordedBook>,
): RecordedBook {
  const part = { ...surveyRows([rows]), source: rows, offsetNs: 0, tick, lot };
  return { venue, parts: [part], startUnixNs, hasOrders: part.hasOrders, bookTick: tick, lot };
}

/** Each chunk overwrites the one before. */
export function* chunksOf(source: RowSource): Generator<RecordingChunk, void> {
  if ("rows" in source) {
    yield source;
    return;
  }
  const reader = new RecordingReader(source.path, source.fd);
  for (let chunk = reader.nextChunk(); chunk !== undefined; chunk = reader.nextChunk()) yield chunk;
}

/** The times in which the book is whole, in order and within the period that was asked for. */
export function wholePeriodsOf({ parts, startUnixNs, fromMs = -Infinity, toMs = Infinity }: RecordedBook): Period[] {
  const periods = parts.flatMap(({ spans, offsetNs, delayNs }) => {
    const msOf = (receiveNs: Nanos): number => unixMsOf(startUnixNs, offsetNs + receiveNs - delayNs);
    return spans.map(({ firstNs, lastNs }) => ({
      fromMs: Math.max(fromMs, msOf(firstNs)),
      toMs: Math.min(toMs, msOf(lastNs) + 1),
    }));
  });
  return periods.filter((period) => period.fromMs < period.toMs);
}

export function unixMsOf(startUnixNs: bigint, sinceNs: Nanos): number {
  return Number((startUnixNs + BigInt(Math.round(sinceNs))) / 1_000_000n);
}
