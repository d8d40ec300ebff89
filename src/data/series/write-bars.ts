import { rmSync, writeFileSync } from "node:fs";
import { extname } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";

import type { DuckDBConnection } from "@duckdb/node-api";

import type { BarFacts, BarOptions, Bars } from "../bar-types.ts";
import { copyTo, sqlName, sqlText, withDatabase } from "../formats/database.ts";
import { termsPathOf } from "./listed-facts.ts";
import { factsOption } from "./stored-facts.ts";
import { MADE_UP_COLUMN } from "../samples/made-up.ts";

const ISO_TIMES = "TIMESTAMPFORMAT '%Y-%m-%dT%H:%M:%S.%gZ'";
const PARQUET = "FORMAT parquet, COMPRESSION zstd";
/** Options of COPY, by the output's extension. */
export const TABLE_FORMATS: Readonly<Record<string, string>> = {
  ".parquet": PARQUET,
  ".csv": `FORMAT csv, ${ISO_TIMES}`,
  ".json": `FORMAT json, ARRAY true, ${ISO_TIMES}`,
  ".ndjson": `FORMAT json, ${ISO_TIMES}`,
};
const COLUMNS = {
  candles: "open, high, low, close, nullif(volume, 'NaN') AS volume",
  trades: "close AS price, nullif(volume, 'NaN') AS qty, CASE side WHEN 1 THEN 'buy' WHEN -1 THEN 'sell' END AS side",
  funding: "close AS funding_rate",
};
/** The size of DuckDB's vectors. */
const CHUNK_ROWS = 2_048;

/** The options of COPY for a file's name; Parquet unless it says otherwise. */
export function formatOf(path: string): string {
  return TABLE_FORMATS[extname(path).toLowerCase()] ?? PARQUET;
}

interface WriteOptions extends BarOptions {
  /** Further columns, with a value for each bar. */
  readonly kept?: ReadonlyMap<string, readonly number[]>;
}

export function writeBars(bars: Bars, path: string, options: WriteOptions = {}): Promise<void> {
  return withDatabase(async (connection) =>
    writeTable(connection, { query: await loadBars(connection, bars, options), path, facts: bars }),
  );
}

/** Parquet keeps the facts in its footer. Another format keeps the exchange's terms in a small file beside it. */
export async function writeTable(
  connection: DuckDBConnection,
  { query, path, facts }: { readonly query: string; readonly path: string; readonly facts: BarFacts },
): Promise<void> {
  const hasFooter = formatOf(path) === PARQUET;
  await copyTo(connection, { query, path, format: hasFooter ? `${PARQUET}, ${factsOption(facts)}` : formatOf(path) });
  if (hasFooter || facts.listed?.exchange === undefined) rmSync(termsPathOf(path), { force: true });
  else writeFileSync(termsPathOf(path), `${JSON.stringify(facts.listed)}\n`);
}

/** Copies bars into the database. @returns the query that gives them with their public columns */
export async function loadBars(connection: DuckDBConnection, bars: Bars, options: WriteOptions): Promise<string> {
  const { DOUBLE, DuckDBDataChunk } = await import("@duckdb/node-api");
  const usual = ["openMs", "open", "high", "low", "close", "volume", "side"] as const;
  const kept = [...(options.kept ?? [])];
  const names = [...usual, ...kept.map((_, at) => `kept${at}`)];
  await connection.run(
    `CREATE SCHEMA raw; CREATE TABLE raw.bars (${names.map((name) => `${name} DOUBLE`).join(", ")})`,
  );
  const appender = await connection.createAppender("bars", "raw");
  let done = 0;
  for (const columns of bars.chunks()) {
    const first = done;
    const all = [
      ...usual.map((name) => columns[name]),
      ...kept.map(([, values]) => values.slice(first, first + columns.openMs.length)),
    ];
    for (let from = 0; from < columns.openMs.length; from += CHUNK_ROWS) {
      const rows = Math.min(CHUNK_ROWS, columns.openMs.length - from);
      const chunk = DuckDBDataChunk.create(
        names.map(() => DOUBLE),
        rows,
      );
      for (const [index, values] of all.entries()) {
        const vector = chunk.getColumnVector(index);
        for (let i = 0; i < rows; i++) vector.setItem(i, values?.[from + i] ?? 0);
        vector.flush();
      }
      appender.appendDataChunk(chunk);
    }
    done += columns.openMs.length;
    options.onProgress?.(done / bars.count);
    await nextTurn();
    options.signal?.throwIfAborted();
  }
  appender.closeSync();
  const further = kept.map(([name], at) => `, nullif(kept${at}, 'NaN') AS ${sqlName(name)}`).join("");
  const origin = bars.madeUp === undefined ? "" : `, ${sqlText(bars.madeUp)} AS ${MADE_UP_COLUMN}`;
  return `SELECT epoch_ms(openMs::BIGINT) AS time, ${COLUMNS[bars.kind]}${actionColumns(bars)}${further}${origin} FROM raw.bars`;
}

/** Raw prices are wrong without them, and only Parquet has a footer. */
function actionColumns({ actions = [] }: Bars): string {
  const column = (name: "split" | "dividend", none: number): string =>
    `, CASE openMs ${actions.map((action) => `WHEN ${action.timeMs} THEN '${action[name]}'::DOUBLE`).join(" ")} ELSE ${none} END AS ${name}`;
  return actions.length === 0 ? "" : column("split", 1) + column("dividend", 0);
}
