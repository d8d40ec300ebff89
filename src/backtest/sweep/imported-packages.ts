import { createHash } from "node:crypto";
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { z } from "zod";
import { UserError } from "../../core/errors.ts";
import { isPythonFile } from "../../loading/python/python-modules.ts";
import { pythonPackagesOf } from "../../loading/python/python-packages.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";

/** Comment lines and imports of types, whose packages a worker does not need. */
const NOT_RUN =
  /^[ \t]*(?:\/\/.*|\/?\*+ [^*\n]*|(?:import|export) type (?:\{[^{}]*\}|[\w* ]+) from\s*["'][^"'\n]*["'])/gm;
const BARE_IMPORT = /\b(?:from|import|require)\s*(?:\(\s*)?["'`]((?:@[\w.-]+\/)?\w[\w.-]*)(?:\/[^"'`\n]*)?["'`]/g;
const FILE_BYTES_MAX = 2 ** 30;
const SCRIPT = /\.[cm]?[jt]sx?$/;
/** Not what an install compiles or downloads, which differs between machines. */
const PORTABLE = /(?<!\.d)\.(?:[cm]?[jt]s|json|wasm|onnx|csv)$/;

const names = z.record(z.string(), z.unknown()).catch({});
const manifestSchema = z.object({
  version: z.string().catch("no version"),
  dependencies: names,
  peerDependencies: names,
  optionalDependencies: names,
  os: z.unknown().optional(),
  cpu: z.unknown().optional(),
});

/** The version and a hash of the files of each package, by name. `a > b` is the `b` that `a` depends on. */
export type Packages = Readonly<Record<string, string>>;

/** The installed packages that these files import, and all that those depend on. @throws {UserError} */
export function importedPackages(files: readonly string[]): Packages {
  return { ...npmPackagesOf(files), ...pythonPackagesOf(files.filter(isPythonFile)) };
}

function npmPackagesOf(files: readonly string[]): Packages {
  const wanted = files
    .filter((file) => SCRIPT.test(file))
    .flatMap((file) =>
      Array.from(
        boundedFile(file, BytesMax.text).toString().replaceAll(NOT_RUN, "").matchAll(BARE_IMPORT),
        ([, name]) => ({
          name,
          label: name,
          from: dirname(realpathSync(file)),
        }),
      ),
    );
  const identities = new Map<string, string>();
  const found = new Map<string, Set<string>>();
  for (const { name, label, from } of wanted) {
    // An agent always gets the tradeswarm that runs it.
    const folder = name === "tradeswarm" || isBuiltin(name) ? undefined : findPackage(name, from);
    if (folder === undefined) continue;
    let identity = identities.get(folder);
    if (identity === undefined) {
      const { version, dependencies, peerDependencies, optionalDependencies, os, cpu } = manifestOf(folder);
      // Each platform has its own build, whose version the parent fixes.
      if (label !== name && (os ?? cpu) !== undefined) continue;
      identity = `${version} (files ${hashOfFiles(folder).slice(0, 12)})`;
      identities.set(folder, identity);
      for (const next of Object.keys({ ...dependencies, ...peerDependencies, ...optionalDependencies }))
        wanted.push({ name: next, label: `${name} > ${next}`, from: folder });
    }
    found.set(label, (found.get(label) ?? new Set<string>()).add(identity));
  }
  return Object.fromEntries(Array.from(found, ([label, all]) => [label, [...all].sort().join(" and ")]));
}

/** @returns the first of the expected packages that is missing or different, in words */
export function packageDifference({ expected, found }: Record<"expected" | "found", Packages>): string | undefined {
  const name = Object.keys(expected).find((each) => expected[each] !== found[each]);
  return name && `package ${name}: expected ${expected[name]}, found ${found[name] ?? "none"}`;
}

function findPackage(name: string, from: string): string | undefined {
  const folder = join(from, "node_modules", name);
  if (existsSync(folder)) return realpathSync(folder);
  return dirname(from) === from ? undefined : findPackage(name, dirname(from));
}

function manifestOf(folder: string): z.output<typeof manifestSchema> {
  const path = join(folder, "package.json");
  try {
    return manifestSchema.parse(existsSync(path) ? JSON.parse(boundedFile(path, BytesMax.text).toString().trim()) : {});
  } catch {
    throw new UserError(`${path}: expected a JSON object`);
  }
}

/** A linked or patched package changes without a new version. */
function hashOfFiles(folder: string): string {
  const hash = createHash("sha256");
  for (const entry of readdirSync(folder, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const path = join(folder, entry.name);
    if (entry.name === "node_modules" || entry.name.startsWith(".")) continue;
    if (entry.isFile() && PORTABLE.test(entry.name))
      hash.update(`${entry.name}\0`).update(boundedFile(path, FILE_BYTES_MAX));
    const inner = entry.isDirectory() ? hashOfFiles(path) : NO_FILES;
    if (inner !== NO_FILES) hash.update(`${entry.name}/${inner}`);
  }
  return hash.digest("hex");
}

const NO_FILES = createHash("sha256").digest("hex");
