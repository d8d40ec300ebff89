import { statSync } from "node:fs";

import { UserError } from "../../core/errors.ts";
import { fileSource, inspectInput, isText } from "../../store/import/input-file.ts";
import type { TextSource } from "../../store/import/line-reader.ts";
import { WORKBOOK } from "../folders/folder-choice.ts";
import type { OpenTable } from "./cells.ts";
import { readObjectCells } from "./object-cells.ts";
import { OwnTableBuilder, type OwnTableOptions } from "./own-table.ts";
import { NoTable, readTextCells } from "./text-cells.ts";
import type { OwnTable } from "./table-types.ts";
import { DECIMAL_MARKS } from "../formats/field-text.ts";

export interface OwnFileOptions extends OwnTableOptions {
  /** Whether another program may be writing the file. A last line without its end then waits, and the file may be empty. */
  readonly isFollowed?: boolean | undefined;
}

export interface OwnTables {
  /** A workbook or a zip may have several, and a followed file none yet. */
  readonly tables: readonly OwnTable[];
  /** Why sheets or entries were passed over. */
  readonly skipped: readonly string[];
}

/** Reads the user's own data from a file, or from a program's rows or columns. @throws {UserError} */
export async function readOwnData(
  source: string | { readonly place: string; readonly data: unknown },
  options: OwnFileOptions = {},
): Promise<OwnTables> {
  const { isFollowed = false } = options;
  const builders: OwnTableBuilder[] = [];
  const open: OpenTable = (head) => {
    const decimalMark = head.dialect.decimalMark ?? (options.decimalMark && DECIMAL_MARKS[options.decimalMark]);
    const builder = new OwnTableBuilder({ ...head, dialect: { ...head.dialect, decimalMark } });
    builders.push(builder);
    return builder.add;
  };
  let skipped: string[] = [];
  if (typeof source === "string") skipped = await readFileCells(source, open, isFollowed);
  else readObjectCells(source.data, source.place, open);

  const tables = builders.map((builder) => builder.finish(options));
  if (tables.length === 0 && skipped.length > 0) throw new UserError(skipped[0]);
  if (!isFollowed && tables.every(({ timeMs }) => timeMs.length === 0))
    throw new UserError(`${typeof source === "string" ? source : source.place}: has no rows`);
  return { tables, skipped };
}

/** @returns why sheets or entries were passed over */
async function readFileCells(path: string, open: OpenTable, isFollowed: boolean): Promise<string[]> {
  const stat = statSync(path, { throwIfNoEntry: false });
  // Opening a pipe would wait for its writer.
  if (stat?.isFile() === false) throw new UserError(`${path}: is no file`);
  if (isFollowed && stat?.size === 0) return [];
  const file = inspectInput(path);
  if (file.packing === "zip") {
    // Among hours, a midnight must not pass for a bare date.
    if (WORKBOOK.test(file.name))
      return readParts(
        await (await import("../formats/read-workbook.ts")).sheetsOf(path, { writesMidnight: true }),
        open,
      );
    const { withInputs } = await import("../../store/import/open-inputs.ts");
    return withInputs([path], (entries) => readParts(entries, open));
  }
  if (isText(file)) await readTextCells(fileSource(file), open, isFollowed && file.packing === "plain");
  else await (await import("./binary-cells.ts")).readBinaryCells(file, open);
  return [];
}

async function readParts(parts: readonly TextSource[], open: OpenTable): Promise<string[]> {
  const skipped: string[] = [];
  for (const part of parts) {
    try {
      await readTextCells(part, open, false);
    } catch (error) {
      if (!(error instanceof NoTable)) throw error;
      skipped.push(error.message);
    }
  }
  return skipped;
}
