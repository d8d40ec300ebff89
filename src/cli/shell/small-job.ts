// A supervisor costs a start of Node. All it adds to a backtest is to explain a full heap or a crash.
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { MEMORY_BYTES } from "../../loading/watchdog/memory-meter.ts";

/** About 150,000 candles. */
const INPUT_BYTES_MAX = 8 * 2 ** 20;
const FILES_MAX = 100;
/** With less, the heap may be full before the watchdog has found a strategy that hoards. */
const MEMORY_BYTES_MIN = 2 ** 30;

/**
 * Whether the files that a command names are too small to fill the heap. Data of unknown size counts as large.
 * @param args those after the command's name
 */
export function isSmallJob(args: readonly string[], memoryBytes: number = MEMORY_BYTES): boolean {
  const words = args.flatMap((arg) => (arg.startsWith("--data=") ? ["--data", arg.slice("--data=".length)] : [arg]));
  let bytes = 0;
  for (const [at, word] of words.entries()) {
    // A file may stand behind the name of an option or of a venue.
    const paths = [word, word.slice(word.indexOf("=") + 1)];
    const isData = words[at - 1] === "--data" && !word.startsWith("sample:");
    if (isData) bytes += Math.min(...paths.map((path) => fileBytes(path) ?? folderBytes(path)));
    else bytes += fileBytes(paths[0]) ?? fileBytes(paths[1]) ?? 0;
  }
  return bytes <= INPUT_BYTES_MAX && memoryBytes >= MEMORY_BYTES_MIN;
}

function fileBytes(path: string): number | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() === true ? stats.size : undefined;
  } catch {
    return undefined;
  }
}

function folderBytes(path: string): number {
  try {
    const names = readdirSync(path);
    if (names.length > FILES_MAX) return Infinity;
    return names.reduce((bytes, name) => bytes + (fileBytes(join(path, name)) ?? Infinity), 0);
  } catch {
    return Infinity;
  }
}
