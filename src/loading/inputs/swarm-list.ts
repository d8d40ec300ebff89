// A list of strategies' files, written as a swarm's file. Threads, the queue, kept code and replay then have one path to go by.
import { hash } from "node:crypto";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join, relative, resolve, sep } from "node:path";
import { errorMessage, UserError } from "../../core/errors.ts";
import { stagingFolder, storeUrlOf } from "../../store/s3/store-paths.ts";
import { isFile, realPathOf } from "../code/source-files.ts";
import { isSwarmFile, LIST_NAME, readSwarmFile, swarmOfFiles } from "./swarm-file.ts";

const LISTS_FOLDER = ".swarms";
const MEMBER_FILE = /\.(?:[cm]?[jt]s|py|ya?ml|json)$/i;

/** One file stands for itself. Several get a swarm's file below the runs' folder. @throws {UserError} */
export function fileOfList(files: readonly string[], runs: string): string {
  if (files.length === 1) return files[0];
  for (const file of files) {
    if (!MEMBER_FILE.test(file))
      throw new UserError(
        `expected a strategy's .ts, .js or .py file as a member, found ${file}. An option takes one value: repeat it for more, as in --data a.csv --data b.csv. Candles follow --data, and a parameter is set as in --set oversold=25`,
      );
    if (!isFile(file)) throw new UserError(`there is no file ${resolve(file)}`);
  }

  // An outbox lasts for one command only, and all of it is uploaded.
  const parent = join(realPathOf(resolve(storeUrlOf(runs) === undefined ? runs : stagingFolder())), LISTS_FOLDER);
  const lines = swarmOfFiles(files).members.map(({ name, file }) => {
    const path = join("..", relative(parent, realPathOf(file))).replaceAll(sep, "/");
    return `  ${JSON.stringify(name)}: { file: ${JSON.stringify(path)} }\n`;
  });
  const text = `members:\n${lines.join("")}`;
  const folder = join(parent, hash("sha256", text).slice(0, 16));
  const path = join(folder, `${LIST_NAME}.yaml`);
  try {
    mkdirSync(folder, { recursive: true });
    // Another command may be reading the same list.
    const draft = `${path}.${process.pid}.new`;
    writeFileSync(draft, text);
    renameSync(draft, path);
  } catch (error) {
    throw new UserError(`the list of members cannot be stored: ${errorMessage(error)}`);
  }
  return path;
}

/** Whether `fileOfList` has written this file. */
export function isListFile(file: string): boolean {
  return file.split(sep).at(-3) === LISTS_FOLDER;
}

/** The file of each member of a swarm, or else the strategy's own. @throws {UserError} */
export function strategyFilesOf(file: string): string[] {
  return isSwarmFile(file) ? readSwarmFile(file).members.map((member) => member.file) : [file];
}
