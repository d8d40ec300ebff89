// Adds a download to the file of an earlier one. The database joins them, so that every row and column of that file stays as it is.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import type { DuckDBConnection } from "@duckdb/node-api";
import { intervalText } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import type { BarFacts, BarOptions, Bars } from "../bar-types.ts";
import { openSeries } from "../bars.ts";
import { copyTo, sqlPath, withDatabase } from "../formats/database.ts";
import { factsOption } from "../series/stored-facts.ts";
import { loadBars, writeTable } from "../series/write-bars.ts";

export interface AddedDownload {
  /** Of the whole file. */
  readonly facts: BarFacts;
  readonly added: number;
  /** Rows that the file had already, with another price or rate. They stay. */
  readonly differing: number;
}

const READERS: Readonly<Record<string, string>> = { ".csv": "read_csv", ".json": "read_json", ".ndjson": "read_json" };
const VALUE_COLUMNS = { candles: "close", trades: "price", funding: "funding_rate" };

/** @param earlier what the file holds @throws {UserError} if that is another series, or no download's table */
export async function addDownload(
  fresh: Bars,
  { path, earlier }: { readonly path: string; readonly earlier: BarFacts },
  options: Pick<BarOptions, "signal" | "onProgress">,
): Promise<AddedDownload> {
  const misfit = misfitOf(earlier, fresh, path);
  if (misfit !== undefined) throw refusal(path, misfit);
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-"));
  try {
    return await withDatabase(async (connection) => {
      await connection.run(`CREATE VIEW fresh AS ${await loadBars(connection, fresh, options)}`);
      const { shared, differing } = await compareWithFile(connection, path, fresh.kind);
      if (differing > Math.max(2, shared / 2))
        throw refusal(path, `has other values in ${differing} of the ${shared} rows that the download has too`);

      // Simultaneous trades keep their order.
      const query = `SELECT * EXCLUDE (turn) FROM (
        SELECT *, row_number() OVER () AS turn FROM earlier UNION ALL BY NAME
        SELECT * FROM (SELECT *, row_number() OVER () AS turn FROM fresh) ANTI JOIN earlier USING (time)) ORDER BY time, turn`;
      const joined = join(folder, "joined.parquet");
      const listed = { ...earlier.listed, ...fresh.listed };
      const known = { ...fresh, listed, defects: [...earlier.defects, ...fresh.defects] };
      await copyTo(connection, { query, path: joined, format: `FORMAT parquet, ${factsOption(known)}` });
      const { facts } = (await openSeries([joined], { signal: options.signal })).source;
      await writeTable(connection, { query: `FROM read_parquet(${sqlPath(joined)})`, path, facts });
      return { facts, added: facts.count - earlier.count, differing };
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function refusal(path: string, cause: string): UserError {
  return new UserError(`${path}: ${printable(cause)}, so the download cannot be added to it: choose another --out`);
}

function misfitOf(earlier: BarFacts, fresh: BarFacts, path: string): string | undefined {
  if (earlier.kind !== fresh.kind) return `holds ${earlier.kind}`;
  if (earlier.intervalMs > 0 && fresh.intervalMs > 0 && earlier.intervalMs !== fresh.intervalMs)
    return `holds candles of ${intervalText(earlier.intervalMs)}`;
  // Only a footer names the symbol.
  if (READERS[extname(path).toLowerCase()] === undefined && pairKey(earlier.symbol) !== pairKey(fresh.symbol))
    return `holds ${earlier.symbol}`;
  const { exchange = fresh.listed?.exchange } = earlier.listed ?? {};
  return exchange === (fresh.listed?.exchange ?? exchange) ? undefined : `is from ${exchange}`;
}

/** Makes the table `earlier` of the file, and counts the candles or rates that the download has too. */
async function compareWithFile(
  connection: DuckDBConnection,
  path: string,
  kind: BarFacts["kind"],
): Promise<Record<"shared" | "differing", number>> {
  const reader = READERS[extname(path).toLowerCase()] ?? "read_parquet";
  const value = VALUE_COLUMNS[kind];
  try {
    await connection.run(
      `CREATE TABLE earlier AS SELECT * REPLACE (time::TIMESTAMPTZ::TIMESTAMP AS time, ${value}::DOUBLE AS ${value}) FROM ${reader}(${sqlPath(path)})`,
    );
  } catch {
    throw refusal(path, `lacks the columns time and ${value} as a download writes them`);
  }
  if (kind === "trades") return { shared: 0, differing: 0 };
  const counts = await connection.runAndReadAll(
    `SELECT count(*), count_if(earlier.${value} <> fresh.${value}) FROM earlier JOIN fresh USING (time)`,
  );
  return { shared: Number(counts.value(0, 0)), differing: Number(counts.value(1, 0)) };
}
