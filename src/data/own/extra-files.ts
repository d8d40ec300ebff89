import { basename, resolve } from "node:path";

import { parseFixedInterval } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";

/** A file of the user's own data. */
export interface ExtraFile {
  readonly path: string;
  readonly delayMs: number;
}

/** Pairs `--extra-data` with `--extra-delay`, which is `2h` for every file or `mood.csv=2h` for one. @throws {UserError} */
export function extraFiles(paths: readonly string[] = [], delays: readonly string[] = []): ExtraFile[] {
  if (paths.length === 0 && delays.length > 0) throw new UserError("--extra-delay needs --extra-data");
  const byPath = new Map<string | undefined, number>();
  for (const delay of delays) {
    const mark = delay.lastIndexOf("=");
    for (const path of mark < 0 ? [undefined] : pathsNamed(delay.slice(0, mark), paths)) {
      if (byPath.has(path))
        throw new UserError(
          `--extra-delay: found two delays for ${path ?? "all files"}: give each file one, as in ${basename(paths[0])}=2h`,
        );
      byPath.set(path, delayMsOf(delay.slice(mark + 1), "--extra-delay"));
    }
  }
  return [...new Set(paths)].map((path) => ({ path, delayMs: byPath.get(path) ?? byPath.get(undefined) ?? 0 }));
}

/** @throws {UserError} */
export function delayMsOf(text: string, option: string): number {
  const parts = text
    .split(/(?<=[a-z])(?=\d)/)
    .map((part) => (/^0[a-z]*$/.test(part) ? 0 : (parseFixedInterval(part) ?? NaN)));
  const delayMs = parts.reduce((sum, ms) => sum + ms, 0);
  if (Number.isNaN(delayMs))
    throw new UserError(`${option}: expected a duration such as 15m, 2h or 1d, found "${text}"`);
  return delayMs;
}

function pathsNamed(name: string, paths: readonly string[]): Set<string> {
  const exact = paths.filter((path) => resolve(path) === resolve(name));
  const named = exact.length > 0 ? exact : paths.filter((path) => basename(path) === basename(name));
  if (named.length === 0)
    throw new UserError(`--extra-delay: expected one of ${namesText(paths)} before the =, found ${name}`);
  return new Set(named);
}
