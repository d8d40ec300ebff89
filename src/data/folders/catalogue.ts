import { readdirSync } from "node:fs";
import { join } from "node:path";

import type { DuckDBConnection } from "@duckdb/node-api";

import { UserError } from "../../core/errors.ts";
import { readDatasetSummary } from "../../store/columnar/dataset-footer.ts";
import type { BarFacts } from "../bar-types.ts";
import { sqlName, sqlPath } from "../formats/database.ts";
import { readFacts } from "../series/stored-facts.ts";

export interface CatalogueEntry extends Partial<Omit<BarFacts, "kind">> {
  readonly file: string;
  readonly kind: BarFacts["kind"] | "recording" | "other" | "damaged";
  /** Its name in SQL. */
  readonly view?: string;
}

/** Lists a folder's Parquet files and recordings from their footers, and makes a view of each Parquet file. */
export async function openCatalogue(connection: DuckDBConnection, folder: string): Promise<CatalogueEntry[]> {
  const entries: CatalogueEntry[] = [];
  const taken = new Set(["data"]);
  for (const file of namesIn(folder).filter((name) => /.\.(?:parquet|tsd)$/.test(name))) {
    const path = join(folder, file);
    try {
      if (file.endsWith(".tsd")) {
        entries.push({ file, ...recordingFacts(path) });
        continue;
      }
      let view = file
        .slice(0, -".parquet".length)
        .toLowerCase()
        .replaceAll(/[^\p{L}\d]+|^(?=\d)/gu, "_");
      while (taken.has(view)) view += "_";
      taken.add(view);
      await connection.run(`CREATE VIEW ${sqlName(view)} AS FROM read_parquet(${sqlPath(path)})`);
      entries.push({ file, view, kind: "other", ...(await readFacts(connection, path)) });
    } catch {
      entries.push({ file, kind: "damaged" });
    }
  }
  return entries;
}

/** What the header and the footer of a dataset say, with the importer's counts. */
export function recordingFacts(path: string): Omit<CatalogueEntry, "file"> & { counts: Record<string, number> } {
  const {
    header,
    footer: { rows, times, counts },
  } = readDatasetSummary(path);
  const { symbol, tick, lot } = header.instrument;
  const msOf = (ns = 0): number => Number((BigInt(header.startUnixNs) + BigInt(ns)) / 1_000_000n);
  return {
    kind: "recording",
    symbol,
    tick,
    lot,
    count: rows,
    firstMs: msOf(times?.eventTimeMin),
    lastMs: msOf(times?.eventTimeMax),
    counts,
    ...(header.source.isMadeUp === true && { madeUp: "simulation" }),
  };
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).sort();
  } catch (error) {
    throw new UserError(`${folder}: cannot be listed: ${(error as Error).message}`);
  }
}
