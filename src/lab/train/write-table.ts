import { DuckDBTimestampTZValue } from "@duckdb/node-api";
import { labelOf } from "../../learning/samples.ts";
import { copyTo, sqlName, withDatabase } from "../../data/formats/database.ts";
import { checkColumns } from "../features/write-parquet.ts";
import type { Split } from "./split-by-time.ts";

const FIXED = { time: "TIMESTAMPTZ", symbol: "VARCHAR", split: "VARCHAR", label_move: "DOUBLE", label_up: "DOUBLE" };

/** Writes all rows as Parquet. The features come last, in the order of a model's inputs. @throws {UserError} */
export async function writeTable(path: string, split: Split, names: readonly string[]): Promise<void> {
  const columns = [...Object.entries(FIXED), ...names.map((name) => [name, "DOUBLE"])];
  checkColumns(columns.map(([name]) => name));
  await withDatabase(async (connection) => {
    await connection.run(
      `CREATE TABLE samples (${columns.map(([name, type]) => `${sqlName(name)} ${type}`).join(", ")})`,
    );
    const appender = await connection.createAppender("samples");
    for (const part of ["incomplete", "train", "gap", "test"] as const) {
      for (const sample of split[part]) {
        appender.appendTimestampTZ(new DuckDBTimestampTZValue(BigInt(Math.round(1_000 * sample.timeMs))));
        appender.appendVarchar(sample.symbol);
        appender.appendVarchar(part);
        for (const value of [sample.move, labelOf(sample, "probabilities"), ...sample.row]) {
          if (Number.isFinite(value)) appender.appendDouble(value);
          else appender.appendNull();
        }
        appender.endRow();
      }
    }
    appender.closeSync();
    await copyTo(connection, { query: "SELECT * FROM samples ORDER BY time, symbol", path, format: "FORMAT parquet" });
  });
}
