// Which parts of the full run are due, by git's history and the commit at which each part last passed.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { Cost } from "./costs.ts";
import type { Part } from "./parts.ts";

export const PASSED_FILE = ".ci/passed";
const OLD_COMMITS = 150;

/**
 * - `stale`: it has not passed in this version. A landing runs it, and fails if the time is up before.
 * - `touched`: its own files have changed since it passed. A landing runs it while there is time.
 * - `old`: it passed long ago. A landing only says so.
 */
export type Urgency = "stale" | "touched" | "old";

export interface DuePart {
  readonly name: string;
  readonly urgency: Urgency;
  readonly reason: string;
  /** The number of commits since it passed. */
  readonly age: number;
}

/** The parts that are due, with the oldest first. Changes that are not committed count too. */
export function dueParts(root: string, parts: readonly Part[], costs: readonly Cost[]): DuePart[] {
  const passed = readPassed(root);
  return parts
    .filter(({ tier }) => tier === "full")
    .flatMap((part) => {
      const tests = costs.filter((row) => row.part === part.name).map(({ file }) => file);
      return dueSince(root, passed.get(part.name), part, tests) ?? [];
    })
    .toSorted((a, b) => b.age - a.age);
}

function dueSince(root: string, commit: string | undefined, part: Part, tests: readonly string[]): DuePart | undefined {
  const { name } = part;
  const never = { name, urgency: "stale", age: Number.MAX_SAFE_INTEGER } as const;
  if (commit === undefined) return { ...never, reason: "it has never passed" };
  const short = commit.slice(0, 8);
  const manifestThen = git(root, "show", `${commit}:package.json`);
  if (manifestThen === undefined) return { ...never, reason: `it passed at ${short}, which this clone does not have` };

  const age = Number(git(root, "rev-list", "--count", `${commit}..HEAD`));
  const version = versionIn(readFileSync(join(root, "package.json"), "utf8"));
  if (versionIn(manifestThen) !== version)
    return { name, age, urgency: "stale", reason: `it has not passed in version ${version}` };

  const changed = changedSince(root, commit).find((path) => tests.includes(path) || isInOwnFolders(part, path));
  if (changed !== undefined) return { name, age, urgency: "touched", reason: `${changed} has changed since ${short}` };
  return age > OLD_COMMITS ? { name, age, urgency: "old", reason: `it passed ${age} commits ago` } : undefined;
}

/** The tests of other parts lie among the sources, and do not count. */
function isInOwnFolders({ own = [] }: Part, path: string): boolean {
  return !path.endsWith(".test.ts") && own.some((start) => path === start || path.startsWith(`${start}/`));
}

/** The commit at which each part last passed, by the part's name. */
export function readPassed(root: string): Map<string, string> {
  const lines = readFileSync(join(root, PASSED_FILE), "utf8").split(/\r?\n/);
  const entries = lines.flatMap((line, index): [part: string, commit: string][] => {
    if (line === "" || line.startsWith("#")) return [];
    const found = /^(\S+)\s+([\da-f]{7,64})$/.exec(line);
    if (found === null) throw new Error(`${PASSED_FILE}:${index + 1}: expected a part and a commit`);
    return [[found[1], found[2]]];
  });
  return new Map(entries);
}

export function recordPass(root: string, part: string, commit: string): void {
  const lines = [...readPassed(root).set(part, commit)].map((entry) => entry.join(" ")).toSorted();
  const header = "# The commit at which each part of the full run last passed. .ci/run writes this file.";
  writeFileSync(join(root, PASSED_FILE), `${[header, ...lines].join("\n")}\n`);
}

function changedSince(root: string, commit: string): string[] {
  const edited = git(root, "diff", "--name-only", "--no-renames", "-z", commit, "--");
  const added = git(root, "ls-files", "--others", "--exclude-standard", "-z");
  if (edited === undefined || added === undefined) throw new Error(`git cannot compare the checkout with ${commit}`);
  return `${edited}${added}`.split("\0").filter((path) => path !== "");
}

function versionIn(manifest: string): string {
  return (JSON.parse(manifest) as { version: string }).version;
}

/** @returns its output, or nothing if it fails */
function git(root: string, ...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: Infinity });
  return status === 0 ? stdout : undefined;
}
