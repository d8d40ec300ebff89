import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

import type { DuckDBConnection } from "@duckdb/node-api";

import { UserError } from "../../core/errors.ts";
import { renameDurably } from "../../store/durable-name.ts";

/** Runs `work` on an empty DuckDB that keeps time in UTC, spills to a temporary folder and downloads no extensions. */
export async function withDatabase<Result>(work: (connection: DuckDBConnection) => Promise<Result>): Promise<Result> {
  const { DuckDBInstance } = await import("@duckdb/node-api");
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-"));
  const instance = await DuckDBInstance.create(":memory:", {
    autoinstall_known_extensions: "false",
    temp_directory: folder,
  });
  const connection = await instance.connect();
  try {
    await connection.run("SET TimeZone = 'UTC'");
    return await work(connection);
  } finally {
    connection.closeSync();
    instance.closeSync();
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Writes a query's rows to a file that appears only when it is whole. `format` holds the options of COPY. */
export async function copyTo(
  connection: DuckDBConnection,
  { query, path, format }: { readonly query: string; readonly path: string; readonly format: string },
): Promise<void> {
  const partial = resolve(`${path}.partial`);
  try {
    await connection.run(`COPY (${query}\n) TO ${sqlText(partial)} (${format})`);
    renameDurably(partial, path);
  } catch (error) {
    rmSync(partial, { force: true });
    throw new UserError(`${path}: cannot be written: ${(error as Error).message}`);
  }
}

export function sqlName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export function sqlText(value: string): string {
  return `'${value.replaceAll("'", "''")}'`;
}

/** One local file: DuckDB would take some names for patterns or addresses. */
export function sqlPath(path: string): string {
  return sqlText(resolve(path).replaceAll(/[*?[]/g, "[$&]"));
}
