import { hash } from "node:crypto";
import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, posix, relative, sep } from "node:path";
import type { BuildOptions, Plugin, RolldownOutput } from "rolldown";
import { build } from "rolldown";
import { transformSync } from "rolldown/utils";
import { CODE_HASH_FILE, hashOfSources } from "../../src/backtest/sweep/code-hash.ts";
import { oneScript } from "./one-script.ts";

/** What is loaded by its path: the package's modules, the command line, threads, child processes, and what `deskReader` defers. */
const ENTRIES = ["api/*.ts", "cli/{launch,main}.ts", "**/*-{main,thread,worker}.ts", "loading/**/stated-desk.ts"];
/** Threads that need so little of the program that each gets a copy of it, and starts without the loader. */
const SMALL_THREADS = "**/{watchdog,python,requests,commit,status}-thread.ts";
/** Packages that most commands load. Those that sign and hash stay outside, where users can update them. */
const BUNDLED = ["@babel/parser", "commander", "papaparse", "pbf", "yaml", "zod"];

/** Bundles src/ into dist/: the script `program.js`, its loader `load.js`, and a small module for each entry. */
export async function bundleProgram(root: string): Promise<void> {
  const src = join(root, "src");
  const dist = join(root, "dist");
  const sources = new Set(BUNDLED.map((name) => join(root, "node_modules", name, "package.json")));
  const noteSources: Plugin = {
    name: "note-sources",
    load: (id) => {
      if (id.startsWith(src)) sources.add(id);
    },
  };
  const common: BuildOptions = {
    platform: "node",
    external: (specifier, _importer, isResolved) =>
      !isResolved && /^[@a-z][^\\]*$/.test(specifier) && !BUNDLED.includes(specifier),
  };

  const entries = globSync(ENTRIES, { cwd: src, exclude: ["testing", "**/*.test.ts", SMALL_THREADS] }).sort();
  const { output } = await build({
    ...common,
    input: Object.fromEntries(entries.map((path) => [withSlashes(path).replace(/\.ts$/, ""), join(src, path)])),
    plugins: [noteSources, keepPlaces(src, ".")],
    output: { comments: false },
    write: false,
  });
  await writeOneScript(dist, output);

  for (const path of globSync(SMALL_THREADS, { cwd: src }))
    await build({
      ...common,
      input: join(src, path),
      plugins: [noteSources, keepPlaces(src, withSlashes(relative(dirname(path), ".")))],
      output: { file: join(dist, path.replace(/\.ts$/, ".js")), comments: false },
    });

  write(join(dist, CODE_HASH_FILE), hashOfSources(src));
  const licenses = BUNDLED.map(
    (name) => `## ${name}\n\n${readFileSync(join(root, "node_modules", name, "LICENSE"), "utf8")}`,
  );
  write(join(dist, "licenses.md"), ["# Licences of the bundled packages\n", ...licenses].join("\n"));
  // By this list the launcher knows whether the bundle is still that of a checkout's sources.
  const stamps = Array.from(sources, (path) => {
    const { size, mtimeMs } = statSync(path);
    return [withSlashes(relative(src, path)), size, mtimeMs];
  });
  write(join(dist, "sources.json"), JSON.stringify(stamps));
}

/** Writes the script that the bundler's files make, with its loader and its entries. */
export async function writeOneScript(dist: string, files: RolldownOutput["output"]): Promise<void> {
  const { script, places, modules } = oneScript(files.filter((file) => file.type === "chunk"));
  write(join(dist, "program.js"), script);
  for (const [path, code] of modules) write(join(dist, path), code);
  await build({
    input: join(import.meta.dirname, "load.ts"),
    platform: "node",
    transform: {
      define: {
        PROGRAM_HASH: JSON.stringify(hash("sha256", script)),
        PLACES_JSON: JSON.stringify(JSON.stringify(places)),
      },
    },
    output: { file: join(dist, "load.js"), comments: false },
  });
}

/**
 * Gives each module the `import.meta` that it would have as a file of its own in dist/, so that relative paths hold.
 * @param toDist the way from the bundled file to dist/
 */
function keepPlaces(src: string, toDist: string): Plugin {
  return {
    name: "keep-places",
    transform: (code, id) => {
      if (!code.includes("import.meta")) return undefined;
      const path = `${toDist}/${withSlashes(relative(src, id)).replace(/\.ts$/, ".js")}`;
      const define = {
        "import.meta.url": `new URL("${path}", import.meta.url).href`,
        "import.meta.filename": fileAt(path),
        "import.meta.dirname": fileAt(posix.dirname(path)),
      };
      return transformSync(id, code, { define }).code;
    },
  };
}

function fileAt(path: string): string {
  return `process.getBuiltinModule("node:path").join(import.meta.dirname, "${path}")`;
}

function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

function withSlashes(path: string): string {
  return path.replaceAll(sep, "/");
}
