import { existsSync } from "node:fs";

import { expect, test } from "vitest";

import { ROOT, Workplace } from "../e2e/command-line.ts";
import { node20Shell } from "./node-20.ts";

// The clone has the last commit. A landing begins with `npm test` in a clean clone, so this one begins with `npm start`.

const clone = new Workplace();
const underNode20 = await node20Shell();

test("under Node 20, npm start sets up a fresh clone and flies, and npm test then only tests", async () => {
  clone.env["TRADESWARM_NODE_FOLDER"] = clone.file("runs/node");
  await underNode20(clone, `git clone --quiet "${ROOT}" .`);
  const started = await underNode20(clone, "npm start");
  expect(started.stderr).toMatch(/^tradeswarm: installing the packages/m);
  expect(existsSync(clone.file("runs/latest/report.html"))).toBe(true);
  expect(existsSync(clone.file("runs/node")), "a checkout has its own Node").toBe(false);

  const tested = await underNode20(clone, "NO_COLOR=1 npm test -- src/testing/extent");
  expect(tested.stdout).toMatch(/Test Files +1 passed/);
  expect(tested.stderr).not.toContain("tradeswarm: ");
  expect((await underNode20(clone, "git status --porcelain")).stdout).toBe("");
});
