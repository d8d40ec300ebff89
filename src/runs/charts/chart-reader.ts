import { fstatSync, readSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { UserError } from "../../core/errors.ts";
import { firstFrom } from "../../core/first-from.ts";
import { BytesMax } from "../../store/bounded-read.ts";
import { blockBytes, type Encoding } from "../../store/columnar/column-codec.ts";
import { decodeColumn } from "../../store/columnar/column-decoder.ts";
import { ViewedBuffer } from "../../store/columnar/viewed-buffer.ts";
import { openWhileUsed } from "../../store/scratch-file.ts";
import { regularFile } from "../../results/kinds/run-files.ts";
import {
  type BlockEntry,
  type ChartIndex,
  CHARTS_FILE,
  CHARTS_FORMAT,
  COLUMN_NUMBERS,
  TRAILER_BYTES,
} from "./chart-file.ts";

export type Columns = readonly Float64Array[];

/** Reads parts of a run's `charts.bin`. Each call throws a `UserError` if its part is damaged. */
export class ChartReader {
  readonly index: ChartIndex;
  readonly #file: { readonly path: string; readonly fd: number };
  readonly #bytes: number;

  constructor(folder: string) {
    this.#file = openWhileUsed(regularFile(join(folder, CHARTS_FILE)));
    this.#bytes = fstatSync(this.#file.fd).size;
    const end = this.#bytes - TRAILER_BYTES;
    const [bytes, crc] = this.#read(end, TRAILER_BYTES).u32;
    this.index = this.json([0, end - bytes, bytes, 0, crc]) as ChartIndex;
    if (this.index.format !== CHARTS_FORMAT)
      throw new UserError(`${CHARTS_FILE} has the format ${this.index.format}, which needs a later tradeswarm`);
  }

  json(block: BlockEntry): unknown {
    return JSON.parse(Buffer.from(this.#checked(block).u8.buffer, 0, block[2]).toString());
  }

  /** A whole table. */
  columns(table: number): Columns {
    const { width, blocks } = this.index.tables[table];
    return this.#decoded(blocks, width);
  }

  /** The rows whose keys lie from one to another, both included, with up to so many before and after them. */
  rows(table: number, [fromKey, toKey]: readonly [number, number], [before, after] = [0, 0]): number[][] {
    const { width, blocks } = this.index.tables[table];
    // The block before the first that begins at a key may end with rows of that key.
    let first = Math.max(
      0,
      blocks.findLastIndex(([key]) => key < fromKey),
    );
    let last = Math.max(
      first,
      blocks.findLastIndex(([key]) => key <= toKey),
    );
    for (let rows = 0; rows < before && first > 0;) rows += blocks[--first][3];
    for (let rows = 0; rows < after && last + 1 < blocks.length;) rows += blocks[++last][3];
    const columns = this.#decoded(blocks.slice(first, last + 1), width);
    const [keys] = columns;
    const start = Math.max(0, firstFrom(keys, fromKey) - before);
    const end = Math.min(keys.length, keys.findLastIndex((key) => key <= toKey) + 1 + after);
    return Array.from({ length: end - start }, (_, row) => columns.map((column) => column[start + row]));
  }

  /** How many rows have keys from one to another, both included. It reads two blocks at most. */
  count(table: number, [fromKey, toKey]: readonly [number, number]): number {
    const { width, blocks } = this.index.tables[table];
    const rowsBefore = (isBefore: (key: number) => boolean): number => {
      const last = Math.max(
        0,
        blocks.findLastIndex(([key]) => isBefore(key)),
      );
      const [keys] = this.#decoded(blocks.slice(last, last + 1), width);
      return blocks
        .slice(0, last)
        .reduce((sum, [, , , rows]) => sum + rows, keys.findLastIndex((key) => isBefore(key)) + 1);
    };
    return rowsBefore((key) => key <= toKey) - rowsBefore((key) => key < fromKey);
  }

  #decoded(blocks: readonly BlockEntry[], width: number): Columns {
    const count = blocks.reduce((sum, [, , , rows]) => sum + rows, 0);
    const columns = Array.from({ length: width }, () => new Float64Array(count));
    let done = 0;
    for (const block of blocks) {
      const [from, rows] = [this.#checked(block), block[3]];
      let at = 8 * width * COLUMN_NUMBERS;
      for (const [place, column] of columns.entries()) {
        const [encoding, widthBytes, base, unit, scale] = from.f64.subarray(place * COLUMN_NUMBERS);
        const target = column.subarray(done, done + rows);
        const encoded = { encoding: encoding as Encoding, widthBytes, base, unit };
        decodeColumn(encoded, { from, at, target, rows });
        if (scale !== 1) for (let row = 0; row < rows; row++) target[row] /= scale;
        at += blockBytes(encoded, rows);
      }
      done += rows;
    }
    return columns;
  }

  #checked([, offset, bytes, , crc]: BlockEntry): ViewedBuffer {
    const block = this.#read(offset, bytes);
    if (bytes === 0 || crc32(block.u8.subarray(0, bytes)) !== crc) throw damageAt(offset);
    return block;
  }

  #read(offset: number, bytes: number): ViewedBuffer {
    if (offset < 0 || offset + bytes > this.#bytes || bytes > BytesMax.state) throw damageAt(this.#bytes);
    const buffer = new ViewedBuffer(bytes);
    readSync(this.#file.fd, buffer.u8, 0, bytes, offset);
    return buffer;
  }
}

function damageAt(offset: number): UserError {
  return new UserError(`${CHARTS_FILE} is damaged near byte ${offset}`);
}
