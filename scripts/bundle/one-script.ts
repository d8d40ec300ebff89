// Joins the files that the bundler has made into program.js, because V8 can cache all that it has compiled of a plain script.
// Each file becomes a function, a part of the program, which load.ts calls when that part is first imported.
import { isBuiltin } from "node:module";
import { posix } from "node:path";
import type { OutputChunk } from "rolldown";
import { partFunction } from "./part-function.ts";

/** Where a part lies in program.js, and what it needs. */
export interface PartPlace {
  readonly start: number;
  readonly bytes: number;
  /** Counted from 0. */
  readonly line: number;
  readonly lines: number;
  /** The numbers of the parts that it imports. */
  readonly imports: readonly number[];
  /** The packages that must be imported before it runs, also for those parts. */
  readonly packages: readonly string[];
}

export interface OneScript {
  /** An object with each part under its number. It is ASCII, which V8 keeps in one byte for each character. */
  readonly script: string;
  readonly places: readonly PartPlace[];
  /** By path, the ES module that stands for each entry. */
  readonly modules: ReadonlyMap<string, string>;
}

/** @throws if the files import each other in a circle, or one exports a variable: parts copy what they import */
export function oneScript(chunks: readonly OutputChunk[]): OneScript {
  const numbers = new Map(chunks.map(({ fileName }, number) => [fileName, number]));
  const packagesOf = packageFinder(chunks);
  const places: PartPlace[] = [];
  const modules = new Map<string, string>();
  let script = "({\n";
  let line = 1;
  for (const [number, chunk] of chunks.entries()) {
    const numberOf = (specifier: string): number | undefined =>
      specifier.startsWith(".") ? numbers.get(posix.join(posix.dirname(chunk.fileName), specifier)) : undefined;
    const text = `// ${chunk.name}\n${number}: ${partFunction(chunk, { numberOf, mayAwait: isMain(chunk) })},\n`;
    const lines = text.split("\n").length - 1;
    const imports = chunk.imports.flatMap((name) => numbers.get(name) ?? []);
    const packages = packagesOf(chunk);
    places.push({ start: script.length, bytes: text.length, line, lines, imports, packages });
    if (chunk.isEntry) modules.set(chunk.fileName, entryModule(chunk, number, packages));
    script += text;
    line += lines;
  }
  if (Buffer.byteLength(script) !== script.length) throw new Error("the script must be ASCII");
  return { script: `${script}});\n`, places, modules };
}

/** The first file of a thread or a process. Nothing imports it, so it alone may wait at its top level. */
function isMain({ isEntry, exports }: OutputChunk): boolean {
  return isEntry && exports.length === 0;
}

/** @returns a function that lists the packages which a file needs before it runs, also by way of other files */
function packageFinder(chunks: readonly OutputChunk[]): (chunk: OutputChunk) => string[] {
  const byFile = new Map(chunks.map((chunk) => [chunk.fileName, chunk]));
  const found = new Map<OutputChunk, string[] | "under way">();
  return function packagesOf(chunk): string[] {
    const known = found.get(chunk);
    if (known === "under way") throw new Error(`${chunk.fileName} imports itself by way of other files of the bundle`);
    if (known !== undefined) return known;
    found.set(chunk, "under way");
    const names = chunk.imports.flatMap((name) => {
      const imported = byFile.get(name);
      if (imported !== undefined) return packagesOf(imported);
      return isBuiltin(name) ? [] : [name];
    });
    const packages = [...new Set(names)];
    found.set(chunk, packages);
    return packages;
  };
}

/** It imports the packages itself, so that it need not wait, and `require` can load it too. */
function entryModule(chunk: OutputChunk, number: number, packages: readonly string[]): string {
  const { fileName, exports } = chunk;
  const loader = posix.relative(posix.dirname(fileName), "load.js");
  const given = packages.map((name, at) => `${JSON.stringify(name)}: package${at}`);
  const run = `runEntry(${number}, { ${given.join(", ")} })`;
  const imports = [
    `import { runEntry } from "./${loader}";`,
    ...packages.map((name, at) => `import * as package${at} from ${JSON.stringify(name)};`),
  ].join("\n");
  if (isMain(chunk)) return `${imports}\nawait ${run};\n`;
  const taken = exports.map((name) => `${name}: $${name}`);
  const passed = exports.map((name) => `$${name} as ${name}`);
  return `${imports}\nconst { ${taken.join(", ")} } = ${run};\nexport { ${passed.join(", ")} };\n`;
}
