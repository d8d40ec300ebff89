import { encodeColumn, newColumnBlock } from "../../store/columnar/column-codec.ts";
import { ViewedBuffer } from "../../store/columnar/viewed-buffer.ts";
import { addBlock, type BlockSpool } from "./block-spool.ts";
import { type BlockEntry, COLUMN_NUMBERS, type StoredTable } from "./chart-file.ts";

export const BLOCK_ROWS_MAX = 4_096;
/** So many of the latest rows can always be taken back. */
const REVOCABLE_ROWS = 64;

const COLUMN = new Float64Array(BLOCK_ROWS_MAX + REVOCABLE_ROWS);
const DESCRIBED = newColumnBlock();
const NO_CELLS = new Float64Array(0);
/** The room of a table that is finished, for the next one. */
let spare = NO_CELLS;
let encoded = new ViewedBuffer(0);

/** Collects the rows of one table of `charts.bin`, and packs them block by block. */
export class TableWriter {
  /** Row after row. It is another array after `nextRow`. */
  cells = NO_CELLS;
  readonly #spool: BlockSpool;
  readonly #scales: readonly number[];
  readonly #width: number;
  readonly #cellsMax: number;
  readonly #blocks: BlockEntry[] = [];
  #end = 0;

  /** @param scales for each column, the factor that mostly makes whole numbers of its values, which are stored in fewer bytes */
  constructor(spool: BlockSpool, scales: readonly number[], blockRows = BLOCK_ROWS_MAX) {
    this.#spool = spool;
    this.#scales = scales;
    this.#width = scales.length;
    this.#cellsMax = (blockRows + REVOCABLE_ROWS) * scales.length;
  }

  /** -Infinity before the first row. */
  get lastKey(): number {
    return this.#end === 0 ? -Infinity : this.cells[this.#end - this.#width];
  }

  /** Adds a row, which the caller fills. @returns where it begins in `cells` */
  nextRow(): number {
    if (this.#end === this.cells.length) this.#makeRoom();
    const at = this.#end;
    this.#end = at + this.#width;
    return at;
  }

  add(row: readonly number[]): void {
    const at = this.nextRow();
    for (let column = 0; column < row.length; column++) this.cells[at + column] = row[column];
  }

  /** Takes back the latest rows whose keys are larger. */
  dropAfter(key: number): void {
    while (this.lastKey > key) this.#end -= this.#width;
  }

  /** No row may follow. A second call gives the same. */
  finish(): StoredTable {
    if (this.#end > 0) this.#pack(this.#end / this.#width);
    if (this.cells.length > spare.length) spare = this.cells;
    this.cells = NO_CELLS;
    return { width: this.#width, blocks: this.#blocks };
  }

  #makeRoom(): void {
    if (this.#end === this.#cellsMax) return this.#pack(this.#end / this.#width - REVOCABLE_ROWS);
    const isSpareEnough = spare.length >= this.#cellsMax;
    const grown = isSpareEnough
      ? spare.subarray(0, this.#cellsMax)
      : new Float64Array(Math.min(this.#cellsMax, Math.max(16 * this.#width, 64 * this.#end)));
    if (isSpareEnough) spare = NO_CELLS;
    grown.set(this.cells);
    this.cells = grown;
    return undefined;
  }

  /** Moves the first rows to the spool. */
  #pack(rows: number): void {
    const width = this.#width;
    const bytesMax = 8 * width * (COLUMN_NUMBERS + rows);
    if (encoded.byteLength < bytesMax) encoded = new ViewedBuffer(bytesMax);
    let at = 8 * width * COLUMN_NUMBERS;
    for (const [column, wanted] of this.#scales.entries()) {
      const scale = wanted !== 1 && this.#takeScaled(column, rows, wanted) ? wanted : 1;
      if (scale === 1) this.#take(column, rows);
      at += encodeColumn(COLUMN, { type: "f64", rows, out: encoded, at, block: DESCRIBED });
      const { encoding, widthBytes, base, unit } = DESCRIBED;
      encoded.f64.set([encoding, widthBytes, base, unit, scale], column * COLUMN_NUMBERS);
    }
    this.#blocks.push(addBlock(this.#spool, encoded.u8.subarray(0, at), this.cells[0], rows));
    this.cells.copyWithin(0, rows * width, this.#end);
    this.#end -= rows * width;
  }

  #take(column: number, rows: number): void {
    const { cells } = this;
    const width = this.#width;
    for (let row = 0; row < rows; row++) COLUMN[row] = cells[row * width + column];
  }

  /** @returns false if a value would not come back exactly */
  #takeScaled(column: number, rows: number, scale: number): boolean {
    const { cells } = this;
    const width = this.#width;
    for (let row = 0; row < rows; row++) {
      const value = cells[row * width + column];
      const whole = Math.floor(value * scale + 0.5);
      if (whole / scale !== value) return false;
      COLUMN[row] = whole;
    }
    return true;
  }
}
