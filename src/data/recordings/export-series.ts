import { UserError } from "../../core/errors.ts";
import type { LogQuery } from "../../model/log-query.ts";
import { instrumentsOf } from "../../world/markets.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { copyTo, sqlPath, sqlText, withDatabase } from "../formats/database.ts";
import { MADE_UP_COLUMN, type MadeUp } from "../samples/made-up.ts";
import { liveBooksOf } from "../../world/scenario/exchange-venues.ts";

/**
 * Copies the rows of a run's series that match a query. Prices and volumes stay exact: DECIMAL in Parquet, else text.
 * @returns the number of rows
 * @throws {UserError} if the series is damaged, or the file cannot be written
 */
export function exportSeries(
  source: string,
  options: { readonly scenario: Scenario; readonly query: LogQuery; readonly out: string; readonly format: string },
): Promise<number> {
  const { scenario, query, out, format } = options;
  const instruments = instrumentsOf(scenario).flat();
  const exact = (grid: "tick" | "lot"): string =>
    format === "parquet" ? `DECIMAL(38, ${Math.max(...instruments.map((each) => each[grid].scale))})` : "VARCHAR";
  const columns = `{timeNs: 'BIGINT', time: 'VARCHAR', venue: 'VARCHAR', symbol: 'VARCHAR',
    bid: '${exact("tick")}', ask: '${exact("tick")}', volume: '${exact("lot")}', trades: 'BIGINT'}`;
  // A row bears the time at which its interval ends.
  const conditions = [
    `timeNs > ${query.fromNs ?? -1}`,
    ...(query.toNs === undefined ? [] : [`timeNs <= ${query.toNs}`]),
    ...among("venue", query.venues),
    ...among("symbol", query.instruments),
  ];
  const isSimulated = scenario.recorded === undefined && liveBooksOf(scenario).length === 0;
  return withDatabase(async (connection) => {
    const created = await connection
      .runAndReadAll(
        `CREATE TABLE series AS FROM read_csv(${sqlPath(source)}, header = true, auto_detect = false,
         hive_partitioning = false, columns = ${columns}) WHERE ${conditions.join(" AND ")}`,
      )
      .catch((error: unknown) => {
        const [problem] = (error as Error).message.split("\n");
        throw new UserError(`${source} is damaged (${problem}): delete it, and the series comes from the journal`);
      });
    await copyTo(connection, {
      query: isSimulated
        ? `SELECT *, ${sqlText("simulation" satisfies MadeUp)} AS ${MADE_UP_COLUMN} FROM series`
        : "FROM series",
      path: out,
      format: `FORMAT ${format === "ndjson" ? "json" : format}`,
    });
    return Number(created.getRows()[0][0]);
  });
}

function among(column: string, names: readonly string[] = []): string[] {
  return names.length === 0 ? [] : [`${column} IN (${names.map(sqlText).join(", ")})`];
}
