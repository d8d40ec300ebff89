import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

import { findDesk } from "./find-desk.ts";

test("a strategy's name finds its desk, but never chooses between paper and live", () => {
  const home = process.cwd();
  const project = mkdtempSync(join(tmpdir(), "desk-names-"));
  process.chdir(project);
  onTestFinished(() => {
    process.chdir(home);
    rmSync(project, { recursive: true });
  });
  for (const name of ["dip-live-binance", "dipper-live-okx", "dipper-paper-okx"]) {
    mkdirSync(join("desks", name), { recursive: true });
    writeFileSync(join("desks", name, "journal.db"), "");
  }
  // A start that was refused has left this one.
  mkdirSync(join("desks", "dip-live-okx"));
  expect(findDesk("dip").path).toBe(join("desks", "dip-live-binance"));
  expect(() => findDesk("dipper")).toThrow("there are 2 desks");
});
