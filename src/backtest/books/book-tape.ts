import type { Lots, Ticks } from "../../core/units.ts";
import { INT32_MAX } from "../../core/units.ts";
import { FastBook } from "../../market/fast-book.ts";
import { DeltaWord } from "../../model/book-delta.ts";
import { CommandWord } from "../../model/command.ts";
import { PRICE_TICKS_MAX } from "../../model/instrument.ts";
import { sideOf } from "../../model/order-flags.ts";
import { RecordKind } from "../../model/record.ts";
import type { Side } from "../../model/side.ts";
import type { RecordingChunk } from "../../store/columnar/recording-chunk.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import type { RecordedFlowOptions } from "../../venues/simulated/recorded-flow.ts";
import { RecordedFlow } from "../../venues/simulated/recorded-flow.ts";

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
  /** The kind of delta, and the lots that it adds or removes. A log keeps neither. */
  kind: number;
  changeLots: Lots;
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

/** The levels of a recorded book. Valid between frames, and while a listener hears of a trade. */
export type TapeBook = Pick<FastBook, "bestPriceTicks" | "nextPriceTicks" | "levelLots" | "levelOrders">;

export function emptyEvent(): LevelEvent {
  return {
    side: 0,
    priceTicks: 0,
    lots: 0,
    orders: 0,
    canceledLots: 0,
    kind: 0,
    changeLots: 0,
    orderId: 0,
    isRevealed: false,
  };
}

function canceledLotsOf({ kind, changeLots }: LevelEvent): Lots {
  return kind === RecordKind.orderReduced || kind === RecordKind.orderRemoved ? changeLots : 0;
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
  listener: TapeListener | undefined;
  /** The next one to play. */
  row = 0;
  readonly #rows: RecordingChunk;
  readonly #flow: RecordedFlow;
  readonly #event = emptyEvent();

  constructor(options: Pick<RecordedFlowOptions, "rows" | "ticksPerTick" | "lotsPerLot">) {
    this.#rows = options.rows;
    this.#flow = new RecordedFlow({ ...options, instrument: 0, maker: MAKER, taker: TAKER, speed: 1 });
  }

  /** Plays one message of the venue, after which the book is consistent. */
  playFrame(): void {
    while (!this.playRow() && this.row < this.#rows.rows);
  }

  /** @returns whether it was the last of its frame */
  playRow(): boolean {
    const kind = this.#rows.kind[this.row];
    const flags = this.#rows.flags[this.row];
    this.#event.isRevealed =
      kind === RowKind.snapshotLevel ||
      kind === RowKind.windowLevel ||
      (kind === RowKind.orderAdd && (flags & RowFlag.snapshot) !== 0);
    this.#flow.playNext(this.book, this.#execute);
    this.row++;
    return (flags & RowFlag.lastOfFrame) !== 0;
  }

  /** @returns how many rows the caller must now drop from the start */
  forgetPlayed(): number {
    const rows = this.#flow.forgetPlayed();
    this.row -= rows;
    return rows;
  }

  readonly #execute = (command: Int32Array, doubles: Float64Array): void => {
    const { book, listener } = this;
    if (command[CommandWord.owner] === TAKER)
      listener?.onTrade(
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
      event.kind = words[at];
      event.changeLots = words[at + DeltaWord.changeLots];
      event.canceledLots = canceledLotsOf(event);
      event.orderId = words[at + DeltaWord.venueOrderId];
      listener?.onLevel(event);
    }
  };
}
