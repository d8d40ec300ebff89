import { statSync } from "node:fs";
import { DatasetFile } from "../../store/columnar/dataset-file.ts";
import type { DatasetHeader } from "../../store/columnar/dataset-header.ts";
import { inspectInput } from "../../store/import/input-file.ts";
import { dataFilesAt } from "../folders/folder-choice.ts";
import { UserError } from "../../core/errors.ts";
import { timeText } from "../time/bar-time.ts";

export interface DatasetAt {
  readonly path: string;
  readonly header: DatasetHeader;
}

/** A file, if it is an imported recording, or those in a folder. @throws {UserError} if one is damaged */
export function datasetsAt(given: string): DatasetAt[] {
  const stats = statSync(given, { throwIfNoEntry: false });
  let paths: string[] = [];
  if (stats?.isDirectory() === true) paths = dataFilesAt(given).filter((path) => path.endsWith(".tsd"));
  else if (stats?.isFile() === true && stats.size > 0 && inspectInput(given).packing === "dataset") paths = [given];
  return paths.map((path) => {
    const file = new DatasetFile(path);
    file.close();
    return { path, header: file.header };
  });
}

export function overlapError(paths: readonly [string, string], fromMs: number, toMs: number): UserError {
  return new UserError(
    `--data: ${paths.join(" and ")} overlap: both have one market's book from ${timeText(fromMs)} to ${timeText(toMs)}. Leave one out, or merge the raw files with tradeswarm data import`,
  );
}
