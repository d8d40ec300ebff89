import type { Nanos } from "../../core/units.ts";
import type { RecordedFlowOptions } from "../../venues/simulated/recorded-flow.ts";
import { BookTape, type TapeBook, type TapeListener } from "./book-tape.ts";
import type { RecordedPart } from "./recorded-book.ts";
import { RowWindow } from "./row-window.ts";

export type TapeGrids = Pick<RecordedFlowOptions, "ticksPerTick" | "lotsPerLot">;

/** Plays one recording chunk by chunk, as a `BookTape` would play it whole. */
export class StreamedTape {
  readonly book: TapeBook;
  readonly #part: RecordedPart;
  readonly #window: RowWindow;
  readonly #tape: BookTape;
  /** The first that has rows left. */
  #spanAt = 0;

  constructor(part: RecordedPart, grids: TapeGrids, listener: TapeListener) {
    this.#part = part;
    this.#window = new RowWindow(part);
    this.#window.slide(0);
    this.#tape = new BookTape({ ...grids, rows: this.#window.rows });
    this.#tape.listener = listener;
    this.book = this.#tape.book;
    this.#readAhead();
  }

  /** When the next frame is due, from the book's start; Infinity after the last. */
  get nextNs(): Nanos {
    return this.#part.offsetNs + this.#window.timesNs[this.#tape.row];
  }

  /** Whether the book is the venue's until the next frame. */
  get isWhole(): boolean {
    const { spans } = this.#part;
    const lastRow = this.#window.rows.firstRow + this.#tape.row - 1;
    const nextRow = this.nextNs === Infinity ? lastRow : lastRow + 1;
    while (this.#spanAt < spans.length && spans[this.#spanAt].lastRow < nextRow) this.#spanAt++;
    return this.#spanAt < spans.length && spans[this.#spanAt].firstRow <= lastRow;
  }

  /** Plays one message of the venue, after which the book is consistent. */
  playFrame(): void {
    let isEnded: boolean;
    do {
      isEnded = this.#tape.playRow();
      this.#readAhead();
    } while (!isEnded && this.#tape.row < this.#window.rows.rows);
  }

  #readAhead(): void {
    while (this.#window.isShortAt(this.#tape.row)) this.#window.slide(this.#tape.forgetPlayed());
  }
}
