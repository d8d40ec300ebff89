import { expect, test } from "vitest";

import { isTestFile } from "../../scripts/layers.ts";
import { MANIFEST, packageName, readJson, readText, sourceFiles } from "./project-files.ts";

const ALLOWED_LICENCES = ["MIT", "Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "ISC", "MPL-2.0", "0BSD"];

const DECLARED = [...Object.keys(MANIFEST.dependencies), ...Object.keys(MANIFEST.devDependencies)];

const LOCKFILES = ["package-lock.json", "site/package-lock.json"];

const [ROOT_TABLES, SITE_TABLE] = readText("docs/internals/dependencies.md").split("## For the site");

interface Row {
  readonly name: string;
  readonly purpose: string;
  readonly licence: string;
  readonly reason: string;
}

test("docs/internals/dependencies.md has one row for each dependency, with purpose, licence and reason", () => {
  const rows = documentedRows();
  expect(rows.map(({ name }) => name).toSorted(byCodeUnits)).toEqual(DECLARED.toSorted(byCodeUnits));
  expect(rows.filter(({ purpose, licence, reason }) => [purpose, licence, reason].includes(""))).toEqual([]);
});

test("each documented licence is the installed package's, and is allowed", () => {
  const documented = documentedRows().map(({ name, licence }) => ({ name, licence }));
  const installed = documentedRows().map(({ name }) => ({ name, licence: installedLicence(name) }));
  expect(documented).toEqual(installed);
  const isOpenFont = (name: string, licence: string): boolean =>
    name.startsWith("@fontsource") && licence === "OFL-1.1";
  expect(installed.filter(({ name, licence }) => !isAllowed(licence) && !isOpenFont(name, licence))).toEqual([]);
});

test("each tool of the site has a row, with the licence that its lockfile names", () => {
  const { devDependencies } = readJson("site/package.json") as { devDependencies: object };
  const { packages } = readJson("site/package-lock.json") as { packages: Record<string, { license: string }> };
  const locked = Object.keys(devDependencies).map((name) => [name, packages[`node_modules/${name}`].license]);
  const documented = documentedRows(SITE_TABLE).map(({ name, licence }) => [name, licence]);
  expect(Object.fromEntries(documented)).toEqual(Object.fromEntries(locked));
  expect(locked.filter(([, licence]) => !isAllowed(licence))).toEqual([]);
});

test("a file imports only declared packages, and what is published imports no devDependency", () => {
  const problems = sourceFiles().flatMap(({ path, imports }) =>
    imports
      .filter((specifier) => /^[@a-z]/.test(specifier) && !specifier.startsWith("node:"))
      .map(packageName)
      .filter((name) => name !== "tradeswarm" && !mayImport(path, name))
      .map((name) => `${path} imports ${name}`),
  );
  expect(problems).toEqual([]);
});

test.each(LOCKFILES)("%s knows every optional package, so that npm ci works on every platform", (lockfile) => {
  const { packages } = readJson(lockfile) as {
    packages: Record<string, { optionalDependencies?: Record<string, string>; integrity?: string }>;
  };
  const locked = Object.keys(packages).map((path) => path.split("node_modules/").at(-1));
  const missing = Object.values(packages)
    .flatMap(({ optionalDependencies }) => Object.keys(optionalDependencies ?? {}))
    .filter((name) => !locked.includes(name));
  expect(missing).toEqual([]);
  expect(Object.keys(packages).filter((path) => path !== "" && packages[path].integrity === undefined)).toEqual([]);
});

function mayImport(path: string, name: string): boolean {
  const published = path.startsWith("bin/") || (path.startsWith("src/") && !isTestFile(path));
  const forTestsOnly = path.startsWith("src/testing/");
  const shipped = name in MANIFEST.dependencies || name in MANIFEST.peerDependencies;
  return published && !forTestsOnly ? shipped : DECLARED.includes(name);
}

function documentedRows(tables: string = ROOT_TABLES): Row[] {
  return tables
    .split("\n")
    .filter((line) => /^\|\s*`/.test(line))
    .map((line) => {
      const [name, purpose, licence, reason] = line.split("|").slice(1, -1);
      return {
        name: name.replaceAll("`", "").trim(),
        purpose: purpose.trim(),
        licence: licence.trim(),
        reason: reason.trim(),
      };
    });
}

function installedLicence(name: string): string {
  return (readJson(`node_modules/${name}/package.json`) as { license: string }).license;
}

/** For an SPDX expression with OR, one allowed choice is enough; with AND, all must be allowed. */
function isAllowed(licence: string): boolean {
  return licence
    .replaceAll(/[()]/g, "")
    .split(" OR ")
    .some((choice) => choice.split(" AND ").every((name) => ALLOWED_LICENCES.includes(name.trim())));
}

function byCodeUnits(a: string, b: string): number {
  return a < b ? -1 : Number(a > b);
}
