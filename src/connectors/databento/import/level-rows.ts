import { RowFlag, RowKind } from "../../../store/columnar/recording-chunk.ts";
import { isCrossed, LevelWindow, type OnLevel } from "../dbn/level-window.ts";
import { type DbnRecord, RecordFlag } from "../dbn/record.ts";
import type { RowSink } from "./row-sink.ts";

/** Turns trades and records of the best levels into a recording's rows. */
export class LevelRows {
  readonly #sink: RowSink;
  readonly #window = new LevelWindow();
  readonly #hasOnlyTrades: boolean;
  #awaitsOpening: boolean;
  #hasBook = false;
  #tradeNs = NaN;

  constructor(
    sink: RowSink,
    { awaitsOpening, hasOnlyTrades }: Readonly<Record<"awaitsOpening" | "hasOnlyTrades", boolean>>,
  ) {
    this.#sink = sink;
    this.#awaitsOpening = awaitsOpening;
    this.#hasOnlyTrades = hasOnlyTrades;
  }

  take(record: DbnRecord): void {
    const sink = this.#sink;
    const isTrade = record.action === "T";
    // A trade shows the book as it was before its whole event, which would put back what a sweep has taken.
    const showsBook = !isTrade || !this.#hasBook || (this.#hasOnlyTrades && sink.timeNs !== this.#tradeNs);
    if (record.depth > 0 && showsBook && !this.#awaitsOpening) this.#update(record);
    if (!isTrade) return;
    this.#awaitsOpening = false;
    this.#tradeNs = sink.timeNs;
    const { side } = record;
    const ticks = sink.ticksOf(record.price);
    if (ticks > 0) sink.add(side === undefined ? RowKind.crossTrade : RowKind.trade, side, ticks, record.size);
    sink.endFrame();
  }

  end(): void {
    this.#sink.endFrame();
  }

  #update(record: DbnRecord): void {
    if (!isCrossed(record)) {
      if (!this.#hasBook) this.#sink.beginSnapshot();
      this.#hasBook = true;
      this.#window.update(record, this.#onLevel);
    } else if (this.#hasBook && (record.flags & RecordFlag.lastOfEvent) !== 0) {
      this.#hasBook = false;
      this.#window.clear();
      this.#sink.withdrawBook();
    }
    this.#sink.endFrame();
  }

  readonly #onLevel: OnLevel = (side, price, size, isRevealed) => {
    const sink = this.#sink;
    const kind =
      sink.flags === RowFlag.snapshot ? RowKind.snapshotLevel : isRevealed ? RowKind.windowLevel : RowKind.level;
    const ticks = sink.ticksOf(price);
    if (ticks > 0) sink.add(kind, side, ticks, size);
  };
}
