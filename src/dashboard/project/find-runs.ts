import { existsSync, readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { KIND_FILE, statedKind } from "../../results/kinds/run-files.ts";
import { RUN_MARKS } from "../../results/kinds/run-kinds.ts";

const DEPTH_MAX = 5;
/** Sweeps, backtests and downloads keep their caches and trials here. */
const NOT_RUNS = /^\.|^downloads$/;

/** The folders of all runs below the roots, and those in which none was found. Links, such as `latest`, are not followed. */
export function findRuns(roots: readonly string[]): string[] {
  const found = roots.filter((root) => existsSync(root)).flatMap((root) => runsIn(relative(".", root) || ".", 0));
  return [...new Set(found)];
}

function runsIn(folder: string, depth: number): string[] {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    const has = (name: string): boolean => entries.some((entry) => entry.name === name);
    const below = (): string[] =>
      entries
        .filter((entry) => entry.isDirectory() && !NOT_RUNS.test(entry.name))
        .flatMap(({ name }) => runsIn(join(folder, name), depth + 1));
    // A desk that holds its results is listed as those.
    if (has("journal.db") && isMarked(join(folder, "results"))) return [join(folder, "results")];
    // A contest has a run for each entrant.
    const mayBeContest = has(KIND_FILE)
      ? statedKind(folder) === "contest"
      : has("result.json") && !has("manifest.json");
    if (has("journal.db") || mayBeContest) return [folder, ...below().filter(isMarked)];
    if (RUN_MARKS.some(has) || (depth > 1 && has("desks"))) return [folder];
    const found = depth < DEPTH_MAX ? below() : [];
    return depth === 0 || found.some(isMarked) ? found : [folder];
  } catch {
    return [folder];
  }
}

function isMarked(folder: string): boolean {
  return [...RUN_MARKS, "desks"].some((name) => existsSync(join(folder, name)));
}
