import { readFileSync } from "node:fs";
import { registerHooks, stripTypeScriptTypes } from "node:module";
import { pathToFileURL } from "node:url";

const ESM_SYNTAX = /^\s*(?:import|export)\s+(?!type\b|interface\b)/m;

// An agent's file may be anywhere, even where no package is installed: `tradeswarm/…` is the program that runs it.
registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier, specifier.startsWith("tradeswarm/") ? { ...context, parentURL: import.meta.url } : context),
});

/**
 * Imports an agent's file. Node by itself refuses a TypeScript ES module in two common places: under node_modules, where
 * the installed examples are, and in a project with `"type": "commonjs"`, which `npm init` writes.
 */
export async function importAgentFile(path: string): Promise<unknown> {
  const hooks = registerHooks({
    load: (url, context, next) => {
      if (!url.startsWith("file:") || !url.endsWith(".ts")) return next(url, context);
      const source = readFileSync(new URL(url), "utf8");
      if (!ESM_SYNTAX.test(source)) return next(url, context);
      if (!url.includes("/node_modules/")) return { format: "module-typescript", source, shortCircuit: true };
      return { format: "module", source: stripTypes(source, url), shortCircuit: true };
    },
  });
  try {
    return (await import(pathToFileURL(path).href)) as unknown;
  } finally {
    hooks.deregister();
  }
}

/** Mutes Node's warning that this function is experimental: the user can do nothing about it. */
function stripTypes(source: string, sourceUrl: string): string {
  const emitWarning = Reflect.get(process, "emitWarning");
  process.emitWarning = () => undefined;
  try {
    return stripTypeScriptTypes(source, { sourceUrl });
  } finally {
    process.emitWarning = emitWarning;
  }
}
