// The bookkeeping of .ci/run, which alone calls this program. It works on the checkout in the current folder.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

import type { Cost } from "./costs.ts";
import { COSTS_FILE, readCosts, secondsOf, writeCosts } from "./costs.ts";
import { dueParts, PASSED_FILE, recordPass } from "./due.ts";
import type { Measurement } from "./measurements.ts";
import { parseMeasurements, renewedCosts, slownessOf, understatedRows } from "./measurements.ts";
import { PARTS } from "./parts.ts";

const root = process.cwd();

const COMMANDS: Readonly<Record<string, (...args: string[]) => void>> = {
  parts: (...tiers) => print(...PARTS.filter(({ tier }) => tiers.includes(tier)).map(({ name }) => name)),
  files: (part) => print(...rowsOf(readCosts(root), part).map(({ file }) => file)),
  due: () => print(...dueParts(root, PARTS, readCosts(root)).map((due) => `${due.name} ${due.urgency} ${due.reason}`)),
  passed: notePass,
  "check-costs": checkCosts,
};

try {
  const [command, ...args] = process.argv.slice(2);
  COMMANDS[command](...args);
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`);
  process.exitCode = 1;
}

/**
 * Renews a part's rows, and records the commit for a part of the full run.
 * @param folder holds the part's measurements
 * @param commit is empty if the checkout has differed from it during the run
 */
function notePass(part: string, folder: string, commit: string): void {
  const costs = readCosts(root);
  writeCosts(root, renewedCosts(costs, measurementsOf(costs, part, folder)));
  if (!PARTS.some(({ name, tier }) => name === part && tier === "full")) return;
  if (commit !== "") {
    recordPass(root, part, commit);
    print(`${part} has passed. Commit ${PASSED_FILE} and ${COSTS_FILE}.`);
  } else print(`${part} has passed, but that is not recorded: the checkout must equal one commit throughout the run.`);
}

/** Fails if a file of the landing costs far more than its row says. */
function checkCosts(folder: string): void {
  const costs = readCosts(root);
  const parts = PARTS.filter(({ tier }) => tier !== "full");
  const measurements = parts.flatMap(({ name }) => measurementsOf(costs, name, folder));
  const stated = secondsOf(measurements.map(({ row }) => row));
  print(
    `The landing's tests took ${secondsOf(measurements).toFixed(0)} CPU seconds, and their rows say ${stated.toFixed(0)}. ` +
      `The median file took ${slownessOf(measurements).toFixed(2)} times its row.`,
  );
  for (const { row, cpuSeconds } of understatedRows(measurements)) {
    const found = `${row.file} costs ${cpuSeconds.toFixed(1)} CPU seconds, and ${COSTS_FILE} says ${row.cpuSeconds}`;
    print(`${found}. Shrink the test, or correct its row.`);
    process.exitCode = 1;
  }
}

function measurementsOf(costs: readonly Cost[], part: string, folder: string): Measurement[] {
  const path = join(folder, `${part}.cpu`);
  return existsSync(path) ? parseMeasurements(readFileSync(path, "utf8"), rowsOf(costs, part)) : [];
}

function rowsOf(costs: readonly Cost[], part: string): Cost[] {
  return costs.filter((row) => row.part === part);
}

function print(...lines: readonly string[]): void {
  for (const line of lines) process.stdout.write(`${line}\n`);
}
