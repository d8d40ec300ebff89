import { readdirSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import {
  forbiddenImportsOf,
  INNER_ORDER,
  isTestFile,
  laterFoldersOf,
  LAYERS,
  TESTING_FOLDER,
} from "../../scripts/layers.ts";
import { resolveImport, ROOT, sourceFiles } from "./project-files.ts";

const FOLDERS = [...LAYERS.map(({ folder }) => folder), TESTING_FOLDER];

test("src/ holds only the folders of the layer table", () => {
  const unknown = readdirSync(join(ROOT, "src")).filter((name) => !FOLDERS.includes(name));
  expect(unknown).toEqual([]);
});

test("a layer imports only from itself and from lower levels", () => {
  const problems = edges().filter(
    ({ from, to }) =>
      from !== TESTING_FOLDER && to !== TESTING_FOLDER && forbiddenImportsOf(from).some(({ folder }) => folder === to),
  );
  expect(problems.map(describeEdge)).toEqual([]);
});

test("a layer whose folders have an order holds nothing beside them", () => {
  const found = Object.keys(INNER_ORDER).map((folder) => [folder, readdirSync(join(ROOT, "src", folder)).toSorted()]);
  expect(Object.fromEntries(found)).toEqual(
    Object.fromEntries(Object.entries(INNER_ORDER).map(([folder, order]) => [folder, order.toSorted()])),
  );
});

test("where a layer's folders have an order, each imports only from itself and from those before it", () => {
  const problems = edges().filter(
    ({ importer, target, from, to }) =>
      from === to && laterFoldersOf(from, importer.split("/")[2]).includes(target.split("/")[2]),
  );
  expect(problems.map(describeEdge)).toEqual([]);
});

test("only tests import src/testing", () => {
  const problems = edges().filter(
    ({ importer, from, to }) => to === TESTING_FOLDER && from !== TESTING_FOLDER && !isTestFile(importer),
  );
  expect(problems.map(describeEdge)).toEqual([]);
});

test("an import goes to a file that exists, by its own name", () => {
  const known = new Set(sourceFiles().map(({ path }) => path));
  const problems = edges().filter(({ target }) => /\.(ts|js)$/.test(target) && !known.has(target));
  expect(problems.map(describeEdge)).toEqual([]);
});

test("no file imports itself by way of others, not even for a type", () => {
  let circles = edges();
  // A file with no remaining imports, or no remaining importers, is in no cycle.
  for (let before = Infinity; circles.length < before;) {
    before = circles.length;
    const importers = new Set(circles.map(({ importer }) => importer));
    const targets = new Set(circles.map(({ target }) => target));
    circles = circles.filter(({ importer, target }) => importers.has(target) && targets.has(importer));
  }
  expect(circles.map(describeEdge)).toEqual([]);
});

test("examples use the package as its users do", () => {
  const problems = sourceFiles()
    .filter(({ path }) => path.startsWith("examples/") && !isTestFile(path))
    .flatMap(({ path, imports }) => imports.map((specifier) => ({ path, target: resolveImport(path, specifier) })))
    .filter(({ target }) => target !== undefined && !target.startsWith("examples/"));
  expect(problems).toEqual([]);
});

interface Edge {
  readonly importer: string;
  readonly target: string;
  readonly from: string;
  readonly to: string;
}

/** Every import from a file in src/ to a file in src/. */
function edges(): Edge[] {
  return sourceFiles()
    .filter(({ path }) => path.startsWith("src/"))
    .flatMap(({ path, imports }) => imports.map((specifier) => ({ path, target: resolveImport(path, specifier) })))
    .flatMap(({ path, target }) =>
      target?.startsWith("src/")
        ? [{ importer: path, target, from: path.split("/")[1], to: target.split("/")[1] }]
        : [],
    );
}

function describeEdge({ importer, target }: Edge): string {
  return `${importer} imports ${target}`;
}
