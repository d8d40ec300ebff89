import { globSync, statSync, writeFileSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import type { Plugin } from "rolldown";
import { build } from "rolldown";
import { transformSync } from "rolldown/utils";

/** What is imported or started by its path: the package's modules, the command line, threads and child processes. */
const ENTRIES = ["api/*.ts", "cli/launch.ts", "**/*-{main,thread,worker}.ts"];
/** Stands for the way from a file of the bundle to `dist/`, until that is known. */
const TO_DIST = "<to dist>";

/**
 * Bundles src/ into dist/. A command needs up to a thousand modules, and Node loads them faster in a few files.
 * Packages stay outside.
 */
export async function bundleProgram(root: string): Promise<void> {
  const src = join(root, "src");
  const entries = globSync(ENTRIES, { cwd: src, exclude: ["testing", "**/*.test.ts"] }).sort();
  const sources: (readonly [path: string, size: number, mtimeMs: number])[] = [];
  const noteSources: Plugin = {
    name: "note-sources",
    load: (id) => {
      const stats = id.startsWith(src) ? statSync(id) : undefined;
      if (stats !== undefined) sources.push([withSlashes(relative(src, id)), stats.size, stats.mtimeMs]);
    },
  };
  await build({
    input: Object.fromEntries(entries.map((path) => [withSlashes(path).replace(/\.ts$/, ""), join(src, path)])),
    platform: "node",
    external: (specifier, _importer, isResolved) => !isResolved && /^[@a-z][^\\]*$/.test(specifier),
    plugins: [noteSources, keepPlaces(src)],
    output: { dir: join(root, "dist"), chunkFileNames: "chunks/[name].js", comments: false },
  });
  // By this list the launcher knows whether the bundle is still that of a checkout's sources.
  writeFileSync(join(root, "dist", "sources.json"), JSON.stringify(sources));
}

/** Gives each module the `import.meta` that it would have as a file of its own in dist/, so that relative paths hold. */
function keepPlaces(src: string): Plugin {
  return {
    name: "keep-places",
    transform: (code, id) => {
      if (!code.includes("import.meta")) return undefined;
      const path = `${TO_DIST}/${withSlashes(relative(src, id)).replace(/\.ts$/, ".js")}`;
      const define = {
        "import.meta.url": `new URL("${path}", import.meta.url).href`,
        "import.meta.filename": fileAt(path),
        "import.meta.dirname": fileAt(posix.dirname(path)),
      };
      return transformSync(id, code, { define }).code;
    },
    renderChunk: (code, { fileName }) => code.replaceAll(TO_DIST, posix.relative(posix.dirname(fileName), ".") || "."),
  };
}

function fileAt(path: string): string {
  return `process.getBuiltinModule("node:path").join(import.meta.dirname, "${path}")`;
}

function withSlashes(path: string): string {
  return path.replaceAll(sep, "/");
}
