import { existsSync } from "node:fs";
import { join } from "node:path";
import Papa from "papaparse";
import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { regularFile } from "./run-files.ts";

/** The cells of a row by column. Releases have added columns, so any may be missing. */
export type StoredRow = Readonly<Partial<Record<string, string>>>;

/** The rows of a run's table, such as fills.csv; none if the run has no such file. @throws {UserError} if it is damaged */
export function storedTable(folder: string, file: string): StoredRow[] {
  const path = join(folder, file);
  if (!existsSync(path)) return [];
  const text = boundedFile(regularFile(path), BytesMax.table).toString();
  const { data, errors } = Papa.parse<StoredRow>(text, {
    header: true,
    delimiter: ",",
    skipEmptyLines: true,
    // The writer puts an apostrophe before a name that a spreadsheet would run as a formula.
    transform: (cell) => cell.replace(/^'(?=[=+\-@\t\r])/, ""),
  });
  const error = errors.at(0);
  if (error !== undefined) throw new UserError(`${path} is damaged in line ${(error.row ?? 0) + 2}: ${error.message}`);
  return data;
}
