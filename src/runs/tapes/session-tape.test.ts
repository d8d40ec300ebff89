import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, onTestFinished, test } from "vitest";

import { tapeName } from "../../results/kinds/run-files.ts";
import { checkTape } from "./session-tape.ts";

test("a tape of a newer format is refused by its number", async () => {
  const folder = mkdtempSync(join(tmpdir(), "tape-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, tapeName(1));
  writeFileSync(path, gzipSync(`${JSON.stringify(["header", { format: 3 }])}\n`));
  await expect(checkTape(path)).rejects.toThrow("has format 3, and this version reads up to 2");
});
