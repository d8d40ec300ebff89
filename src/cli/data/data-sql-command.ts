import {
  type DuckDBConnection,
  DuckDBDecimalValue,
  type DuckDBValueConverter,
  type Json,
  JsonDuckDBValueConverter,
} from "@duckdb/node-api";
import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { beginPhase } from "../../core/phase.ts";
import { openSeries } from "../../data/bars.ts";
import { openCatalogue } from "../../data/folders/catalogue.ts";
import { copyTo, withDatabase } from "../../data/formats/database.ts";
import { formatOf, loadBars } from "../../data/series/write-bars.ts";
import { type DataAnswer, type DataOptions, dataTask, outputPath } from "./data-task.ts";
import { createTerminal, table } from "../shell/terminal.ts";

const TEXT_ROWS_MAX = 100;
const JSON_ROWS_MAX = 200_000;

export type SqlOptions = DataOptions & { readonly folder: string };

/** `tradeswarm data sql <query> [files...]` @returns the exit code */
export function sqlCommand(query: string, files: readonly string[], options: SqlOptions): Promise<number> {
  const path = options.out === undefined ? undefined : outputPath(options.out, files);
  return dataTask(options, ({ reading, signal, bar }) =>
    withDatabase(async (connection) => {
      const views = (await openCatalogue(connection, options.folder)).flatMap(({ view }) => view ?? []);
      if (files.length > 0) {
        const bars = await openSeries(files, reading);
        await connection.run(`CREATE VIEW data AS ${await loadBars(connection, bars, reading)}`);
        views.push("data");
        bar.clear();
        for (const { sentence } of bars.defects) createTerminal(options).log(`defect: ${printable(sentence)}`);
      }
      signal.addEventListener("abort", () => connection.interrupt());
      using _ = beginPhase("running the query");
      try {
        if (path === undefined) return await answer(connection, query, options);
        await copyTo(connection, { query: query.trim().replace(/;$/, ""), path, format: formatOf(path) });
        return { json: { outputPath: path }, text: `written to ${path}` };
      } catch (error) {
        throw new UserError(`${(error as Error).message}\ntables: ${views.join(", ") || "none"}`);
      }
    }),
  );
}

async function answer(connection: DuckDBConnection, query: string, { json }: SqlOptions): Promise<DataAnswer> {
  const rowsMax = json === true ? JSON_ROWS_MAX : TEXT_ROWS_MAX;
  const result = await connection.runAndReadUntil(query, rowsMax + 1);
  const isCut = result.currentRowCount > rowsMax;
  const advice = `more than ${rowsMax} rows: write them all with --out`;
  if (json === true) {
    if (isCut) throw new Error(advice);
    return { json: result.convertRowObjects(toJson), text: "" };
  }
  const rows = [result.columnNames(), ...result.getRows().slice(0, rowsMax)];
  return {
    json: [],
    text: table(rows.map((row) => row.map((value) => printable(String(value))))) + (isCut ? `\n… ${advice}` : ""),
  };
}

/** Counts and decimals become numbers where that loses nothing. */
const toJson: DuckDBValueConverter<Json> = (value, type, converter) => {
  if (typeof value === "bigint" && Number.isSafeInteger(Number(value))) return Number(value);
  if (value instanceof DuckDBDecimalValue && Math.abs(Number(value.value)) < 1e15) return value.toDouble();
  return JsonDuckDBValueConverter(value, type, converter);
};
