import type { DuckDBConnection } from "@duckdb/node-api";
import { z } from "zod";

import type { BarFacts } from "../bar-types.ts";
import { sqlPath, sqlText } from "../formats/database.ts";
import { DEFECT_KINDS } from "../checks/defects.ts";
import { contractTermsSchema } from "../../model/contract-terms.ts";
import { listedTermsSchema } from "../../model/listed-terms.ts";
import { MADE_UP_KINDS } from "../samples/made-up.ts";

const KEY = "tradeswarm";
const time = z.number().min(-1e15).max(1e15);
const factsSchema = z.object({
  kind: z.enum(["candles", "trades", "funding"]),
  symbol: z.string(),
  intervalMs: z.number().min(0),
  tick: z.string(),
  lot: z.string(),
  firstMs: time,
  lastMs: time,
  count: z.int(),
  hasVolume: z.boolean(),
  sha256: z.string(),
  defects: z.array(z.object({ kind: z.enum(DEFECT_KINDS), count: z.int(), firstLine: z.int(), sentence: z.string() })),
  assumptions: z.array(z.string()),
  actions: z.array(z.object({ timeMs: time, split: z.number().positive(), dividend: z.number() })).optional(),
  prices: z.enum(["raw", "splitAdjusted", "adjusted"]).optional(),
  timeZone: z.string().optional(),
  formerly: z.array(z.string()).optional(),
  hasClosesOnly: z.boolean().optional(),
  madeUp: z.enum(MADE_UP_KINDS).optional(),
  contract: contractTermsSchema.optional(),
  listed: listedTermsSchema.optional(),
});

/** The option of COPY that keeps facts in a Parquet footer, so that an import does not hide what it repaired. */
export function factsOption(facts: BarFacts): string {
  return `KV_METADATA {${KEY}: ${sqlText(JSON.stringify(factsSchema.parse(facts)))}}`;
}

/** @returns undefined for a Parquet file that another program wrote */
export async function readFacts(connection: DuckDBConnection, path: string): Promise<BarFacts | undefined> {
  const found = await connection.runAndReadAll(
    `SELECT decode(value) FROM parquet_kv_metadata(${sqlPath(path)}) WHERE key = '${KEY}'`,
  );
  return found.currentRowCount === 0 ? undefined : factsSchema.safeParse(JSON.parse(String(found.value(0, 0)))).data;
}
