import { enableCompileCache } from "node:module";

import type * as Program from "../../src/cli/main.ts";
import { isBundleFresh } from "../fresh-bundle.ts";
import type { CommandLine } from "./warm-program.ts";

// The program, started once for many command lines: `warm-program.ts` sends them, one at a time.

const BUNDLE = new URL("../../dist/cli/main.js", import.meta.url);

enableCompileCache();
const entry = isBundleFresh() ? BUNDLE : new URL("../../src/cli/main.ts", import.meta.url);
const { main } = (await import(entry.href)) as typeof Program;

// `main` is made to be called once in a process, and listens to both.
process.stdout.setMaxListeners(0);
process.stderr.setMaxListeners(0);

process.on("message", ({ args, cwd, env, mark }: CommandLine) => {
  process.chdir(cwd);
  for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name];
  Object.assign(process.env, env);
  // An error that `main` lets through ends this process, as it would end the program.
  void main(args).then((code) => {
    process.stdout.write(mark);
    process.stderr.write(`${code}${mark}`);
  });
});

// A command that is still running, or a socket that one has left open, must not outlive the tests.
process.on("disconnect", () => process.exit());
