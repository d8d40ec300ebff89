import { ByteWriter, type SchemaElement } from "hyparquet-writer";
import { writePageHeader } from "hyparquet-writer/src/datapage.js";
import { writeRleBitPackedHybrid } from "hyparquet-writer/src/encoding.js";
import type { writeMetadata } from "hyparquet-writer/src/metadata.js";
import { snappyCompress } from "hyparquet-writer/src/snappy.js";
import { assert } from "../../core/assert.ts";

export type RowGroup = Parameters<typeof writeMetadata>[1]["row_groups"][number];
type Chunk = RowGroup["columns"][number];
type PageHeader = Omit<Parameters<typeof writePageHeader>[1], "uncompressed_page_size" | "compressed_page_size">;

/** A text, or a whole number. */
export type Cell = string | number | bigint;

/** From here on, the order of JavaScript's strings differs from that of UTF-8. */
const OUT_OF_ORDER = /[\uD800-\u{10FFFF}]/u;

/**
 * The cells of one optional column in a row group. The library's own writer takes a value for each row, and walks them all
 * several times. Here an empty cell costs nothing, and a value that repeats is converted once.
 */
export class ParquetColumn {
  readonly #element: SchemaElement;
  /** A bit for each row that has a value, which is how Parquet packs its definition levels. */
  readonly #filled: Uint8Array;
  /** For each value, its place in the dictionary. */
  readonly #codes: Int32Array;
  #count = 0;
  #distinct: Cell[] = [];
  /** Left out as long as the values only rise, as times and serial numbers do. */
  #codesByCell: Map<Cell, number> | undefined;
  #last: Cell | undefined;
  #lastCode = 0;

  constructor(element: SchemaElement, rowsMax: number) {
    this.#element = element;
    this.#filled = new Uint8Array(Math.ceil(rowsMax / 8));
    this.#codes = new Int32Array(rowsMax);
  }

  /** Rows come in order, and each at most once. */
  set(row: number, cell: Cell): void {
    if (cell !== this.#last) {
      this.#lastCode = this.#codeOf(cell);
      this.#last = cell;
    }
    this.#filled[row >> 3] |= 1 << (row & 7);
    this.#codes[this.#count++] = this.#lastCode;
  }

  /** Writes the column's chunk of a group of so many rows, and begins the next. */
  flush(file: ByteWriter, rows: number): Chunk {
    const { name, type = "BYTE_ARRAY" } = this.#element;
    const distinct = this.#distinct;
    const start = file.offset;
    const hasRepeats = distinct.length < this.#count;
    const encoding = hasRepeats ? "RLE_DICTIONARY" : "PLAIN";
    const page = this.#levels(rows);
    let bytes = 0;
    if (hasRepeats) {
      const dictionary = new ByteWriter();
      for (const cell of distinct) this.#appendPlain(dictionary, cell);
      const header = { num_values: distinct.length, encoding: "PLAIN" } as const;
      bytes += writePage(file, dictionary, { type: "DICTIONARY_PAGE", dictionary_page_header: header });
      const codeBits = 32 - Math.clz32(Math.max(1, distinct.length - 1));
      page.appendUint8(codeBits);
      writeRleBitPackedHybrid(page, this.#codes.subarray(0, this.#count), codeBits);
    } else for (const cell of distinct) this.#appendPlain(page, cell);
    const pageStart = file.offset;
    const levels = { definition_level_encoding: "RLE", repetition_level_encoding: "RLE" } as const;
    bytes += writePage(file, page, { type: "DATA_PAGE", data_page_header: { num_values: rows, encoding, ...levels } });
    const extremes = this.#codesByCell === undefined ? [...distinct.slice(0, 1), ...distinct.slice(-1)] : distinct;
    const statistics = { null_count: BigInt(rows - this.#count), ...boundsOf(extremes) };

    this.#filled.fill(0);
    this.#count = 0;
    this.#distinct = [];
    this.#codesByCell = undefined;
    this.#last = undefined;
    return {
      file_offset: BigInt(start),
      meta_data: {
        type,
        encodings: hasRepeats ? ["PLAIN", "RLE", encoding] : ["PLAIN", "RLE"],
        path_in_schema: [name],
        codec: "SNAPPY",
        num_values: BigInt(rows),
        total_compressed_size: BigInt(file.offset - start),
        total_uncompressed_size: BigInt(bytes),
        data_page_offset: BigInt(pageStart),
        ...(hasRepeats && { dictionary_page_offset: BigInt(start) }),
        statistics,
      },
    };
  }

  #codeOf(cell: Cell): number {
    const distinct = this.#distinct;
    if (this.#codesByCell === undefined && (this.#last === undefined || cell > this.#last))
      return distinct.push(cell) - 1;
    this.#codesByCell ??= new Map(distinct.map((each, code) => [each, code]));
    let code = this.#codesByCell.get(cell);
    if (code === undefined) this.#codesByCell.set(cell, (code = distinct.push(cell) - 1));
    return code;
  }

  /** The start of a data page: its length in bytes, and then one run of equal levels or of packed ones. */
  #levels(rows: number): ByteWriter {
    const page = new ByteWriter();
    page.appendUint32(0);
    if (this.#count === 0 || this.#count === rows) {
      page.appendVarInt(rows << 1);
      page.appendUint8(Number(this.#count > 0));
    } else {
      const groups = Math.ceil(rows / 8);
      page.appendVarInt((groups << 1) | 1);
      page.appendBytes(this.#filled.subarray(0, groups));
    }
    page.view.setUint32(0, page.index - 4, true);
    return page;
  }

  #appendPlain(page: ByteWriter, cell: Cell): void {
    const { type } = this.#element;
    assert((type === "BYTE_ARRAY") === (typeof cell === "string"), "a cell has the type of its column");
    if (typeof cell === "string") return appendText(page, cell);
    if (type === "INT64" && typeof cell === "number" && Number.isSafeInteger(cell)) {
      page.appendUint32(cell >>> 0);
      return page.appendInt32(Math.floor(cell / 2 ** 32));
    }
    const whole = BigInt(cell);
    assert(BigInt.asIntN(type === "INT64" ? 64 : 128, whole) === whole, "a number fits its column");
    if (type === "INT64") return page.appendInt64(whole);
    // A wide decimal has its highest byte first.
    const at = page.index;
    page.appendInt64(0n);
    page.appendInt64(0n);
    page.view.setBigInt64(at, whole >> 64n);
    page.view.setBigInt64(at + 8, whole);
  }
}

function appendText(page: ByteWriter, text: string): void {
  const at = page.index;
  page.appendUint32(text.length);
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code < 0x80) page.appendUint8(code);
    else {
      page.appendBytes(Buffer.from(text.slice(index)));
      return page.view.setUint32(at, page.index - at - 4, true);
    }
  }
}

/** @returns how many bytes it would have taken uncompressed */
function writePage(file: ByteWriter, page: ByteWriter, header: PageHeader): number {
  const compressed = snappyCompress(page.getBytes());
  const start = file.offset;
  writePageHeader(file, { ...header, uncompressed_page_size: page.offset, compressed_page_size: compressed.length });
  const headerBytes = file.offset - start;
  file.appendBytes(compressed);
  return headerBytes + page.offset;
}

/** By these a reader passes over the row groups that its query does not need. */
function boundsOf(cells: readonly Cell[]): { min_value?: string | bigint; max_value?: string | bigint } {
  if (cells.length === 0) return {};
  let least = cells[0];
  let most = cells[0];
  for (const cell of cells) {
    if (cell > most) most = cell;
    else if (cell < least) least = cell;
  }
  if (typeof least !== "string" || typeof most !== "string")
    return { min_value: BigInt(least), max_value: BigInt(most) };
  return OUT_OF_ORDER.test(least + most) ? {} : { min_value: least, max_value: most };
}
