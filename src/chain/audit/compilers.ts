import { existsSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { setFlagsFromString } from "node:v8";

import { UserError } from "../../core/errors.ts";
import { boundedFile, BytesMax } from "../../store/bounded-read.ts";

const require = createRequire(import.meta.url);

export interface Compiler {
  readonly version: string;
  /** Takes and returns solc's standard JSON. The compiler is loaded at the first call. */
  readonly compile: (input: object) => unknown;
}

/** The package `solc`, those installed beside tradeswarm as `solc-VERSION`, and the packages in `folders`; the newest first. */
export function findCompilers(folders: readonly string[]): Compiler[] {
  const older = (require.resolve.paths("solc") ?? [])
    .filter((modules) => existsSync(modules))
    .flatMap((modules) =>
      readdirSync(modules)
        .filter((name) => /^solc-\d/.test(name))
        .map((name) => join(modules, name)),
    );
  return [...folders.map((folder) => resolve(folder)), dirname(require.resolve("solc/package.json")), ...older]
    .map(compilerIn)
    .sort((a, b) => compareVersions(b.version, a.version));
}

export function compareVersions(a: string, b: string): number {
  const rank = (version: string): number =>
    version.split(".", 3).reduce((sum, part) => sum * 1000 + Number.parseInt(part, 10), 0);
  return rank(a) - rank(b);
}

function compilerIn(folder: string): Compiler {
  let version: string;
  try {
    require.resolve(join(folder, "soljson.js"));
    ({ version } = JSON.parse(boundedFile(join(folder, "package.json"), BytesMax.note).toString()) as {
      version: string;
    });
  } catch {
    throw new UserError(`${folder}: expected the folder of an npm package of solc, with package.json and soljson.js`);
  }
  let solc: Solc | undefined;
  return { version, compile: (input): unknown => JSON.parse((solc ??= load(folder)).compile(JSON.stringify(input))) };
}

interface Solc {
  compile(input: string): string;
}

function load(folder: string): Solc {
  const emitter: NodeJS.EventEmitter = process;
  const events = ["uncaughtException", "unhandledRejection"];
  const ours = new Set(events.flatMap((event) => emitter.listeners(event)));
  const wrap = require("solc/wrapper") as (soljson: unknown) => Solc;
  // V8 would warn about the asm.js of 0.4.
  setFlagsFromString("--no-validate-asm");
  const solc = wrap(require(join(folder, "soljson.js")));
  // Old compilers take over the whole process's error handling.
  for (const event of events) {
    for (const listener of emitter.listeners(event))
      if (!ours.has(listener)) emitter.off(event, listener as () => void);
  }
  return solc;
}
