import { globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, posix, relative, sep } from "node:path";
import type { Plugin } from "rolldown";
import { build } from "rolldown";
import { transformSync } from "rolldown/utils";
import { bindConstants } from "./bind-constants.ts";

/** What is imported or started by its path: the package's modules, the command line, threads and child processes. */
const ENTRIES = ["api/*.ts", "cli/{launch,main}.ts", "**/*-{main,thread,worker}.ts"];
/** Packages that most commands load. Those that sign and hash stay outside, where users can update them. */
const BUNDLED = ["commander", "papaparse", "yaml", "zod"];
/** Stands for the way from a file of the bundle to `dist/`, until that is known. */
const TO_DIST = "<to dist>";

/** Bundles src/ into dist/. A command needs up to a thousand modules, and Node loads them faster in a few files. */
export async function bundleProgram(root: string): Promise<void> {
  const src = join(root, "src");
  const entries = globSync(ENTRIES, { cwd: src, exclude: ["testing", "**/*.test.ts"] }).sort();
  const sources = BUNDLED.map((name) => join(root, "node_modules", name, "package.json"));
  const noteSources: Plugin = {
    name: "note-sources",
    load: (id) => {
      if (id.startsWith(src)) sources.push(id);
    },
  };
  await build({
    input: Object.fromEntries(entries.map((path) => [withSlashes(path).replace(/\.ts$/, ""), join(src, path)])),
    platform: "node",
    external: (specifier, _importer, isResolved) =>
      !isResolved && /^[@a-z][^\\]*$/.test(specifier) && !BUNDLED.includes(specifier),
    plugins: [noteSources, keepPlaces(src), bindConstants],
    output: { dir: join(root, "dist"), chunkFileNames: "chunks/[name].js", comments: false },
  });
  // By this list the launcher knows whether the bundle is still that of a checkout's sources.
  const stamps = sources.map((path) => {
    const { size, mtimeMs } = statSync(path);
    return [withSlashes(relative(src, path)), size, mtimeMs];
  });
  writeFileSync(join(root, "dist", "sources.json"), JSON.stringify(stamps));
  const licenses = BUNDLED.map(
    (name) => `## ${name}\n\n${readFileSync(join(root, "node_modules", name, "LICENSE"), "utf8")}`,
  );
  writeFileSync(join(root, "dist", "licenses.md"), ["# Licences of the bundled packages\n", ...licenses].join("\n"));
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
