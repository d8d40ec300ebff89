import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";

import { tapeName } from "../../runs/kinds/run-files.ts";
import { checkTape } from "./session-tape.ts";

test.each([
  [undefined, { budget: 500, sharesAccount: false, recoveriesMax: 0 }],
  [2, { budget: 500 }],
])("a tape with the desk rules %s repeats by the defaults of its time", async (deskRules, desk) => {
  const folder = mkdtempSync(join(tmpdir(), "tape-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, tapeName(1));
  const header = { format: 1, deskRules, scenario: { desks: [{ budget: 500 }] } };
  writeFileSync(path, gzipSync(`${JSON.stringify(["header", header])}\n`));
  expect((await checkTape(path)).scenario.desks).toEqual([desk]);
});

test("a tape of a newer format is refused by its number", async () => {
  const folder = mkdtempSync(join(tmpdir(), "tape-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, tapeName(1));
  writeFileSync(path, gzipSync(`${JSON.stringify(["header", { format: 3 }])}\n`));
  await expect(checkTape(path)).rejects.toThrow("has format 3, and this version reads up to 2");
});
