import { existsSync } from "node:fs";
import { delimiter, resolve } from "node:path";

import { describe, test } from "vitest";

export const QUICKFIX = { "g++": "apt install g++", "/usr/include/quickfix": "apt install libquickfix-dev" };

/**
 * Describes tests that need external programs. If one is missing, a skipped test stands in their place and a warning
 * says so. Where `CI` is set, that is an error.
 * @param programs how to install each, by its name or absolute path
 */
export function describeWithPrograms(
  programs: Readonly<Record<string, string>>,
  name: string,
  define: () => void,
): void {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const missing = Object.keys(programs).find(
    (program) => !folders.some((folder) => existsSync(resolve(folder, program))),
  );
  if (missing !== undefined) {
    const problem = `there is no ${missing} (${programs[missing]})`;
    if (process.env["CI"] !== undefined) throw new Error(problem);
    console.warn(`SKIPPED: ${problem}, so not proven: ${name}`);
  }
  describe.skipIf(missing !== undefined)(name, () => {
    if (missing === undefined) define();
    else test(`needs ${missing}`, () => {});
  });
}
