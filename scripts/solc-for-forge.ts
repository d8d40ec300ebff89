#!/usr/bin/env node
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { text } from "node:stream/consumers";

// Gives npm's solc the command line that forge expects, so that forge downloads no compiler.

const require = createRequire(import.meta.url);

if (process.argv.includes("--version")) {
  const { version } = require("solc/package.json") as { version: string };
  process.stdout.write(`Version: ${version}\n`);
} else {
  const solc = require("solc") as { compile(input: string, callbacks: object): string };
  const read = (path: string): object => ({ contents: readFileSync(path, "utf8") });
  process.stdout.write(solc.compile(await text(process.stdin), { import: read }));
}
