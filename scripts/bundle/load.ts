// Becomes dist/load.js, which runs the parts of dist/program.js. All entries of a thread share it, and so the parts.
// The parts that one import adds are compiled as one script, so a process holds only the text that it needs.
import { avoidCompilerFault } from "../../src/loading/compiler-fault.ts";
import { cacheFolder, CodeCache } from "./code-cache.ts";
import type { PartPlace } from "./one-script.ts";

// To import one of Node's modules would load all that its getters lead to.
const fs = process.getBuiltinModule("node:fs");
const { Script } = process.getBuiltinModule("node:vm");

/** The build fills these in: the hash of program.js, and its list of `PartPlace` as JSON. */
declare const PROGRAM_HASH: string;
declare const PLACES_JSON: string;

const PROGRAM = new URL("./program.js", import.meta.url);
const EXIT_USAGE = 2;
const EXIT_INTERRUPTED = 130;
/** A thread or a process may be ended from outside, without an exit of its own. */
const SAVE_MS = 1_000;

// It may change a flag, and a cache holds only under the flags with which it was opened.
avoidCompilerFault();
const cache = new CodeCache(cacheFolder());
const places = JSON.parse(PLACES_JSON) as readonly PartPlace[];
/** It stays open, so that a running desk keeps its version when the program is upgraded. */
const file = fs.openSync(PROGRAM, "r");
/** By number, the function of each compiled part, and the exports of each that has run. */
const functions: Record<number, (given: typeof loader) => unknown> = {};
const exported = new Map<number, unknown>();
/** By key, the scripts whose code is missing from the cache, or due for renewal. */
const unsaved = new Map<string, { readonly script: InstanceType<typeof Script>; readonly hadCode: boolean }>();

/** What a part has in place of `import`. */
const loader = {
  meta: import.meta,
  packages: {} as Record<string, unknown>,
  builtin: (name: string): unknown => process.getBuiltinModule(name),
  importOutside: (specifier: string, options?: ImportCallOptions): Promise<unknown> => import(specifier, options),

  async importPart(number: number): Promise<unknown> {
    const importing = places[number].packages.map(async (name) => {
      loader.packages[name] ??= await loader.importOutside(name);
    });
    await Promise.all(importing);
    return loader.run(number);
  },

  run(number: number): unknown {
    if (!(number in functions)) compile(number);
    if (!exported.has(number)) exported.set(number, functions[number](loader));
    return exported.get(number);
  },
};

/** @returns the exports of an entry's part */
export function runEntry(number: number, packages: Readonly<Record<string, unknown>>): unknown {
  Object.assign(loader.packages, packages);
  return loader.run(number);
}

/** Compiles a part together with all that it imports, as far as they are new. */
function compile(number: number): void {
  const wanted = new Set([number]);
  for (const each of wanted) for (const next of places[each].imports) if (!(next in functions)) wanted.add(next);
  const numbers = [...wanted].sort((a, b) => a - b);
  // Strategies in Python call other functions of the same parts.
  const key = JSON.stringify([PROGRAM.href, PROGRAM_HASH, process.argv.some((arg) => arg.endsWith(".py")), numbers]);
  const cached = cache.read(key);
  const script = new Script(sourceOf(numbers.map((each) => places[each])), {
    filename: PROGRAM.href,
    lineOffset: places[numbers[0]].line,
    cachedData: cached?.code,
  });
  const hadCode = script.cachedDataRejected === false;
  if ((!hadCode || cached?.isDueForRenewal === true) && cache.isUsable()) unsaved.set(key, { script, hadCode });
  Object.assign(functions, script.runInThisContext());
}

/** The text of an object with these parts. Empty lines stand for the others, so that stacks name the lines of program.js. */
function sourceOf(parts: readonly PartPlace[]): string {
  const [head, tail] = ['"use strict";({', "})"];
  const gaps = parts.map(({ line }, at) => (at === 0 ? 0 : line - parts[at - 1].line - parts[at - 1].lines));
  const size = parts.reduce((sum, { bytes }, at) => sum + gaps[at] + bytes, head.length + tail.length);
  const source = Buffer.alloc(size, "\n");
  let filled = source.write(head);
  for (const [at, { start, bytes }] of parts.entries())
    filled += gaps[at] + fs.readSync(file, source, filled + gaps[at], bytes, start);
  source.write(tail, filled);
  return source.toString("latin1");
}

function save(): void {
  for (const [key, { script }] of unsaved) cache.write(key, () => script.createCachedData());
  unsaved.clear();
}

function saveEarly(): void {
  for (const [key, { script, hadCode }] of unsaved)
    if (!hadCode) cache.write(key, () => script.createCachedData(), { isEarly: true });
}

setTimeout(saveEarly, SAVE_MS).unref();
process.on("saveCompiledCode", save);
// A run that was refused or interrupted has not called the functions that the next one needs.
process.on("exit", (code) => (code === EXIT_USAGE || code === EXIT_INTERRUPTED ? saveEarly() : save()));
