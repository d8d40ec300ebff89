import { globSync } from "node:fs";

import { format } from "oxfmt";
import { expect, test } from "vitest";

import { lineOf } from "./code-text.ts";
import { projectFiles, readText, ROOT, sourceFiles, type SourceFile } from "./project-files.ts";

interface ForbiddenMark {
  readonly name: string;
  /** Written so that it does not find itself. */
  readonly pattern: RegExp;
  readonly allowedIn?: RegExp;
}

/** Marks of unfinished or softened work, in every text of the project. */
const IN_ALL_FILES: readonly ForbiddenMark[] = [
  { name: "unfinished work", pattern: /\b(TO[D]O|FI[X]ME|X[X]X|HA[C]K)\b/g },
  { name: "a path of one machine", pattern: /(?<![\w.$}])\/(?:home|root|Users|work|mnt|tmp|farm)\/[\w.]/g },
  { name: "a file outside the checkout", pattern: /\.\.\/shared\b/g, allowedIn: /^test\/recordings\.ts$/ },
];

const IN_CODE: readonly ForbiddenMark[] = [
  { name: "a test that does not run", pattern: /\b(?:test|it|describe|suite)\s*\.\s*(?:skip|only|todo|fails)\b/g },
  {
    name: "a test that may not run",
    pattern: /\b(?:skipIf|runIf)\s*\(/g,
    allowedIn: /^test\/(recordings|programs)\.ts$/,
  },
  { name: "a silenced type check", pattern: /@ts-(?:ignore|nocheck|expect-error)/g },
  { name: "a silenced linter", pattern: /\b(?:oxlint|eslint)-disable/g },
  { name: "a silenced formatter", pattern: /\b(?:oxfmt|prettier)-ignore/g },
];

test.each(IN_ALL_FILES)("no file has $name", (mark) => {
  expect(projectFiles().flatMap((path) => findMark(mark, path, readText(path)))).toEqual([]);
});

/** In Markdown the formatter indents and escapes markers, puts them into cells, and reads the last as seven quotes. */
const CONFLICT = { name: "a merge conflict", pattern: /<{7} |(?:> ?){7}|^[ |\\]*={7}[ |]*$/gm };

test("no file has a merge conflict", () => {
  const others = globSync(
    "{python,python/{src,tests}/**,{ops,examples,test,web}/**,contracts,contracts/test}/*.{py,md,toml,yaml,yml,sol,css,html,sh}",
    { cwd: ROOT },
  );
  const paths = [...new Set([...projectFiles(), ...others])];
  expect(paths.flatMap((path) => findMark(CONFLICT, path, readText(path)))).toEqual([]);
});

test.each([
  ["a list", "- first", "- item"],
  ["a paragraph", "First.", "Text."],
  ["a table", "| a | b |\n| - | - |", "| 1 | 2 |"],
])("both ends of a conflict in %s are found, before and after formatting", async (_, head, line) => {
  for (const marker of [`${"<".repeat(7)} HEAD`, `${">".repeat(7)} other`]) {
    const text = [head, line, marker, line].join("\n");
    const { code } = await format("page.md", text);
    expect([text, code].map((each) => findMark(CONFLICT, "page.md", each).length)).not.toContain(0);
  }
});

/** The linter knows `any` by its type. This also finds it where a rule was switched off for a folder. */
const UNTYPED = /\bas\s+any\b|<any>|:\s*any\b/g;

test.each(IN_CODE)("no code has $name", (mark) => {
  // Comments count too: most of these marks are comments.
  expect(sourceFiles().flatMap(({ path, text }) => findMark(mark, path, text))).toEqual([]);
});

// A second try hides a race.
test("no test is tried again, by its options, the configuration or a flag", () => {
  const mark = { name: "retry", pattern: /[{,\n]\s*(?:"retry"\s*:|retry\s*[:,}])|--retr[y]\b/g };
  const paths = projectFiles().filter((path) =>
    /\.(test|contract|soak|config)\.ts$|^package\.json$|^\.ci\//.test(path),
  );
  expect(paths).toEqual(expect.arrayContaining(["vitest.config.ts", "package.json", ".ci/run"]));
  expect(paths.flatMap((path) => findMark(mark, path, readText(path)))).toEqual([]);
});

// The runner undoes these whenever another test begins, which may be in the middle of this one.
test("no concurrent test stubs a variable or spies", () => {
  const found = sourceFiles().flatMap(({ path, withoutLiterals }) =>
    withoutLiterals
      .split(/^(?=[a-z])/m)
      .filter((statement) => /^\w+\.concurrent\b|\bconcurrent: true\b/.test(statement))
      .flatMap((statement) => statement.match(/\bvi\.(?:stubEnv|spyOn)\b/g) ?? [])
      .map((call) => `${path} ${call}`),
  );
  expect(found).toEqual([]);
});

test("no code is untyped", () => {
  const mark = { name: "any", pattern: UNTYPED };
  expect(sourceFiles().flatMap(({ path, withoutLiterals }) => findMark(mark, path, withoutLiterals))).toEqual([]);
});

function findMark({ pattern, allowedIn }: ForbiddenMark, path: string, text: string): string[] {
  if (allowedIn?.test(path)) return [];
  return [...text.matchAll(pattern)].map((match) => `${path}:${lineOf(text, match.index)} ${match[0]}`);
}

/** Files that may read without `store/bounded-read.ts`, by what bounds them. */
const OTHER_READERS = {
  "the package's own files, or a run's report": [
    "chain/local/deploy-uniswap",
    "loading/manifest",
    "results/report/report",
    "dashboard/files",
  ],
  "/proc": [
    "loading/python/pipe-channel",
    "loading/watchdog/main-thread-time",
    "loading/watchdog/related-processes",
    "store/desk-journal/process-identity",
  ],
  "our own child process, or a terminal": [
    "cli/operate/reconcile-command",
    "lab/compare/run-alone",
    "cli/trade/keys-command",
    "cli/shell/supervisor",
    "live/paper/supervised-process",
  ],
  "a check of the size first": ["cli/launch", "llm/chat-completions", "dashboard/access", "dashboard/dashboard-server"],
  "the memory limit of the agent that reads": ["backtest/checks/cut-files"],
};

test("whatever is read whole, or by lines, has a limit", () => {
  const isUnbounded = ({ withoutLiterals: code, imports }: SourceFile): boolean =>
    /\b(?:readFileSync|await readFile|createInterface)\(|\b(?:response|answer|clone\(\))\.(?:text|json|arrayBuffer)\(\)/.test(
      code,
    ) || imports.includes("node:stream/consumers");
  const found = sourceFiles()
    .filter((file) => /^src\/(?!testing\/)[^.]*\.ts$/.test(file.path) && isUnbounded(file))
    .map(({ path }) => path.slice("src/".length, -".ts".length));
  expect(found.sort()).toEqual(Object.values(OTHER_READERS).flat().sort());
});
