// The real .ci/run and git, in a made-up project whose npm only notes what it is asked to run.
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, chmodSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";

import { beforeEach, expect, test } from "vitest";

import { madeUpProject } from "../suites/made-up-project.ts";

const ROOT = join(import.meta.dirname, "../..");
const PARTS = [
  { name: "commit", tier: "commit" },
  { name: "lint", tier: "landing" },
  { name: "apples", tier: "full", own: ["src/apples"] },
  { name: "pears", tier: "full", own: ["src/pears"] },
];
const RUNNER = `#!/bin/sh
part=$(basename "\${TEST_CPU_FILE:-none}" .cpu)
[ "$part" = none ] && exit
echo "$part" >>node_modules/ran
printf '%s.test.ts\\t%s\\n' "$part" "\${TAKES:-1}" >>"$TEST_CPU_FILE"
[ -z "$TEST_REPORT_FILE" ] || echo '{"numPassedTests":1,"numPendingTests":0,"testResults":[]}' >"$TEST_REPORT_FILE"
[ "$part" != "$FAILS" ]
`;
const LANDING = ["commit", "lint"];
/** Bash counts on from this variable. */
const AFTER_55_MINUTES = { SECONDS: String(55 * 60) };

let root: string;
beforeEach(() => {
  root = madeUpProject({
    ".gitignore": "node_modules\n",
    "package.json": '{ "type": "module", "version": "1.0.0" }',
    "scripts/set-up.js": "",
    "node_modules/.bin/npm": RUNNER,
    "src/apples/a.ts": "",
    "src/pears/p.ts": "",
    "test/costs.tsv": "commit.test.ts\tcommit\tcommit\t1\napples.test.ts\tfull\tapples\t1\n",
  });
  for (const path of [".ci/run", "scripts/ci", "scripts/print-test-report.ts", "scripts/test-report.ts"])
    cpSync(join(ROOT, path), join(root, path), { recursive: true });
  writeFileSync(join(root, "scripts/ci/parts.ts"), `export const PARTS = ${JSON.stringify(PARTS)};`);
  chmodSync(join(root, "node_modules/.bin/npm"), 0o755);
  symlinkSync("npm", join(root, "node_modules/.bin/npx"));
  symlinkSync(process.execPath, join(root, "node_modules/.bin/node"));
  git("init", "--quiet");
  const older = commit();
  writeFileSync(join(root, ".ci/passed"), `pears ${older}\napples ${commit()}\n`);
  commit();
});

test("a landing runs no part whose own files are unchanged", () => {
  commit("README.md", "src/apples-and-more/b.ts", "src/apples/of-another-part.test.ts");
  expect(run([])).toMatchObject({ code: 0, ran: LANDING, lastLine: "1 passed, 0 failed" });
  expect(run(["due"])).toMatchObject({ code: 0, ran: [], lastLine: "No part is due." });
});

test.each(["src/apples/deep/new.ts", "apples.test.ts"])(
  "after a change of %s its part runs, and is recorded",
  (path) => {
    const head = commit(path);
    expect(run(["list"]).output).toContain(`apples is due, because ${path} has changed`);
    expect(run([], { TAKES: "7" })).toMatchObject({ code: 0, ran: [...LANDING, "apples"] });
    expect(read(".ci/passed")).toContain(`apples ${head}`);
    expect(read("test/costs.tsv")).toContain("apples.test.ts\tfull\tapples\t7.0");
    expect(run([]).ran).toEqual(LANDING);
  },
);

test("a part that fails runs once, lets the others run, and stays due", () => {
  commit("src/apples/a.ts", "src/pears/p.ts");
  const { code, ran, output } = run([], { FAILS: "pears" });
  expect({ code, ran }).toEqual({ code: 1, ran: [...LANDING, "pears", "apples"] });
  expect(output).toContain("FAILED: pears: ");
  expect(run(["due"]).ran).toEqual(["pears"]);
});

test("a change that is not committed makes a part due, and keeps its pass from being recorded", () => {
  const passed = read(".ci/passed");
  appendFileSync(join(root, "src/apples/a.ts"), "// Changed.");
  expect(run(["due"])).toMatchObject({ code: 0, ran: ["apples"] });
  expect(read(".ci/passed")).toBe(passed);
});

test("after its 55th minute a landing names the parts that are left, and passes", () => {
  commit("src/apples/a.ts");
  const { code, ran, output } = run([], AFTER_55_MINUTES);
  expect({ code, ran }).toEqual({ code: 0, ran: LANDING });
  expect(output).toContain("LEFT after 55 minutes: apples");
});

test("a new version needs every part", () => {
  writeFileSync(join(root, "package.json"), '{ "type": "module", "version": "1.1.0" }');
  commit();
  const late = run([], AFTER_55_MINUTES);
  expect(late.code).toBe(1);
  expect(late.output).toContain("FAILED: a new version needs every part");
  expect(run([])).toMatchObject({ code: 0, ran: [...LANDING, "pears", "apples"] });
  expect(run([], AFTER_55_MINUTES).code).toBe(0);
});

test("a landing only names old parts, and `due` runs the oldest first, within its minutes", () => {
  for (let count = 0; count < 150; count++) git("commit", "--quiet", "--allow-empty", "-m", "More");
  const { code, ran, output } = run([]);
  expect({ code, ran }).toEqual({ code: 0, ran: LANDING });
  expect(output).toContain("DUE: pears, because it passed 152 commits ago");
  expect(run(["due", "--minutes", "2"], { SECONDS: "120" })).toMatchObject({ code: 0, ran: [] });
  expect(run(["due", "--minutes", "30"])).toMatchObject({ code: 0, ran: ["pears", "apples"] });
});

test("a part whose commit is unknown runs", () => {
  writeFileSync(join(root, ".ci/passed"), `apples ${"a".repeat(40)}\n`);
  expect(run(["due"]).ran).toEqual(["apples", "pears"]);
});

test("a landing fails for a file that costs far more than its row says", () => {
  const { code, output } = run([], { TAKES: "19" });
  expect(code).toBe(1);
  expect(output).toContain("commit.test.ts costs 19.0 CPU seconds, and test/costs.tsv says 1");
});

test.each([
  ["apples plums", "there is no part named plums"],
  ["due --minutes", "but found: --minutes"],
  ["due --minutes soon", "a whole number above 0, but found: --minutes soon"],
])("`%s` is refused", (words, problem) => {
  const { code, ran, output } = run(words.split(" "));
  expect({ code, ran }).toEqual({ code: 2, ran: [] });
  expect(output).toContain(problem);
});

function run(args: readonly string[], variables: Readonly<Record<string, string>> = {}) {
  writeFileSync(join(root, "node_modules/ran"), "");
  const env = { PATH: [join(root, "node_modules/.bin"), process.env["PATH"]].join(delimiter), ...variables };
  const { status, stdout, stderr } = spawnSync(join(root, ".ci/run"), args, { env, encoding: "utf8" });
  const ran = read("node_modules/ran").match(/.+/g) ?? [];
  return { code: status, ran, output: stdout + stderr, lastLine: stdout.trimEnd().split("\n").at(-1) };
}

/** Changes these files, and commits everything. @returns the commit */
function commit(...paths: readonly string[]): string {
  for (const path of paths) {
    mkdirSync(join(root, path, ".."), { recursive: true });
    appendFileSync(join(root, path), "// Changed.\n");
  }
  git("add", "--all");
  git("commit", "--quiet", "--allow-empty", "-m", "Change");
  return git("rev-parse", "HEAD");
}

function git(...args: readonly string[]): string {
  const author = ["-c", "user.name=a", "-c", "user.email=a@example.com", "-c", "commit.gpgsign=false"];
  return execFileSync("git", [...author, ...args], { cwd: root, encoding: "utf8" }).trim();
}

function read(path: string): string {
  return readFileSync(join(root, path), "utf8");
}
