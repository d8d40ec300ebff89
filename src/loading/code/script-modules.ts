// Finds the files that a TypeScript or JavaScript file imports, without running it.
import { createRequire } from "node:module";
import { dirname, isAbsolute, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { CodeView } from "./kept-code.ts";
import { isFile, isUsersFile, realPathOf, SCRIPT_NAME } from "./source-files.ts";

/** Imports of files by literal names, static and dynamic. One in a comment names a file that is there, or it is passed over. */
const LOCAL_IMPORT =
  /\b(?:from|import|require)\s*(?:\(\s*(?:\/\*[^*]*\*\/\s*)?(?:new URL\(\s*)?)?["'`]((?:\.{0,2}\/|file:|#)[^"'`\n]*)["'`]/g;
/** What `require` adds to a name. */
const ENDINGS = ["", ".js", ".json", "/index.js", "/index.json"];

/** A file and all that it imports from the user's own files, itself first. @returns the paths of the originals */
export function scriptModulesOf({ original, sourceOf }: CodeView): string[] {
  const found = new Set([original]);
  // By folder and specifier. A sweep follows the thousands of imports of the whole engine.
  const resolved = new Map<string, string | undefined>();
  for (const file of found) {
    if (file !== original && !SCRIPT_NAME.test(file)) continue;
    const realFile = realPathOf(file);
    for (const [, specifier] of boundedFile(sourceOf(file), BytesMax.text).toString().matchAll(LOCAL_IMPORT)) {
      const key = `${dirname(file)}\0${dirname(realFile)}\0${specifier}`;
      if (!resolved.has(key))
        resolved.set(
          key,
          candidatesOf(specifier, file, realFile).find((path) => isFile(sourceOf(path))),
        );
      const module = resolved.get(key);
      if (module !== undefined && (specifier.startsWith(".") || isUsersFile(module, [original]))) found.add(module);
    }
  }
  return [...found];
}

/** The files that an import may mean, the likeliest first. None for a package. */
export function candidatesOf(specifier: string, importer: string, realImporter = realPathOf(importer)): string[] {
  const path = pathOf(specifier, importer, realImporter);
  return path === undefined ? [] : ENDINGS.map((ending) => path + ending);
}

function pathOf(specifier: string, importer: string, realImporter: string): string | undefined {
  const [name] = specifier.split("?");
  if (isAbsolute(name)) return resolve(name);
  if (name.startsWith(".")) {
    // Node starts from the file that a link leads to.
    const written = resolve(dirname(importer), name);
    const real = resolve(dirname(realImporter), name);
    return written === real || realPathOf(written) === realPathOf(real) ? written : real;
  }
  try {
    if (name.startsWith("file:")) return fileURLToPath(name);
    return name.startsWith("#") ? createRequire(realImporter).resolve(name) : undefined;
  } catch {
    // The import is in a comment, or fails when it runs.
    return undefined;
  }
}
