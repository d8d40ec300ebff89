import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { TapeFiles } from "./tape-files.ts";

function record({ keepsAll }: { keepsAll: boolean }): string[] {
  const folder = mkdtempSync(join(tmpdir(), "tapes-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const epoch of [9, 10]) {
    const files = new TapeFiles({ folder, epoch, bytesMax: 160, keepsAll, log: () => undefined });
    for (let batch = 0; batch < 45; batch++) files.append(Buffer.alloc(10));
  }
  return readdirSync(folder).map((name) => name.split(".")[0]);
}

test("the oldest tapes make room, but not the one that can be rerun", () => {
  const newest = Array.from({ length: 17 }, (_, part) => `continued-10-${14 + part}`);
  expect(record({ keepsAll: false })).toEqual([...newest, "session-10"]);
});

test("all can be kept", () => {
  expect(record({ keepsAll: true })).toHaveLength(60);
});
