import type { ResolveFnOutput, ResolveHookSync } from "node:module";

const ROOT = new URL("../", import.meta.url).href;
const PACKAGES = "/node_modules/";
const inPackages = new Map<string, ResolveFnOutput>();

/**
 * Resolves imports between the program's own sources without asking the file system, and each file of a package once.
 * For each of those thousands of imports, Node would look for symbolic links and parse `package.json`, which is a third
 * of the start-up time.
 */
export const resolveOwnModule: ResolveHookSync = (specifier, context, next) => {
  const { parentURL, conditions } = context;
  if (!specifier.startsWith(".") || parentURL?.startsWith("file:") !== true) return next(specifier, context);
  const url = new URL(specifier, parentURL).href;
  if (
    parentURL.startsWith(ROOT) &&
    url.startsWith(ROOT) &&
    url.endsWith(".ts") &&
    !url.includes(PACKAGES, ROOT.length - 1)
  )
    return { url, format: "module-typescript", shortCircuit: true };
  if (!url.includes(PACKAGES) || !conditions.includes("import")) return next(specifier, context);
  if (!inPackages.has(url)) inPackages.set(url, next(specifier, context));
  return { url, ...inPackages.get(url), shortCircuit: true };
};
