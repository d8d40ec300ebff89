// Measures the money tests: plants random bugs in a copy of the checkout, one at a time, and counts those caught.
import { execFileSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { parse } from "@babel/parser";
import { Command, InvalidArgumentError } from "commander";

import type { Mutant } from "./draw.ts";
import { shuffledMutants } from "./draw.ts";
import { MONEY_CODE } from "./money-code.ts";
import { runTests } from "./run-tests.ts";

const ROOT = join(import.meta.dirname, "../..");
const VERDICTS = { failed: "caught", passed: "SURVIVED", "timed out": "timed out" } as const;

const program = new Command("npm run mutants --")
  .option("--seed <number>", "repeats a draw", wholeNumber, randomInt(1e6))
  .option("--count <number>", "how many mutants to draw", wholeNumber, 50)
  .option("--skip <number>", "passes over the seed's first mutants, to continue a draw", wholeNumber, 0)
  .option("--only <text>", "draws only mutants whose place has this text, such as fees.ts:40", "")
  .parse();
const { seed, count, skip, only } = program.opts<{ seed: number; count: number; skip: number; only: string }>();

const interruption = new AbortController();
for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => interruption.abort(new Error("interrupted")));

const folder = mkdtempSync(join(tmpdir(), "tradeswarm-mutants-"));
const copy = join(folder, "checkout");
try {
  copyCheckout();
  await measure();
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}

async function measure(): Promise<void> {
  const all = (await shuffledMutants(copy, MONEY_CODE, seed)).filter(({ name }) => name.includes(only));
  const drawn = all.slice(skip, skip + count);
  if (drawn.length === 0) throw new Error("there is no such mutant");
  print(`seed ${seed}: ${drawn.length} of ${all.length} mutants`);

  const counts = { failed: 0, passed: 0, "timed out": 0 };
  for (const [area, mutants] of Map.groupBy(drawn, (mutant) => mutant.area)) {
    print(`\n${area.name}`);
    const unchanged = await runTests(copy, area.tests, interruption.signal);
    if (unchanged !== "passed") throw new Error(`these tests ${unchanged} without a mutant: ${area.tests.join("; ")}`);
    for (const mutant of mutants) {
      const outcome = await testMutant(mutant);
      counts[outcome]++;
      print(`  ${VERDICTS[outcome].padEnd(10)}${mutant.name}`);
    }
  }
  const percent = Math.round((100 * counts.failed) / drawn.length);
  print(`\n${counts.failed} caught (${percent} %), ${counts.passed} survived, ${counts["timed out"]} timed out`);
}

async function testMutant({ area, path, text }: Mutant): Promise<keyof typeof VERDICTS> {
  // A syntax error would fail every test, and count as caught.
  parse(text, { sourceType: "module", plugins: ["typescript"] });
  const file = join(copy, path);
  const original = readFileSync(file);
  writeFileSync(file, text);
  const outcome = await runTests(copy, area.tests, interruption.signal);
  writeFileSync(file, original);
  return outcome;
}

function copyCheckout(): void {
  const listed = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], { cwd: ROOT });
  mkdirSync(copy);
  for (const path of listed.toString().split("\0"))
    if (path !== "" && existsSync(join(ROOT, path))) cpSync(join(ROOT, path), join(copy, path));
  symlinkSync(join(ROOT, "node_modules"), join(copy, "node_modules"));
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("It must be a whole number.");
  return Number(text);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
