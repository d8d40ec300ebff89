import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { INT32_MAX } from "../../core/units.ts";
import { FastBook } from "../../market/fast-book.ts";
import { DeltaWord } from "../../model/book-delta.ts";
import { CommandWord } from "../../model/command.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { sideOf } from "../../model/order-flags.ts";
import { RecordKind } from "../../model/record.ts";
import type { Side } from "../../model/side.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import type { RecordedFlowOptions } from "../../venues/simulated/recorded-flow.ts";
import { RecordedFlow } from "../../venues/simulated/recorded-flow.ts";
import type { RecordedPart } from "./recorded-book.ts";
import { RowWindow } from "./row-window.ts";

const MAKER = 2;
const TAKER = 3;

/** Valid during the call only. */
export interface LevelEvent {
  side: Side;
  priceTicks: Ticks;
  /** At the level afterwards. */
  lots: Lots;
  orders: number;
  canceledLots: Lots;
  /** Rises with an order's time of arrival. */
  orderId: number;
  /** The level has come into view, so its orders are of unknown age. */
  isRevealed: boolean;
}

export interface TapeListener {
  /** Called before the book shows the trade. */
  onTrade(taker: Side, priceTicks: Ticks, lots: Lots): void;
  onLevel(event: Readonly<LevelEvent>): void;
}

export type TapeGrids = Pick<RecordedFlowOptions, "ticksPerTick" | "lotsPerLot">;

export function emptyEvent(): LevelEvent {
  return {
    side: 0,
    priceTicks: 0,
    lots: 0,
    orders: 0,
    canceledLots: 0,
    orderId: 0,
    isRevealed: false,
  };
}

/** Plays a recording into a book of its own, and tells trades from cancels. */
export class BookTape {
  readonly book = new FastBook({
    instrument: 0,
    priceTicksMin: 1,
    priceTicksMax: PRICE_TICKS_MAX,
    qtyLotsMin: 1,
    qtyLotsMax: INT32_MAX,
    tickLotUnits: 1,
    notionalUnitsMin: 0,
    bandMillionths: 0,
    referencePriceTicks: 0,
  });
  readonly #part: RecordedPart;
  readonly #listener: TapeListener;
  readonly #window: RowWindow;
  readonly #flow: RecordedFlow;
  readonly #event = emptyEvent();
  /** The next one to play, within the window. */
  #row = 0;
  /** The first that has rows left. */
  #spanAt = 0;

  constructor(part: RecordedPart, grids: TapeGrids, listener: TapeListener) {
    this.#part = part;
    this.#listener = listener;
    this.#window = new RowWindow(part);
    this.#window.slide(0);
    const { rows } = this.#window;
    this.#flow = new RecordedFlow({ ...grids, rows, instrument: 0, maker: MAKER, taker: TAKER, speed: 1 });
    this.#readAhead();
  }

  /** When the next frame is due, from the book's start; Infinity after the last. */
  get nextNs(): Nanos {
    return this.#part.offsetNs + this.#window.timesNs[this.#row];
  }

  /** Whether the book is the venue's until the next frame. */
  get isWhole(): boolean {
    const { spans } = this.#part;
    const lastRow = this.#window.rows.firstRow + this.#row - 1;
    const nextRow = this.nextNs === Infinity ? lastRow : lastRow + 1;
    while (this.#spanAt < spans.length && spans[this.#spanAt].lastRow < nextRow) this.#spanAt++;
    return this.#spanAt < spans.length && spans[this.#spanAt].firstRow <= lastRow;
  }

  /** Plays one message of the venue, after which the book is consistent. */
  playFrame(): void {
    const { rows } = this.#window;
    let flags: number;
    do {
      const kind = rows.kind[this.#row];
      flags = rows.flags[this.#row];
      this.#event.isRevealed =
        kind === RowKind.snapshotLevel ||
        kind === RowKind.windowLevel ||
        (kind === RowKind.orderAdd && (flags & RowFlag.snapshot) !== 0);
      this.#flow.playNext(this.book, this.#execute);
      this.#row++;
      this.#readAhead();
    } while ((flags & RowFlag.lastOfFrame) === 0 && this.#row < rows.rows);
  }

  #readAhead(): void {
    while (this.#window.isShortAt(this.#row)) {
      const dropped = this.#flow.forgetPlayed();
      this.#window.slide(dropped);
      this.#row -= dropped;
    }
  }

  readonly #execute = (command: Int32Array, doubles: Float64Array): void => {
    const { book } = this;
    const listener = this.#listener;
    if (command[CommandWord.owner] === TAKER)
      listener.onTrade(
        sideOf(command[CommandWord.flags]),
        command[CommandWord.priceTicks],
        command[CommandWord.qtyLots],
      );
    book.apply(command, doubles, 0, 0);
    book.reports.clear();
    const { deltas } = book;
    // The flow grows a level by replacing its last order, whose removal is no cancel.
    if (command[0] === RecordKind.replaceOrder && deltas.length > 1) deltas.shift();
    for (const event = this.#event; !deltas.isEmpty; deltas.shift()) {
      const { words, front: at } = deltas;
      event.side = words[at + DeltaWord.side] as Side;
      event.priceTicks = words[at + DeltaWord.priceTicks];
      event.lots = deltas.doubles[(at + DeltaWord.levelLots) >> 1];
      event.orders = words[at + DeltaWord.levelOrders];
      const isCancel = words[at] === RecordKind.orderReduced || words[at] === RecordKind.orderRemoved;
      event.canceledLots = isCancel ? words[at + DeltaWord.changeLots] : 0;
      event.orderId = words[at + DeltaWord.venueOrderId];
      listener.onLevel(event);
    }
  };
}
