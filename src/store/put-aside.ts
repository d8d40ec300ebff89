import { existsSync, globSync, mkdirSync, renameSync } from "node:fs";
import { join } from "node:path";

/** Moves the files that match into a new subfolder. @returns its path; undefined if there were none */
export function putAside(folder: string, patterns: readonly string[]): string | undefined {
  const names = existsSync(folder) ? globSync(patterns, { cwd: folder }) : [];
  if (names.length === 0) return undefined;
  const aside = join(folder, `until-${new Date().toISOString().replaceAll(/[:.]/g, "-")}`);
  mkdirSync(aside);
  for (const name of names) renameSync(join(folder, name), join(aside, name));
  return aside;
}
