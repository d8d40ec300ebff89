import type { Bar } from "../../agents/bar.ts";
import type { Market } from "../../agents/market.ts";
import { assert } from "../../core/assert.ts";
import type { Bars } from "../../data/bar-types.ts";
import { BarCursor, closeOfRow, type Row } from "../engine/bar-cursor.ts";

const TILE_ROWS = 32;
const ROW_NUMBERS = 8;

/** The row that an instrument of a portfolio is at. It copies a few at a time, since each column would cost a cache miss at each row. */
export class TiledCursor implements Row {
  readonly intervalMs: number;
  readonly #tile = new Float64Array(TILE_ROWS * ROW_NUMBERS);
  /** The places in the tile of its row, and of the last one. */
  #at = 0;
  #last = 0;
  readonly #market: Market;
  readonly #source: BarCursor;
  readonly #hasVolume: boolean;

  constructor(market: Market, bars: Bars, fromMs: number) {
    this.#market = market;
    this.intervalMs = bars.intervalMs;
    this.#source = new BarCursor(bars, fromMs);
    this.#hasVolume = bars.hasVolume;
    this.#fill();
  }

  /** Infinity at the end. */
  get openMs(): number {
    return this.#tile[this.#at];
  }

  get closeMs(): number {
    return this.#tile[this.#at + 1];
  }

  /** A portfolio may end the row earlier. */
  set closeMs(closeMs: number) {
    this.#tile[this.#at + 1] = closeMs;
  }

  get open(): number {
    return this.#tile[this.#at + 2];
  }

  get high(): number {
    return this.#tile[this.#at + 3];
  }

  get low(): number {
    return this.#tile[this.#at + 4];
  }

  get close(): number {
    return this.#tile[this.#at + 5];
  }

  get volume(): number {
    return this.#tile[this.#at + 6];
  }

  get side(): number {
    return this.#tile[this.#at + 7];
  }

  next(): void {
    if (this.isAtEndOfTile) this.#fill();
    else this.#at += ROW_NUMBERS;
  }

  /** Whether the next row will take the place of this one and those before it. */
  get isAtEndOfTile(): boolean {
    return this.#at === this.#last;
  }

  /** Goes back within the tile. */
  rewind(rows: number): void {
    this.#at -= rows * ROW_NUMBERS;
    assert(this.#at >= 0, "the rows are still in the tile");
  }

  /** A row so far before this one, which must be in the tile. */
  closedBar(back: number): Bar {
    const tile = this.#tile;
    const at = this.#at - back * ROW_NUMBERS;
    return {
      market: this.#market,
      openMs: tile[at],
      closeMs: tile[at + 1],
      open: tile[at + 2],
      high: tile[at + 3],
      low: tile[at + 4],
      close: tile[at + 5],
      volume: tile[at + 6] || 0,
    };
  }

  #fill(): void {
    const tile = this.#tile;
    const source = this.#source;
    this.#at = 0;
    this.#last = 0;
    if (source.openMs === Infinity) return void tile.fill(Infinity, 0, 2);
    const { chunk, row: first } = source;
    const { openMs, open, high, low, close, volume, side } = chunk;
    const end = Math.min(openMs.length, first + TILE_ROWS);
    for (let row = first, at = 0; row < end; row++, at += ROW_NUMBERS) {
      tile[at] = openMs[row];
      tile[at + 1] = closeOfRow(chunk, row, this.intervalMs);
      tile[at + 2] = open[row];
      tile[at + 3] = high[row];
      tile[at + 4] = low[row];
      tile[at + 5] = close[row];
      tile[at + 6] = this.#hasVolume ? volume[row] : NaN;
      tile[at + 7] = side === undefined ? 0 : side[row];
    }
    this.#last = (end - first - 1) * ROW_NUMBERS;
    source.moveTo(end);
    return undefined;
  }
}
