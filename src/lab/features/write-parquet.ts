import type { DuckDBConnection, DuckDBValue } from "@duckdb/node-api";
import { BIGINT, DOUBLE, DuckDBDataChunk, INTEGER, VARCHAR } from "@duckdb/node-api";
import type { Problem } from "../../core/errors.ts";
import { UserError } from "../../core/errors.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeatureRows } from "./export-features.ts";
import { copyTo, sqlName, withDatabase } from "../../data/formats/database.ts";

/** Rows that are handed over at once: what the database works in. */
const CHUNK_ROWS = 2_048;

/** What followed a sample, as a column: how far the mid had gone by then. */
export interface Ahead {
  readonly column: string;
  readonly aheadNs: Nanos;
}

/**
 * Writes samples as a Parquet file: time, venue and symbol, a column for each feature, null where too little was known, and
 * for each `Ahead` the logarithm of the mid so much later over the mid now, null where the run has no sample then.
 * @param originMs when the clock showed 0, if it has a date; it adds the column `utc`
 * @throws {UserError} when two columns have the same name, or the file cannot be written
 */
export async function writeParquet(
  path: string,
  sampled: FeatureRows,
  aheads: readonly Ahead[] = [],
  originMs?: number,
): Promise<void> {
  const fixed = originMs === undefined ? FIXED : [...FIXED, "utc"];
  checkColumns([...fixed, ...sampled.specs.map(({ name }) => name), ...aheads.map(({ column }) => column)]);
  await withDatabase(async (connection) => {
    await fill(connection, sampled);
    await copyTo(connection, { query: query(sampled, aheads, originMs), path, format: "FORMAT parquet" });
  });
}

const FIXED = ["timeNs", "venue", "symbol"];

/** Column names are case-insensitive in the database. */
export function checkColumns(names: readonly string[]): void {
  const problems: Problem[] = names.flatMap((name, place) => {
    const other = names.findIndex((each) => each.toLowerCase() === name.toLowerCase());
    return other === place ? [] : [{ path: name, message: `the table has a column ${names[other]} already` }];
  });
  if (problems.length > 0) throw new UserError("features cannot be told apart by their names", { problems });
}

async function fill(connection: DuckDBConnection, { table, specs, markets }: FeatureRows): Promise<void> {
  await connection.run("CREATE TABLE markets (market INTEGER, venue VARCHAR, symbol VARCHAR)");
  const listed = await connection.createAppender("markets");
  const marketRows = markets.map(({ venue, symbol }, number) => [number, venue, symbol]);
  const marketChunk = DuckDBDataChunk.create([INTEGER, VARCHAR, VARCHAR]);
  marketChunk.setRows(marketRows);
  listed.appendDataChunk(marketChunk);
  listed.closeSync();
  const features = specs.map((_, place) => `f${place} DOUBLE`);
  await connection.run(`CREATE TABLE samples (timeNs BIGINT, market INTEGER, mid DOUBLE, ${features.join(", ")})`);
  const appender = await connection.createAppender("samples");
  const known = (value: number): DuckDBValue => (Number.isNaN(value) ? null : value);
  for (let from = 0; from < table.rows; from += CHUNK_ROWS) {
    const rows = Array.from({ length: Math.min(CHUNK_ROWS, table.rows - from) }, (_, place) => from + place);
    const chunk = DuckDBDataChunk.create([BIGINT, INTEGER, DOUBLE, ...specs.map(() => DOUBLE)]);
    chunk.setColumns([
      rows.map((row) => BigInt(table.timesNs[row])),
      rows.map((row) => table.markets[row]),
      rows.map((row) => known(table.mids[row])),
      ...specs.map((_, place) => rows.map((row) => known(table.value(place, row)))),
    ]);
    appender.appendDataChunk(chunk);
  }
  appender.closeSync();
}

function query({ specs }: FeatureRows, aheads: readonly Ahead[], originMs: number | undefined): string {
  const columns = [
    "now.timeNs",
    ...(originMs === undefined ? [] : [`make_timestamp(${originMs * 1000} + now.timeNs // 1000) AS utc`]),
    "venue",
    "symbol",
    ...specs.map(({ name }, place) => `now.f${place} AS ${sqlName(name)}`),
    ...aheads.map(({ column }, place) => `ln(a${place}.mid / now.mid) AS ${sqlName(column)}`),
  ];
  const joins = aheads.map(
    ({ aheadNs }, place) =>
      `LEFT JOIN samples a${place} ON a${place}.market = now.market AND a${place}.timeNs = now.timeNs + ${aheadNs}`,
  );
  return `SELECT ${columns.join(", ")} FROM samples now JOIN markets USING (market) ${joins.join(" ")} ORDER BY now.timeNs, now.market`;
}
