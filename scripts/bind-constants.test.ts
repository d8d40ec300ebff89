import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "rolldown";
import { expect, onTestFinished, test } from "vitest";
import { bindConstants } from "./bind-constants.ts";

/** @returns the folder of a bundle with one file for each given one */
async function bundle(files: Record<string, string>): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "tradeswarm-bundle-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, code] of Object.entries(files)) writeFileSync(join(folder, name), code);
  const output = { dir: join(folder, "dist"), entryFileNames: "[name].mjs", preserveModules: true };
  await build({ input: join(folder, "main.js"), plugins: [bindConstants], output });
  return output.dir;
}

test("imports and exports become constants, and keep their names and values", async () => {
  const dist = await bundle({
    "main.js": `import { twice, sizes as all } from "./sizes.js"; export const doubled = all.map(twice); export { all };`,
    "sizes.js": `export const sizes = [1, 2]; export function twice(size) { return 2 * size; }`,
  });
  expect({ ...(await import(join(dist, "main.mjs"))) }).toEqual({ doubled: [2, 4], all: [1, 2] });
  expect(readFileSync(join(dist, "main.mjs"), "utf8")).toContain("sizes = sizes$imported");
  expect(readFileSync(join(dist, "sizes.mjs"), "utf8")).toContain("sizes$exported as sizes");
});

test("an exported variable fails the build", async () => {
  const files = { "main.js": "export let count = 0; export const add = () => count++;" };
  await expect(bundle(files)).rejects.toThrow("count is exported, so it must be a constant");
});

test("a circle of imports fails the build", async () => {
  const files = {
    "main.js": `import { b } from "./b.js"; export const a = () => b;`,
    "b.js": `import { c } from "./c.js"; export const b = () => c;`,
    "c.js": `import { a } from "./main.js"; export const c = () => a;`,
  };
  await expect(bundle(files)).rejects.toThrow("imports itself by way of other files");
});
