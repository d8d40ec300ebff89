import { statSync } from "node:fs";

import { UserError } from "../../core/errors.ts";
import { fileSource, inspectInput, isText } from "../../store/import/input-file.ts";
import type { TextSource } from "../../store/import/line-reader.ts";
import type { BarOptions } from "../bar-types.ts";
import { WORKBOOK } from "../folders/folder-choice.ts";
import { readObjectCells } from "./object-cells.ts";
import { OwnTableBuilder, type OwnTableOptions } from "./own-table.ts";
import { NoTable, readTextCells, type TextOptions } from "./text-cells.ts";
import type { OwnTable } from "./table-types.ts";
import { DECIMAL_MARKS } from "../formats/field-text.ts";

export interface OwnFileOptions extends OwnTableOptions, Pick<BarOptions, "onProgress"> {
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
  const { isFollowed = false, onProgress } = options;
  const builders: OwnTableBuilder[] = [];
  const open: TextOptions["open"] = (head) => {
    const decimalMark = head.dialect.decimalMark ?? (options.decimalMark && DECIMAL_MARKS[options.decimalMark]);
    const builder = new OwnTableBuilder({ ...head, dialect: { ...head.dialect, decimalMark } });
    builders.push(builder);
    return builder;
  };
  let skipped: string[] = [];
  if (typeof source === "string") skipped = await readFileCells(source, { open, isFollowed, onProgress });
  else readObjectCells(source.data, source.place, (head) => open(head).add);

  const tables = builders.map((builder) => builder.finish(options));
  if (tables.length === 0 && skipped.length > 0) throw new UserError(skipped[0]);
  if (!isFollowed && tables.every(({ timeMs }) => timeMs.length === 0))
    throw new UserError(`${typeof source === "string" ? source : source.place}: has no rows`);
  return { tables, skipped };
}

/** @returns why sheets or entries were passed over */
async function readFileCells(path: string, options: TextOptions): Promise<string[]> {
  const { open, isFollowed } = options;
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
        options,
      );
    const { withInputs } = await import("../../store/import/open-inputs.ts");
    return withInputs([path], (entries) => readParts(entries, options));
  }
  if (isText(file))
    await readTextCells(fileSource(file), { ...options, isFollowed: isFollowed && file.packing === "plain" });
  else await (await import("./binary-cells.ts")).readBinaryCells(file, (head) => open(head).add);
  return [];
}

async function readParts(parts: readonly TextSource[], options: TextOptions): Promise<string[]> {
  const skipped: string[] = [];
  for (const part of parts) {
    try {
      await readTextCells(part, { ...options, isFollowed: false });
    } catch (error) {
      if (!(error instanceof NoTable)) throw error;
      skipped.push(error.message);
    }
  }
  return skipped;
}
