// Makes Node import a kept copy under the URLs of its originals. The hooks stay, since an import may come at any time.
import { type LoadFnOutput, registerHooks, type ResolveFnOutput, type ResolveHookSync } from "node:module";
import { extname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import type { KeptCode } from "./kept-code.ts";
import { candidatesOf } from "./script-modules.ts";
import { holdsKeys, isUsersFile, realPathOf, SCRIPT_NAME } from "./source-files.ts";

const MODULE_SYNTAX = /^\s*(?:import|export)(?:\s+(?!type\b|interface\b)|[{*"'])|\bimport\.meta\b|^await\b/m;

/** By the query that marks the URLs of one import of an agent's file. */
const byQuery = new Map<string, KeptCode>();
/** For `require`, which drops a URL's query: the code of the agent that was imported last. */
let latest: KeptCode | undefined;
const warned = new Set<string>();

/** Announces the import of an agent's file. @param kept undefined for the user's present files */
export function beginImport(query: string, kept: KeptCode | undefined): void {
  latest = kept;
  if (kept === undefined) return;
  if (byQuery.size === 0)
    registerHooks({ resolve: resolveKept, load: (url, context, next) => loadKept(url) ?? next(url, context) });
  byQuery.set(query, kept);
}

/** Undefined if the URL is of no kept file. */
export function keptFileAt(url: string): string | undefined {
  return codeAt(url)?.copyOf(fileURLToPath(url));
}

function loadKept(url: string): LoadFnOutput | undefined {
  const copy = keptFileAt(url);
  if (copy === undefined) return undefined;
  const source = boundedFile(copy, BytesMax.text).toString();
  return { format: formatOf(extname(copy), source), source, shortCircuit: true };
}

function codeAt(url: string): KeptCode | undefined {
  if (!url.startsWith("file:")) return undefined;
  const { search } = new URL(url);
  return search === "" ? latest : byQuery.get(search);
}

const resolveKept: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = "" } = context;
  const isEntry = specifier.includes("?") && keptFileAt(specifier) !== undefined;
  if (isEntry) return { url: specifier, shortCircuit: true };
  const code = codeAt(parentURL);
  const importerCopy = keptFileAt(parentURL);
  if (code === undefined || importerCopy === undefined) return next(specifier, context);

  const isAlias = specifier.startsWith("#");
  const candidates = isAlias ? [] : candidatesOf(specifier, fileURLToPath(parentURL));
  if (isAlias || candidates.length > 0) {
    const keptUrl = (path: string): ResolveFnOutput => ({
      url: pathToFileURL(realPathOf(path)).href + new URL(parentURL).search,
      shortCircuit: true,
    });
    const kept = candidates.find((path) => code.copyOf(path) !== undefined);
    if (kept !== undefined) return keptUrl(kept);
    const found = next(specifier, context);
    if (!found.url.startsWith("file:")) return found;
    const path = fileURLToPath(found.url);
    if (code.copyOf(path) !== undefined) return keptUrl(path);
    warnOfUnkept(path);
    return found;
  }
  // A run may have come from another machine, where its packages lay elsewhere.
  const others = [importerCopy, join(process.cwd(), "package.json")].map((path) => pathToFileURL(path).href);
  return firstFound([parentURL, ...others], (from) => next(specifier, { ...context, parentURL: from }));
};

/** @throws what the first place threw */
function firstFound(places: readonly string[], find: (place: string) => ResolveFnOutput): ResolveFnOutput {
  const errors: unknown[] = [];
  for (const place of places) {
    try {
      return find(place);
    } catch (error) {
      errors.push(error);
    }
  }
  throw errors[0];
}

function warnOfUnkept(path: string): void {
  if (!SCRIPT_NAME.test(path) || !isUsersFile(path, []) || warned.has(path)) return;
  warned.add(path);
  // A run has checked such a file by its hash.
  if (holdsKeys({ path, content: boundedFile(path, BytesMax.text) })) return;
  process.stderr.write(
    `warning: ${path} is not part of the kept code, and runs as it is now: import it by a literal name\n`,
  );
}

/** The syntax decides, because the `package.json` above the originals may be gone. */
function formatOf(extension: string, source: string): LoadFnOutput["format"] {
  if (extension === ".json") return "json";
  const isModule = extension.startsWith(".m") || (!extension.startsWith(".c") && MODULE_SYNTAX.test(source));
  const system = isModule ? "module" : "commonjs";
  return extension.endsWith("ts") ? `${system}-typescript` : system;
}
