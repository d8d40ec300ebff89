import { createHash } from "node:crypto";
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";

import { UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { fileSource, hashInput, inspectInput, isText } from "../../store/import/input-file.ts";
import type { BarColumns } from "./bar-columns.ts";
import type { BarOptions } from "./bar-types.ts";
import { readText } from "./read-text.ts";
import type { Spool } from "./row-spool.ts";
import { sortRows } from "./sort-rows.ts";
import { Reading } from "./table-reader.ts";

const DATA_FILE = /^(?!\.|readme).*\.(?:csv|tsv|txt|json|gz|zst|zip|parquet|feather|tsd)$/i;

export interface SortedRows {
  readonly reading: Reading;
  readonly columns: BarColumns;
  readonly spool: Spool;
  readonly sha256: string;
  /** When the newest file was written. */
  readonly writtenMs: number;
}

/** The paths, with each folder replaced by the data files in it. */
export function dataFiles(paths: readonly string[]): string[] {
  return paths.flatMap((path) => {
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
    const names = readdirSync(path).filter((name) => DATA_FILE.test(name));
    if (names.length === 0) throw new UserError(`${path}: expected a folder with data files, found none in it`);
    return names.sort().map((name) => join(path, name));
  });
}

/** Reads the rows of one instrument. @throws {UserError} where there are none, or those of several */
export async function readFiles(paths: readonly string[], options: BarOptions): Promise<SortedRows> {
  const files = dataFiles(paths).map((path) => inspectInput(path));
  const reading = new Reading();
  const hashes: string[] = [];
  for (const [index, file] of files.entries()) {
    const each = { ...options, onProgress: (share: number) => options.onProgress?.((index + share) / files.length) };
    if (file.packing === "zip") {
      const { withInputs } = await import("../../store/import/open-inputs.ts");
      await withInputs([file.path], async (sources) => {
        for (const source of sources) await readText(source, reading, each);
      });
    } else if (isText(file)) await readText(fileSource(file), reading, each);
    else await (await import("./read-binary.ts")).readBinary(file, reading, each);
    hashes.push(await hashInput(file, options));
  }
  checkSymbols(paths[0], [...reading.symbols.values()], options.symbol);
  const { columns, log } = reading;
  const spool = reading.rows.finish();
  const unsound = log.list().reduce((sum, { kind, count }) => sum + (kind === "empty" ? 0 : count), 0);
  // What is left of a file whose columns were misunderstood must not pass for data.
  if (columns === undefined || spool.count === 0 || (unsound > spool.count && unsound > 10)) {
    const problems = log.list().map(({ sentence }) => ({ path: "", message: sentence }));
    const what = spool.count === 0 ? `has no usable ${columns?.kind ?? "rows"}` : "most rows are unusable";
    throw new UserError(`${paths[0]}: ${what}`, { problems });
  }
  const sorted = sortRows(spool, { isTrades: columns.kind === "trades", log });
  const conflicts = log.list().find(({ kind }) => kind === "conflict")?.count ?? 0;
  // Files of one series may differ where they meet, in a candle that was unfinished.
  if (log.files.length > 1 && conflicts > 2 * log.files.length) {
    throw new UserError(
      `${paths[0]}: the files disagree in ${conflicts} rows: expected one instrument and one interval`,
    );
  }
  return {
    reading,
    columns,
    spool: sorted,
    sha256: hashes.length === 1 ? hashes[0] : createHash("sha256").update(hashes.join("")).digest("hex"),
    writtenMs: Math.max(...files.map(({ path }) => statSync(path).mtimeMs)),
  };
}

function checkSymbols(path: string, found: readonly string[], wanted: string | undefined): void {
  const listed = printable(found.slice(0, 20).join(", ")).slice(0, 400) + (found.length > 20 ? ", …" : "");
  if (wanted === undefined && found.length > 1) {
    throw new UserError(`${path}: holds ${found.length} instruments (${listed}): choose one with --symbol`);
  }
  if (wanted !== undefined && found.length > 0 && !found.some((each) => each.toUpperCase() === wanted.toUpperCase())) {
    throw new UserError(`${path}: has no rows of ${wanted}, only of ${listed}`);
  }
}
