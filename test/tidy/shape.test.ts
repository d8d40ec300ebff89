import { existsSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { EXPORTED_FILES, MANIFEST, projectFiles, ROOT, sourceFiles } from "./project-files.ts";

/** A file has one subject. Under a tighter cap, classes shed fragments that still write each other's fields. */
const LINES_MAX = 500;

/** Such a folder collects what nobody placed. */
const FOLDERS_WITHOUT_SUBJECT = /(^|\/)(utils?|common|misc|helpers?|shared|lib)\//;

test(`no file of the sources has more than ${LINES_MAX} lines`, () => {
  const long = sourceFiles()
    .filter(({ path }) => path.startsWith("src/"))
    .map(({ path, text }) => ({ path, lines: text.trimEnd().split("\n").length }))
    .filter(({ lines }) => lines > LINES_MAX);
  expect(long).toEqual([]);
});

test("folders are named after what they hold", () => {
  expect(projectFiles().filter((path) => FOLDERS_WITHOUT_SUBJECT.test(path))).toEqual([]);
});

test("every export and command of the package is a file", () => {
  const named = [...EXPORTED_FILES, ...Object.values(MANIFEST.bin)];
  expect(named.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
});
