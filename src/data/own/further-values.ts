import { spawnSync } from "node:child_process";
import { extname } from "node:path";
import { fileURLToPath } from "node:url";
import { deserialize, serialize } from "node:v8";

import { sharedCompileCache } from "../../loading/compile-cache.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { BytesMax } from "../../store/bounded-read.ts";
import { LINES_PER_FILE } from "../checks/defects.ts";
import { type Block, RowSlot } from "../series/row-spool.ts";
import type { FurtherReply, FurtherRequest } from "./further-main.ts";
import type { FurtherTable, FurtherTables } from "./table-types.ts";

const MAIN = new URL(`./further-main${extname(import.meta.url)}`, import.meta.url);

export function furtherNames(further: FurtherTables | undefined): string[] {
  return [...new Set([...(further?.values() ?? [])].flatMap(({ names }) => names))];
}

/** Reads those of the named columns that are not loaded yet, in one pass over their files. @throws {UserError} */
export function loadFurther(all: Iterable<FurtherTable>, names: readonly string[]): void {
  const tables = [...new Set(all)].filter((table) =>
    names.some((name) => table.names.includes(name) && !table.loaded.has(name)),
  );
  if (tables.length === 0) return;
  const request: FurtherRequest = { tables: tables.map((table) => ({ ...table, loaded: new Map() })), names };
  const { status, signal, error, stdout, stderr } = spawnSync(process.execPath, [fileURLToPath(MAIN)], {
    input: serialize(request),
    maxBuffer: BytesMax.table,
    // Whatever NODE_OPTIONS preloads might print into the reply.
    env: { ...process.env, NODE_OPTIONS: "", NODE_COMPILE_CACHE: sharedCompileCache() },
  });
  if (status !== 0)
    throw new UserError(
      `${tables[0].head.place}: ${namesText(names)} cannot be read: ${error?.message ?? signal ?? stderr.toString()}`,
    );
  const reply = deserialize(stdout) as FurtherReply;
  if (typeof reply === "string") throw new UserError(reply);
  for (const [at, loaded] of reply.entries()) for (const [name, column] of loaded) tables[at].loaded.set(name, column);
}

export function furtherFault(further: FurtherTables, name: string): string | undefined {
  return [...further.values()].map(({ loaded }) => loaded.get(name)?.fault).find((fault) => fault !== undefined);
}

/** A loaded column's value for each row. Rows keep their line through sorting, joining and rolling. */
export function furtherValues(
  further: FurtherTables,
  blocks: Iterable<Block>,
  nameIn: (table: FurtherTable) => string | undefined,
  field: "values" | "codes" = "values",
): number[] {
  const columns = new Map(
    Array.from(further, ([index, table]) => [index, table.loaded.get(nameIn(table) ?? "")?.[field]]),
  );
  const values: number[] = [];
  for (const block of blocks)
    for (const position of block[RowSlot.position])
      values.push(columns.get(Math.floor(position / LINES_PER_FILE))?.[position % LINES_PER_FILE] ?? NaN);
  return values;
}
