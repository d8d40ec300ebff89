import { hash } from "node:crypto";
import { existsSync, mkdirSync, statSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { UserError } from "../../core/errors.ts";
import { importRecording } from "./import-recording.ts";
import { chooseFiles } from "../folders/folder-choice.ts";

/**
 * Imports the files of `tradeswarm record` or of Databento that `--data` names. The dataset stays beside the runs, whose replays need it,
 * and is used again until a file changes.
 * @param check runs before a new import
 * @returns its path
 */
export async function importRawData(
  paths: readonly string[],
  runs: string,
  check?: (paths: readonly string[]) => Promise<void>,
): Promise<string> {
  const versions = chooseFiles(paths, {}).files.map((path) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw new UserError(`there is no file ${path}`);
    return [resolve(path), stats.size, stats.mtimeMs];
  });
  const [inputPath, ...moreInputPaths] = paths;
  const folder = join(runs, ".imported", hash("sha256", JSON.stringify(versions)).slice(0, 16));
  const outputPath = join(folder, basename(inputPath).replace(/(\.raw|\.dbn)?(\.gz|\.zst)?$/, ".tsd"));
  if (existsSync(outputPath)) return outputPath;
  await check?.(paths);
  try {
    mkdirSync(folder, { recursive: true });
  } catch (error) {
    throw new UserError(`--runs: ${(error as Error).message}`);
  }
  const { warnings } = await importRecording({ inputPath, moreInputPaths, outputPath });
  const place = paths.length === 1 ? inputPath : `${inputPath} and ${moreInputPaths.length} more`;
  for (const warning of warnings) process.stderr.write(`warning: --data ${place}: ${warning}\n`);
  return outputPath;
}
