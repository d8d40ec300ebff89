import { expect, test } from "vitest";

import { NODE_VERSION } from "../../bin/set-up/node.js";
import { readJson, readText } from "./project-files.ts";

const { version } = readJson("package.json") as { version: string };

test.each([
  ["package-lock.json", `"name": "tradeswarm",\n  "version": "${version}"`],
  ["python/pyproject.toml", `\nversion = "${version}"`],
  ["ops/Dockerfile", `tradeswarm:${version}`],
  ["ops/kubernetes/kustomization.yaml", `newTag: ${version}`],
  ["docs/live/deployment.md", `tradeswarm:${version}`],
])("%s names the package's version", (path, text) => {
  expect(readText(path)).toContain(text);
});

test("an old Node fetches the version that the tests run on", () => {
  const { packages } = readJson("package-lock.json") as { packages: Record<string, { version: string }> };
  expect(NODE_VERSION).toBe(packages["node_modules/node"].version);
});
