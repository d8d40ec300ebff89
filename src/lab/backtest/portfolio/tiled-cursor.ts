import type { Bar } from "../../../agents/bar.ts";
import type { Market } from "../../../agents/market.ts";
import { assert } from "../../../core/assert.ts";
import type { Bars } from "../../data/bar-types.ts";
import { BarCursor, closeOfRow, type Row } from "../bar-cursor.ts";

const TILE_ROWS = 32;
const ROW_NUMBERS = 8;

/** The row that an instrument of a portfolio is at. It copies a few at a time, since each column would cost a cache miss at each row. */
export class TiledCursor implements Row {
  /** Infinity at the end. */
  openMs = NaN;
  /** A portfolio may end the row earlier. */
  closeMs = NaN;
  open = NaN;
  high = NaN;
  low = NaN;
  close = NaN;
  volume = NaN;
  side = NaN;
  readonly intervalMs: number;
  readonly #tile = new Float64Array(TILE_ROWS * ROW_NUMBERS);
  /** The place of the next row in the tile, and the end of its rows. */
  #next = 0;
  #end = 0;
  readonly #source: BarCursor;
  readonly #hasVolume: boolean;

  constructor(bars: Bars, fromMs: number) {
    this.intervalMs = bars.intervalMs;
    this.#source = new BarCursor(bars, fromMs);
    this.#hasVolume = bars.hasVolume;
    this.next();
  }

  next(): void {
    if (this.#next === this.#end) this.#fill();
    const tile = this.#tile;
    const at = this.#next;
    this.#next = at + ROW_NUMBERS;
    this.openMs = tile[at];
    this.closeMs = tile[at + 1];
    this.open = tile[at + 2];
    this.high = tile[at + 3];
    this.low = tile[at + 4];
    this.close = tile[at + 5];
    this.volume = tile[at + 6];
    this.side = tile[at + 7];
  }

  /** Whether the next row will take the place of this one and those before it. */
  get isAtEndOfTile(): boolean {
    return this.#next === this.#end;
  }

  /** Goes back within the tile. */
  rewind(rows: number): void {
    if (rows === 0) return;
    this.#next -= (rows + 1) * ROW_NUMBERS;
    assert(this.#next >= 0, "the rows are still in the tile");
    this.next();
  }

  /** The row before this one, which must be in the tile. */
  lastBar(market: Market): Bar {
    const tile = this.#tile;
    const at = this.#next - 2 * ROW_NUMBERS;
    return {
      market,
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
    this.#next = 0;
    this.#end = ROW_NUMBERS;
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
    this.#end = (end - first) * ROW_NUMBERS;
    source.moveTo(end);
    return undefined;
  }
}
