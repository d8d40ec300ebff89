import { expect, test } from "vitest";

import { importedPackages, packageDifference } from "../../src/backtest/sweep/imported-packages.ts";
import { Workplace } from "../e2e/command-line.ts";

const place = new Workplace();
const FILES = {
  "agents/a.ts": `import a from "@own/a/deep.js";\nimport type { T } from "types";\n// import "types";\nrequire("c");`,
  "node_modules/@own/a/package.json": '{ "version": "1.0.0", "dependencies": { "b": "*", "native": "*" } }',
  "node_modules/b/package.json": '{ "version": "1.0.0", "dependencies": { "@own/a": "*" } }',
  "node_modules/c/lib/index.js": "",
  "node_modules/native/package.json": '{ "os": ["linux"] }',
  "node_modules/types/index.js": "",
};
let trees = 0;

function packagesWith(changes: Record<string, string>) {
  trees++;
  for (const [name, text] of Object.entries({ ...FILES, ...changes })) place.write(`${trees}/${name}`, text);
  return importedPackages([place.file(`${trees}/agents/a.ts`)]);
}

test.each([
  ["@own/a/package.json", /^package @own\/a: expected 1.0.0 .*, found 2.0.0/],
  ["b/package.json", /^package @own\/a > b: expected 1.0.0 .*, found 2.0.0/],
  ["@own/a/node_modules/b/package.json", /^package @own\/a > b:/],
  ["c/lib/index.js", /^package c:/],
  ["c/build/addon.node", /^the same$/],
  ["native/index.js", /^the same$/],
  ["types/index.js", /^the same$/],
])("another %s gives %s", (file, difference) => {
  const found = packagesWith({ [`node_modules/${file}`]: '{ "version": "2.0.0" }' });
  expect(packageDifference({ expected: packagesWith({}), found }) ?? "the same").toMatch(difference);
});
