import type { DuckDBConnection } from "@duckdb/node-api";

import { UserError } from "../../core/errors.ts";
import type { InputFile } from "../../store/import/input-file.ts";
import { sqlPath, withDatabase } from "../formats/database.ts";
import { featherTable, numberOrText } from "../formats/read-binary.ts";
import { PLAIN_DIALECT } from "../formats/table-reader.ts";
import { type Cell, cellOf, type OpenTable } from "./cells.ts";
import { checkTableSize } from "./table-limits.ts";

/** Reads a Parquet or Feather table. @throws {UserError} */
export async function readBinaryCells({ path, packing }: InputFile, open: OpenTable): Promise<void> {
  if (packing === "dataset") throw new UserError(`${path}: is a recording of a market, expected a table`);
  try {
    await (packing === "feather"
      ? readFeather(path, open)
      : withDatabase((connection) => readParquet(connection, path, open)));
  } catch (error) {
    if (error instanceof UserError) throw error;
    throw new UserError(`${path}: is damaged or incomplete: ${(error as Error).message.split("\n")[0]}`);
  }
}

async function readParquet(connection: DuckDBConnection, path: string, open: OpenTable): Promise<void> {
  const from = `FROM read_parquet(${sqlPath(path)}, hive_partitioning = false)`;
  const total = Number((await connection.runAndReadAll(`SELECT count(*) ${from}`)).value(0, 0));
  const schema = await connection.run(`${from} LIMIT 0`);
  const names = schema.columnNames();
  checkTableSize(path, { rows: total, columns: names.length });
  const selected = schema.columnTypes().map((type, at) => numberOrText(names[at], String(type)));
  // Parquet keeps times in UTC, and pandas notes their zone beside them.
  const notes = await connection.runAndReadAll(
    `SELECT decode(value) FROM parquet_kv_metadata(${sqlPath(path)}) WHERE key = 'pandas'`,
  );
  const timeZone = /"timezone": "(\w+\/[\w/]+)"/.exec(String(notes.getRows().at(0)))?.[1];

  const addRow = open({ place: path, names, dialect: PLAIN_DIALECT, unit: "row", timeZone });
  let rows = 0;
  for await (const chunk of await connection.stream(`SELECT ${selected.join(", ")} ${from}`))
    for (const values of chunk.getRows())
      addRow(
        values.map((value) => cellOf(value)),
        ++rows,
      );
  if (rows !== total) throw new Error(`expected ${total} rows, found ${rows}`);
}

async function readFeather(path: string, open: OpenTable): Promise<void> {
  const table = await featherTable(path);
  const names = table.schema.fields.map(({ name }) => name);
  checkTableSize(path, { rows: table.numRows, columns: names.length });
  const zones = table.schema.fields.map(({ type }) => ("timezone" in type ? type.timezone : undefined) ?? "");
  const timeZone = zones.find((zone) => zone.includes("/"));
  const addRow = open({ place: path, names, dialect: PLAIN_DIALECT, unit: "row", timeZone });
  for (let row = 0; row < table.numRows; row++) {
    const values = table.children.map((column): unknown => column.at(row));
    const cells = values.map((value, at): Cell => {
      const isWall = value instanceof Date && zones[at] === "";
      return isWall ? String(cellOf(value)).replace("Z", "") : cellOf(value);
    });
    addRow(cells, row + 1, values);
  }
}
