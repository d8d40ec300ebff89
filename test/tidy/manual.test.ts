import { existsSync } from "node:fs";
import { join } from "node:path";

import type { Command } from "commander";
import { expect, test } from "vitest";

import { createProgram } from "../../src/cli/program.ts";
import { ROOT, projectFiles, readText } from "./project-files.ts";

const PROGRAM = createProgram(() => undefined);
const { scripts: SCRIPTS } = JSON.parse(readText("package.json")) as { scripts: object };

/** The lines of code blocks, and the code within sentences. */
const SNIPPETS = projectFiles()
  .filter((path) => path.endsWith(".md"))
  .flatMap((page) =>
    Array.from(readText(page).matchAll(/^```\w*\n([^]*?)^```|^ {4}(\w.*)|`([^`]+)`/gm))
      .flatMap(
        ([, block, line, inline]) => block?.replaceAll("\\\n", "").split("\n") ?? line ?? inline.replaceAll("\n", " "),
      )
      .map((code) => ({ page, code })),
  );

function problems(pattern: RegExp, isRight: (found: string) => boolean): string[] {
  const found = SNIPPETS.flatMap(({ page, code }) => Array.from(code.matchAll(pattern), ([text]) => ({ page, text })));
  expect(found.length).toBeGreaterThan(10);
  return found.filter(({ text }) => !isRight(text)).map(({ page, text }) => `${page}: ${text}`);
}

test("every command line in the docs names a command and its options", () => {
  const named = PROGRAM.commands.map((command) => command.name()).join("|");
  const lines = new RegExp(`(?<=(?:^|npx |=\\S+ )tradeswarm )[a-z][^#|;&]*|^(?:${named}) --[^#|;&]*`, "g");
  expect(problems(lines, (line) => accepts(PROGRAM, line.split(/[ =]+/)))).toEqual([]);
});

test("every npm script in the docs exists", () => {
  expect(problems(/(?<=npm run )[a-z][\w:-]*/g, (name) => name in SCRIPTS)).toEqual([]);
});

test("every shipped file that a command in the docs takes exists", () => {
  const paths = /(?<= )(?:scenarios|examples|scripts|ops)\/[\w/-]+\.\w+/g;
  const isWrittenByReader = (path: string): boolean => SNIPPETS.some(({ code }) => code.endsWith(` > ${path}`));
  expect(problems(paths, (path) => existsSync(join(ROOT, path)) || isWrittenByReader(path))).toEqual([]);
});

function accepts(command: Command, words: readonly string[]): boolean {
  const inner = command.commands.find((each) => each.name() === words[0]);
  if (inner !== undefined) return accepts(inner, words.slice(1));
  if (command.commands.length > 0 && /^[a-z]/.test(words[0] ?? "")) return words[0] === "help";
  const flags = ["--help", "--help-all", ...command.options.map(({ long }) => long)];
  return words.every((word) => !/^--\w/.test(word) || flags.includes(word));
}
