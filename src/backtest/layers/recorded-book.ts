import { statSync } from "node:fs";
import { decimalGrid } from "../../core/decimal.ts";
import { UserError } from "../../core/errors.ts";
import type { Instrument } from "../../model/instrument.ts";
import type { DatasetHeader } from "../../store/columnar/dataset-header.ts";
import type { RecordingChunk } from "../../store/columnar/recording-chunk.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import { readDataset } from "../../store/columnar/recording-reader.ts";
import { inspectInput } from "../../store/import/input-file.ts";
import { gridRatio } from "../../venues/simulated/grid-ratio.ts";
import { BookTape, type Tape } from "../ticks/book-tape.ts";
import { LoggedTape } from "../ticks/logged-tape.ts";
import { TapeLog } from "../ticks/tape-log.ts";

/** A log takes about 32 bytes a row, so a longer recording is matched anew in each run. */
const LOGGED_ROWS_MAX = 5_000_000;
/** The checks of a backtest and the runs of a sweep share one. */
const logs = new WeakMap<RecordingChunk, { readonly grids: string; readonly log: TapeLog }>();

/** A recording with an order book, in memory. */
export interface RecordedBook extends Pick<DatasetHeader["instrument"], "tick" | "bookTick" | "lot"> {
  readonly rows: RecordingChunk;
  readonly startUnixNs: bigint;
  /** When each row is played, from the start. */
  readonly timesNs: Float64Array;
  /** Whether it has single orders (L3). */
  readonly hasOrders: boolean;
  /** Whether no second run will follow, so that a log would only cost. */
  readonly isPlayedOnce?: boolean;
}

/** @returns undefined unless the data is an imported recording with a book */
export function openBook(paths: readonly string[]): RecordedBook | undefined {
  if (!paths.some((path) => statSync(path).isFile() && inspectInput(path).packing === "dataset")) return undefined;
  if (paths.length > 1)
    throw new UserError(
      `--data: expected one recording, found ${paths.length} files; tradeswarm import merges their sources`,
    );
  const rows = readDataset(paths[0]);
  const { instrument, startUnixNs } = rows.header;
  const hasOrders = rows.kind.includes(RowKind.orderAdd);
  // A snapshot of DBN may be empty, or consist of single orders.
  const opening = rows.header.source.kind.startsWith("databento") ? RowKind.clear : RowKind.snapshotLevel;
  if (!rows.kind.includes(opening)) return undefined;
  return { ...instrument, rows, startUnixNs: BigInt(startUnixNs), timesNs: venueTimes(rows), hasOrders };
}

/** @throws {UserError} if the instrument's grid cannot hold the book */
export function tapeOf({ rows, tick, bookTick, lot, isPlayedOnce }: RecordedBook, instrument: Instrument): Tape {
  const ticksPerTick = gridRatio(decimalGrid(tick), instrument.tick);
  const lotsPerLot = gridRatio(decimalGrid(lot), instrument.lot);
  if (ticksPerTick === undefined || gridRatio(decimalGrid(bookTick), instrument.tick)?.over !== 1)
    throw new UserError(`--tick: expected a step that divides the book's ${bookTick}, found ${instrument.tick.text}`);
  if (lotsPerLot === undefined)
    throw new UserError(`--lot: expected a multiple or a divisor of the book's ${lot}, found ${instrument.lot.text}`);
  const openTape = (): BookTape => new BookTape({ rows, ticksPerTick, lotsPerLot });
  if (isPlayedOnce === true || rows.rows > LOGGED_ROWS_MAX) return openTape();

  const grids = JSON.stringify([ticksPerTick, lotsPerLot]);
  const known = logs.get(rows);
  const log = known?.grids === grids ? known.log : new TapeLog(openTape());
  logs.set(rows, { grids, log });
  return new LoggedTape(log);
}

/**
 * Bars go by the venue's clock, and rows stand in the recorder's order. Each row is moved back by the shortest delay of any
 * trade, and further if a later trade happened before that. No bar then closes on a trade that the book has yet to see.
 */
function venueTimes({ rows, kind, flags, eventTime, receiveTime }: RecordingChunk): Float64Array {
  const isDated = (row: number): boolean =>
    kind[row] === RowKind.trade && (flags[row] & RowFlag.eventTimeUnknown) === 0;
  let delayNs = Infinity;
  for (let row = 0; row < rows; row++) if (isDated(row)) delayNs = Math.min(delayNs, receiveTime[row] - eventTime[row]);
  if (delayNs === Infinity) delayNs = 0;
  const times = new Float64Array(rows + 1).fill(Infinity);
  for (let row = rows - 1; row >= 0; row--)
    times[row] = Math.min(times[row + 1], isDated(row) ? eventTime[row] : receiveTime[row] - delayNs);
  return times;
}
