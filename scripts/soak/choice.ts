import { isAbsolute, posix, relative } from "node:path";

import { filesOf, soakFiles } from "../suites/suite-files.ts";
import { SOAK } from "../suites/suites.ts";
import { SoakError } from "./soak-error.ts";

/** What a soak is asked to run. */
export interface Choice {
  /** Parts of the files' paths. None means all files. */
  readonly paths: readonly string[];
  /** The pattern of the test runner's `-t`. */
  readonly testName: string | undefined;
  /** The environment's `TRADESWARM_SOAK_*`, and the seed of the properties if one is given. */
  readonly variables: Readonly<Record<string, string>>;
}

export const SEED_VARIABLE = "TRADESWARM_PROPERTY_SEED";

/**
 * The chosen files among those that differ from CI. A path that has none of those runs its tests as CI does.
 * @throws {SoakError} if a path has no test at all
 */
export function chosenFiles(root: string, paths: readonly string[], print: (line: string) => void): string[] {
  const differing = soakFiles(root);
  if (paths.length === 0) return differing;
  const all = filesOf(root, SOAK);
  const chosen = paths.flatMap((path) => {
    const part = posix.normalize((isAbsolute(path) ? relative(root, path) : path).replaceAll("\\", "/"));
    const named = all.filter((file) => part === "." || file.includes(part));
    // Without the two dashes, npm takes `--minutes` for itself and passes on only the number.
    const advice = Number(path) > 0 ? ` For a time limit, run: npm run soak -- --minutes ${path}` : "";
    if (named.length === 0) throw new SoakError(`No test file of the soak has "${path}" in its path.${advice}`);
    const namedAndDiffering = named.filter((file) => differing.includes(file));
    if (namedAndDiffering.length > 0) return namedAndDiffering;
    print(`The tests of ${path} have no other size or seeds in the soak, so they run as in CI.`);
    return named;
  });
  return [...new Set(chosen)];
}

/** The line for a shell that makes this choice. */
export function commandOf({ paths, testName, variables }: Choice): string {
  const settings = Object.entries(variables)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}=${quoted(value)}`);
  const words = testName === undefined ? paths : [...paths, "-t", testName];
  return [...settings, "npm run soak", ...(words.length > 0 ? ["--"] : []), ...words.map(quoted)].join(" ");
}

function quoted(word: string): string {
  return /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
