import { type RecordingRow, RowFlag, RowKind } from "../columnar/recording-chunk.ts";
import type { RecordingWriter } from "../columnar/recording-writer.ts";
import { type ImportGrids, readLots, readTicks } from "./import-grids.ts";
import type { LineFault } from "./quarantine.ts";
import { eventNs, receiveNs } from "./recording-time.ts";
import type { Tick } from "./tick-table.ts";

/** Trades remembered to find repeats. Ticks arrive sorted, so only a venue that resends after a reconnect is further off. */
const TRADES_REMEMBERED = 10_000;

/** Turns ticks into rows. Levels that were received at the same time form one frame. */
export class TickRows {
  readonly counts = {
    snapshots: 0,
    levelChanges: 0,
    levelsLeftOut: 0,
    trades: 0,
    tradesRepeated: 0,
    tradesWithoutSide: 0,
  };
  /** Ids that the trades have skipped. */
  idsSkipped = 0;
  readonly #writer: RecordingWriter;
  readonly #grids: ImportGrids;
  readonly #startSeconds: number;
  /** The last level, held back until the next row shows whether it ends its frame. */
  #held: RecordingRow | undefined;
  #isInSnapshot = false;
  #recentTrades = new Set<string>();
  #olderTrades = new Set<string>();
  #lastId = Infinity;

  constructor(writer: RecordingWriter, options: { grids: ImportGrids; startSeconds: number }) {
    this.#writer = writer;
    this.#grids = options.grids;
    this.#startSeconds = options.startSeconds;
  }

  /** What keeps a trade from being written. An odd level is no fault: it is left out and counted. */
  faultOf(tick: Tick): LineFault | undefined {
    if (tick.kind !== "trade") return undefined;
    return [readTicks(tick.price, this.#grids), readLots(tick.qty, this.#grids)].find(
      (read) => typeof read !== "number",
    );
  }

  write(tick: Tick): void {
    const price = readTicks(tick.price, this.#grids);
    const qty = readLots(tick.qty, this.#grids);
    if (typeof price !== "number" || typeof qty !== "number") this.counts.levelsLeftOut++;
    if (typeof price !== "number") return;
    const row: RecordingRow = {
      eventTime: eventNs(tick.eventMicros, this.#startSeconds),
      receiveTime: receiveNs(tick, this.#startSeconds),
      kind: RowKind[tick.kind],
      side: tick.side ?? 0,
      price,
      qty: typeof qty === "number" ? qty : 0,
      orderId: 0,
      sequence: numericId(tick),
      flags: 0,
    };
    if (this.#held?.receiveTime === row.receiveTime && this.#held.kind === row.kind) this.#writer.append(this.#held);
    else this.endFrame();
    if (tick.kind === "trade") this.#trade(tick, row);
    else this.#level(row);
  }

  endFrame(): void {
    if (this.#held === undefined) return;
    this.#held.flags |= RowFlag.lastOfFrame;
    this.#writer.append(this.#held);
    this.#held = undefined;
  }

  #level(row: RecordingRow): void {
    this.#held = row;
    if (row.kind === RowKind.level) {
      this.#isInSnapshot = false;
      if (this.counts.snapshots === 0) row.flags = RowFlag.unsynchronised;
      this.counts.levelChanges++;
      return;
    }
    row.flags = RowFlag.snapshot;
    if (!this.#isInSnapshot) {
      this.#isInSnapshot = true;
      this.#writer.append({ ...row, kind: RowKind.clear, side: 0, price: 0, qty: 0 });
      this.counts.snapshots++;
    }
  }

  #trade(tick: Tick, row: RecordingRow): void {
    if (tick.id !== "" && this.#isRepeated(`${tick.id} ${row.eventTime} ${row.price} ${row.qty}`)) {
      this.counts.tradesRepeated++;
      return;
    }
    this.counts.trades++;
    if (tick.side === undefined) this.counts.tradesWithoutSide++;
    this.idsSkipped += Math.max(0, row.sequence - this.#lastId - 1);
    this.#lastId = row.sequence;
    row.flags = RowFlag.lastOfFrame | (tick.side === undefined ? RowFlag.sideUnknown : 0);
    this.#writer.append(row);
  }

  #isRepeated(key: string): boolean {
    if (this.#recentTrades.has(key) || this.#olderTrades.has(key)) return true;
    if (this.#recentTrades.size === TRADES_REMEMBERED)
      [this.#olderTrades, this.#recentTrades] = [this.#recentTrades, new Set()];
    this.#recentTrades.add(key);
    return false;
  }
}

/** A trade's id as a number; 0 where it is none, such as a UUID. */
export function numericId({ id }: Tick): number {
  return /^\d{1,15}$/.test(id) ? Number(id) : 0;
}
