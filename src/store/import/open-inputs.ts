import { resolve } from "node:path";

import { UserError } from "../../core/errors.ts";
import { fileSource, type InputFile, inspectInput } from "./input-file.ts";
import type { TextSource } from "./line-reader.ts";
import { ZipArchive } from "./zip-archive.ts";

/** Texts of one import. All are open at once, and many systems allow a process 1,024 files. */
const INPUTS_MAX = 500;
/** What lies beside the data in downloads. */
const ACCESSORY = /(?:^|\/)(?:\.[^/]|__MACOSX\/)|readme[^/]{0,20}$|\.checksum$|\/$/i;

/**
 * Opens files and the zips among them as texts, for the duration of `read`.
 * @throws {UserError} where a file cannot be read or unpacked, or there are too many.
 */
export async function withInputs<Result>(
  paths: readonly string[],
  read: (sources: readonly TextSource[], files: readonly InputFile[]) => Promise<Result>,
): Promise<Result> {
  const distinct = new Map(paths.map((path) => [resolve(path), path]));
  const files: InputFile[] = [];
  const archives: ZipArchive[] = [];
  const sources: TextSource[] = [];
  try {
    for (const path of distinct.values()) {
      const file = inspectInput(path);
      files.push(file);
      if (file.packing === "zip") {
        const archive = await ZipArchive.open(path);
        archives.push(archive);
        const entries = archive.sources().filter(({ name }) => !ACCESSORY.test(name));
        if (entries.length === 0)
          throw new UserError(`${path}: expected a zip with market data, found no data file in it`);
        if (entries.some(({ name }) => name === "xl/workbook.xml" || name === "content.xml")) {
          throw new UserError(`${path}: is a spreadsheet workbook, expected text: save it as CSV`);
        }
        sources.push(...entries);
      } else sources.push(fileSource(file));
      if (sources.length > INPUTS_MAX) throw new UserError(`${path}: one import reads at most ${INPUTS_MAX} files`);
    }
    return await read(sources, files);
  } finally {
    for (const archive of archives) archive.close();
  }
}
