import type { LoadFnOutput, LoadHookSync, ResolveFnOutput, ResolveHookContext } from "node:module";
import { createRequire, registerHooks, stripTypeScriptTypes } from "node:module";
import { basename, extname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";
import { withSafepoints } from "../watchdog/safepoints.ts";
import { isStateless } from "./stateless-module.ts";
import { type KeptCode, viewOf } from "../code/kept-code.ts";
import { beginImport, keptFileAt } from "../code/kept-imports.ts";
import { realPathOf } from "../code/source-files.ts";

const OWN_MODULES = new URL("../../", import.meta.url).href;
const ESM_SYNTAX = /^\s*(?:import|export)\s+(?!type\b|interface\b)/m;

// An agent's file may be anywhere, even where no package is installed: `tradeswarm/…` is the program that runs it.
registerHooks({
  resolve: (specifier, context, next) => {
    if (!specifier.startsWith("tradeswarm/")) return noteIfLasting(specifier, context, next(specifier, context));
    const exported = resolveOwn(specifier, () => next(specifier, { ...context, parentURL: import.meta.url }));
    if (!exported.url.endsWith(".js")) return exported;
    // In a checkout the exports lead to the sources, even if the bundle runs.
    return { url: `${OWN_MODULES}api/${basename(specifier)}${extname(import.meta.url)}` };
  },
});

let copies = 0;
let importsUnderWay = 0;
let hasLasting = false;
const sharedCopies = new WeakMap<KeptCode, number>();
/** By path, the last copy of an agent's file. Whether it has state is only asked once another copy is wanted. */
const lastCopies = new Map<string, { readonly source: string; readonly module: unknown; isStateless?: boolean }>();
/** By file, what was last made of its source. Parsing it again would take longer than a short run. */
const prepared = new Map<string, { readonly source: string; readonly checked: string; stripped?: string }>();

/** Whether users' code has imported a module of which no new copy can be made, such as a package. */
export function hasLastingImports(): boolean {
  return hasLasting;
}

/** @throws {UserError} if the package has no such path */
function resolveOwn(specifier: string, resolve: () => ResolveFnOutput): ResolveFnOutput {
  try {
    return resolve();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_PACKAGE_PATH_NOT_EXPORTED") throw error;
    throw new UserError(`there is no module ${specifier}. If an earlier release had it, CHANGELOG.md says what to use`);
  }
}

function noteIfLasting(
  specifier: string,
  { parentURL = "" }: ResolveHookContext,
  found: ResolveFnOutput,
): ResolveFnOutput {
  const [parent, query] = parentURL.split("?");
  const isCopied = importsUnderWay > 0 && specifier.startsWith(".") && Boolean(query);
  if (prepared.has(parent) && found.url.startsWith("file:") && !isCopied) hasLasting = true;
  return found;
}

/** A `copy` for `importAgentFile` that nobody has used. */
export function newCopy(): number {
  // `require` would otherwise hand out the modules and tables of an earlier run.
  const { cache } = createRequire(import.meta.url);
  for (const file of Object.keys(cache))
    if (!/[\\/]node_modules[\\/]|\.node$/.test(file)) Reflect.deleteProperty(cache, file);
  return ++copies;
}

/**
 * Imports an agent's file, with safepoints in all modules that belong to no package.
 *
 * Node by itself refuses a TypeScript ES module in two common places: under node_modules, where
 * the installed examples are, and in a project with `"type": "commonjs"`, which `npm init` writes.
 * @param copy each number above 0 gives a new instance of the file and of its relative imports, unless no run could tell
 *   it from the last one. New functions would make V8 throw away the optimised code that calls them.
 */
export async function importAgentFile(path: string, copy = 0): Promise<unknown> {
  if (copy === 0) return importCopy(path, 0);
  const source = boundedFile(path, BytesMax.text).toString();
  const last = lastCopies.get(path);
  const isUnchanged = last?.source === source;
  if (isUnchanged && (last.isStateless ??= isStateless(source))) return last.module;
  const module = await importCopy(path, copy);
  if (!isUnchanged) lastCopies.set(path, { source, module });
  return module;
}

async function importCopy(path: string, copy: number): Promise<unknown> {
  const { kept, original } = viewOf(path);
  const number = copy === 0 && kept !== undefined ? sharedCopyOf(kept) : copy;
  const query = number === 0 ? "" : `?copy=${number}`;
  beginImport(query, kept);
  if (copy === 0) hasLasting = true;
  const hooks = registerHooks({
    resolve: (specifier, context, next) => {
      const found = next(specifier, context);
      const isCopied = copy > 0 && specifier.startsWith(".") && context.parentURL?.endsWith(query) === true;
      return isCopied && !found.url.endsWith(query) ? { ...found, url: found.url + query } : found;
    },
    load: (url, context, next) => {
      const loaded = loadModule(url, context, next);
      const isUsers =
        /^file:.*\.[cm]?[jt]s(?:$|\?)/.test(url) && !url.includes("/node_modules/") && !url.startsWith(OWN_MODULES);
      const { source } = loaded;
      if (!isUsers || !(typeof source === "string" || source instanceof Uint8Array)) return loaded;
      return { ...loaded, ...prepare(url, Buffer.from(source).toString(), loaded.format) };
    },
  });
  importsUnderWay++;
  try {
    return (await import(pathToFileURL(kept === undefined ? path : realPathOf(original)).href + query)) as unknown;
  } finally {
    importsUnderWay--;
    hooks.deregister();
  }
}

/** Kept code has the URLs of its originals, which this process may have imported in another version. */
function sharedCopyOf(kept: KeptCode): number {
  const copy = sharedCopies.get(kept) ?? newCopy();
  sharedCopies.set(kept, copy);
  return copy;
}

/** Adds the safepoints. Node strips the types of a first copy, since it has a cache on disk that spares loading its compiler. */
function prepare(url: string, source: string, format: LoadFnOutput["format"]): Pick<LoadFnOutput, "source" | "format"> {
  const [file] = url.split("?");
  const known = prepared.get(file);
  if (known?.source !== source) {
    const checked = withSafepoints(source);
    prepared.set(file, { source, checked });
    return { format, source: checked };
  }
  if (format !== "module-typescript") return { format, source: known.checked };
  known.stripped ??= stripTypes(known.checked, file);
  return { format: "module", source: known.stripped };
}

const loadModule: LoadHookSync = (url, context, next) => {
  if (!url.startsWith("file:") || !new URL(url).pathname.endsWith(".ts")) return next(url, context);
  const source = boundedFile(keptFileAt(url) ?? fileURLToPath(url), BytesMax.text).toString();
  if (!ESM_SYNTAX.test(source)) return next(url, context);
  if (!url.includes("/node_modules/")) return { format: "module-typescript", source, shortCircuit: true };
  return { format: "module", source: stripTypes(source, url), shortCircuit: true };
};

/** Mutes Node's warning that this function is experimental: the user can do nothing about it. */
export function stripTypes(source: string, sourceUrl: string): string {
  const emitWarning = Reflect.get(process, "emitWarning");
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes(source, { sourceUrl });
  } finally {
    process.emitWarning = emitWarning;
  }
}
