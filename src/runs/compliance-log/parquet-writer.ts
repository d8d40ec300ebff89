import type { SchemaElement } from "hyparquet-writer";
import { ByteWriter } from "hyparquet-writer";
import { writeMetadata } from "hyparquet-writer/src/metadata.js";
import type { Listed } from "../../model/listing.ts";
import type { Column, ColumnType } from "../../results/events/columns.ts";
import { COLUMNS } from "../../results/events/columns.ts";
import { type DecimalScales, WIDE_DECIMAL, widelyScaled } from "./decimal-scales.ts";
import type { LogRow, LogWriter } from "./log-row.ts";
import type { ByteSink } from "./ndjson-writer.ts";
import { type Cell, ParquetColumn, type RowGroup } from "./parquet-column.ts";

/** Rows that are gathered before they are written: what an export holds in memory. */
const ROW_GROUP_ROWS = 16_384;
const MAGIC = Buffer.from("PAR1");
const TYPES = COLUMNS.map(({ type }) => type);

/**
 * Writes rows as a Parquet file: one column for each of the log's, null where a row has no value. Decimals are DECIMAL
 * of one scale for each kind of amount, the finest that any instrument of the run needs, and exact.
 */
export class ParquetLogWriter implements LogWriter {
  readonly #sink: ByteSink;
  readonly #scales: DecimalScales | undefined;
  readonly #rowGroupRows: number;
  readonly #schema: SchemaElement[];
  readonly #columns: readonly ParquetColumn[];
  /** Its offset counts the whole file, and it holds only what the sink has not had yet. */
  readonly #file = new ByteWriter(1 << 20);
  readonly #groups: RowGroup[] = [];
  #rows = 0;

  /** @param options without `scales`, all amounts come as decimal text */
  constructor(sink: ByteSink, options: { readonly scales?: DecimalScales; readonly rowGroupRows?: number } = {}) {
    const { scales, rowGroupRows = ROW_GROUP_ROWS } = options;
    const elements = COLUMNS.map((one) => elementOf(one, scales));
    this.#sink = sink;
    this.#scales = scales;
    this.#rowGroupRows = rowGroupRows;
    this.#schema = [{ name: "log", num_children: COLUMNS.length }, ...elements];
    this.#columns = elements.map((element) => new ParquetColumn(element, rowGroupRows));
    this.#file.appendBytes(MAGIC);
  }

  write(row: LogRow): void {
    for (let place = row.placeAfter(-1); place >= 0; place = row.placeAfter(place))
      this.#columns[place].set(this.#rows, this.#cell(TYPES[place], row.valueAt(place), row.listed));
    if (++this.#rows === this.#rowGroupRows) this.#flush();
  }

  commit(): void {
    this.#flush();
    const rows = this.#groups.reduce((sum, { num_rows }) => sum + num_rows, 0n);
    const contents = { schema: this.#schema, num_rows: rows, row_groups: this.#groups };
    writeMetadata(this.#file, { version: 2, created_by: "tradeswarm", metadata_length: 0, ...contents });
    this.#file.appendBytes(MAGIC);
    this.#handOn();
    this.#sink.commit();
  }

  discard(): void {
    this.#sink.discard();
  }

  /** A value as Parquet keeps it: all numbers are whole numbers of something. */
  #cell(type: ColumnType, value: number | string, listed: Listed | undefined): Cell {
    if (type !== "price" && type !== "qty" && type !== "money") return value;
    if (typeof value === "string") return widelyScaled(value);
    return (listed && this.#scales?.scaled(type, value, listed)) ?? value;
  }

  #flush(): void {
    if (this.#rows === 0) return;
    const start = this.#file.offset;
    const columns = this.#columns.map((column) => column.flush(this.#file, this.#rows));
    this.#groups.push({
      columns,
      num_rows: BigInt(this.#rows),
      total_byte_size: columns.reduce((sum, { meta_data }) => sum + (meta_data?.total_uncompressed_size ?? 0n), 0n),
      total_compressed_size: BigInt(this.#file.offset - start),
    });
    this.#rows = 0;
    this.#handOn();
  }

  #handOn(): void {
    this.#sink.write(this.#file.getBytes());
    this.#file.index = 0;
  }
}

function elementOf({ name, type }: Column, scales: DecimalScales | undefined): SchemaElement {
  const optional = { name, repetition_type: "OPTIONAL" } as const;
  if (type === "int") return { ...optional, type: "INT64" };
  if (type === "text" || type === "json") return { ...optional, type: "BYTE_ARRAY", converted_type: "UTF8" };
  return { ...optional, ...(scales?.element(type) ?? WIDE_DECIMAL) };
}
