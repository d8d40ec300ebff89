import { PRICE_TICKS_MAX } from "../../../model/instrument.ts";
import { type RecordingRow, RowFlag, RowKind } from "../../../store/columnar/recording-chunk.ts";
import type { RecordingWriter } from "../../../store/columnar/recording-writer.ts";
import { type DbnRecord, RecordFlag } from "../dbn/record.ts";

/** Writes rows for DBN records. Each is held back until it is known whether it ends a frame. */
export class RowSink {
  readonly counts = {
    records: 0,
    trades: 0,
    tradedLots: 0,
    snapshots: 0,
    crossedBooks: 0,
    unknownOrders: 0,
    pricesLeftOut: 0,
    doubtfulRecords: 0,
  };
  /** For the rows that follow. */
  timeNs = 0;
  flags = 0;
  #sequence = 0;
  #isHeld = false;
  readonly #row: RecordingRow = {
    eventTime: 0,
    receiveTime: 0,
    kind: RowKind.clear,
    side: 0,
    price: 0,
    qty: 0,
    orderId: 0,
    sequence: 0,
    flags: 0,
  };
  readonly #writer: RecordingWriter;
  readonly #startMs: number;
  readonly #tick: number;

  /** @param grid.tick scaled as prices are */
  constructor(writer: RecordingWriter, grid: { readonly startMs: number; readonly tick: number }) {
    this.#writer = writer;
    this.#startMs = grid.startMs;
    this.#tick = grid.tick;
  }

  /** Counts a record, and takes its time. */
  begin(record: DbnRecord): void {
    const { counts } = this;
    this.timeNs = Math.max(this.timeNs, (record.timeMs - this.#startMs) * 1e6 + record.nanos);
    this.#sequence = record.sequence;
    counts.records++;
    if ((record.flags & RecordFlag.maybeBadBook) !== 0) counts.doubtfulRecords++;
    if (record.action !== "T") return;
    counts.trades++;
    counts.tradedLots += record.size;
  }

  /** A price that no book can hold is counted, and gives 0. */
  ticksOf(price: number): number {
    const ticks = price / this.#tick;
    if (ticks >= 1 && ticks <= PRICE_TICKS_MAX && Number.isInteger(ticks)) return ticks;
    this.counts.pricesLeftOut++;
    return 0;
  }

  add(kind: RowKind, side = 0, ticks = 0, lots = 0, orderId = 0): void {
    const row = this.#row;
    if (this.#isHeld) this.#writer.append(row);
    this.#isHeld = true;
    row.eventTime = row.receiveTime = this.timeNs;
    row.kind = kind;
    row.side = side;
    row.price = ticks;
    row.qty = lots;
    row.orderId = orderId;
    row.sequence = this.#sequence;
    row.flags = this.flags;
  }

  /** The rest of the frame is the whole book. */
  beginSnapshot(): void {
    this.counts.snapshots++;
    this.flags = RowFlag.snapshot;
    this.add(RowKind.clear);
  }

  /** Nobody can trade with a crossed book, so there is none until the next snapshot. */
  withdrawBook(): void {
    this.counts.crossedBooks++;
    this.add(RowKind.gap);
  }

  endFrame(): void {
    this.#row.flags |= RowFlag.lastOfFrame;
    if (this.#isHeld) this.#writer.append(this.#row);
    this.#isHeld = false;
    this.flags = 0;
  }
}
