import { zstdCompressSync, zstdDecompressSync } from "node:zlib";

import type { DuckDBConnection } from "@duckdb/node-api";

import { UserError } from "../../core/errors.ts";
import { SIDE_NAMES } from "../../model/side.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { RowFlag, RowKind } from "../../store/columnar/recording-chunk.ts";
import { openDataset } from "../../store/columnar/recording-reader.ts";
import { columnKey } from "../../store/import/delimited-text.ts";
import type { InputFile } from "../../store/import/input-file.ts";
import { findColumns } from "./bar-columns.ts";
import type { BarOptions } from "./bar-types.ts";
import { sqlName, sqlPath, withDatabase } from "./database.ts";
import { readFacts } from "./stored-facts.ts";
import { type Field, type Reading, TableReader } from "./table-reader.ts";

interface Job {
  readonly path: string;
  readonly reading: Reading;
  readonly options: BarOptions;
}

/** Reads a Parquet or Feather table, or the trades of an imported recording. */
export async function readBinary({ path, packing }: InputFile, reading: Reading, options: BarOptions): Promise<void> {
  const job = { path, reading, options };
  if (packing === "dataset") return readTrades(job);
  try {
    await (packing === "feather" ? readFeather(job) : withDatabase((connection) => readParquet(connection, job)));
  } catch (error) {
    if (error instanceof UserError || options.signal?.aborted === true) throw error;
    throw new UserError(`${path}: is damaged or incomplete: ${(error as Error).message.split("\n")[0]}`);
  }
}

async function readParquet(connection: DuckDBConnection, job: Job): Promise<void> {
  const { path, reading, options } = job;
  const from = `FROM read_parquet(${sqlPath(path)}, hive_partitioning = false)`;
  const stored = await readFacts(connection, path);
  if (stored !== undefined) reading.stored.push(stored);
  const total = Number((await connection.runAndReadAll(`SELECT count(*) ${from}`)).value(0, 0));
  const schema = await connection.run(`${from} LIMIT 0`);
  const names = schema.columnNames();
  const types = schema.columnTypes().map(String);
  // A time without a zone is read as text where a zone or a column with the time of day must be applied to it.
  const isUtc = stored !== undefined || (options.timeZone === undefined && !types.includes("TIME"));
  const dates = types.map((type) =>
    /^TIMESTAMP|^DATE/.test(type) && (isUtc || type.endsWith("ZONE")) ? new Date(0) : undefined,
  );
  const selected = names.map((name, i) => {
    if (dates[i] !== undefined) return `epoch_ms(${sqlName(name)})::DOUBLE`;
    // By way of text, the FLOAT 0.1 stays 0.1.
    return `${sqlName(name)}::${types[i] === "FLOAT" ? "VARCHAR::DOUBLE" : /^(?:DOUBLE|DECIMAL.*\)|\w*INT(?:EGER)?)$/.test(types[i]) ? "DOUBLE" : "VARCHAR"}`;
  });
  const result = await connection.stream(`SELECT ${selected.join(", ")} ${from}`);
  const fields: Field[] = [];
  let reader: TableReader | undefined;
  let rows = 0;
  for await (const chunk of result) {
    options.signal?.throwIfAborted();
    const vectors = names.map((_, i) => chunk.getColumnVector(i));
    for (let row = 0, count = chunk.rowCount; row < count; row++) {
      for (let i = 0; i < vectors.length; i++) {
        const value = vectors[i].getItem(row) as number | string | null;
        dates[i]?.setTime(Number(value));
        fields[i] = value === null ? "" : (dates[i] ?? value);
      }
      reader ??= readerFor(job, names, fields);
      reader.addFields(fields, ++rows);
    }
    options.onProgress?.(rows / total);
  }
  if (rows !== total) throw new Error(`expected ${total} rows, found ${rows}`);
}

async function readFeather(job: Job): Promise<void> {
  const { CompressionType, setCompressionCodec, tableFromIPC } = await import("@uwdata/flechette");
  const { compress, decompress } = await import("lz4js");
  setCompressionCodec(CompressionType.LZ4_FRAME, {
    encode: (bytes) => compress(bytes),
    decode: (bytes) => decompress(bytes),
  });
  setCompressionCodec(CompressionType.ZSTD, {
    encode: zstdCompressSync,
    decode: (bytes) => new Uint8Array(zstdDecompressSync(bytes, { maxOutputLength: BytesMax.table })),
  });
  const table = tableFromIPC(new Uint8Array(boundedFile(job.path, BytesMax.table)), { useDate: true, useBigInt: true });
  const names = table.schema.fields.map(({ name }) => name);
  let reader: TableReader | undefined;
  for (let row = 0; row < table.numRows; row++) {
    const fields = table.children.map((column) => {
      const value = (column.at(row) ?? "") as Field | bigint | boolean;
      return typeof value === "number" || value instanceof Date ? value : String(value);
    });
    reader ??= readerFor(job, names, fields);
    reader.addFields(fields, row + 1);
  }
}

function readTrades(job: Job): void {
  const dataset = openDataset(job.path);
  try {
    const { instrument, startUnixNs } = dataset.header;
    const [startMs, startNs] = [Number(BigInt(startUnixNs) / 1_000_000n), Number(BigInt(startUnixNs) % 1_000_000n)];
    const [toPrice, toQty] = [multiplesOf(instrument.tick), multiplesOf(instrument.lot)];
    const reader = readerFor(job, ["time", "price", "qty", "side"], []);
    reader.select(instrument.symbol);
    for (let chunk = dataset.nextChunk(); chunk !== undefined; chunk = dataset.nextChunk()) {
      const { kind, side, flags, eventTime, price, qty } = chunk;
      for (let i = 0; i < chunk.rows; i++) {
        const isResting = kind[i] === RowKind.orderExecute || kind[i] === RowKind.hiddenExecute;
        if (!isResting && kind[i] !== RowKind.trade && kind[i] !== RowKind.crossTrade) continue;
        const hasSide = kind[i] !== RowKind.crossTrade && (flags[i] & RowFlag.sideUnknown) === 0;
        const taker = hasSide ? SIDE_NAMES[isResting ? 1 - side[i] : side[i]] : "";
        const timeMs = startMs + Math.floor((startNs + eventTime[i]) / 1e6);
        reader.addFields([timeMs, toPrice(price[i]), toQty(qty[i]), taker], chunk.firstRow + i + 1);
      }
    }
  } finally {
    dataset.close();
  }
}

/** Divides whole numbers, so that 3 steps of 0.1 are 0.3. */
function multiplesOf(step: string): (count: number) => number {
  const [whole, fraction = ""] = step.split(".");
  const [units, scale] = [Number(whole + fraction), Number(`1e${fraction.length}`)];
  return (count) => (count * units) / scale;
}

function readerFor({ path, reading, options }: Job, names: readonly string[], first: readonly Field[]): TableReader {
  const firstRow = first.map((field) => (field instanceof Date ? field.toISOString() : String(field)));
  const columns = findColumns({ columns: names.map((name) => columnKey(name)), firstRow }, path);
  if (columns === undefined) {
    throw new UserError(`${path}: expected the columns of candles or trades, found ${names.slice(0, 20).join(", ")}`);
  }
  return new TableReader(reading, { place: path, columns, dialect: { separator: ",", decimalMark: "." } }, options);
}
