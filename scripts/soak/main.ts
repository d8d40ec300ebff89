// Runs the tests whose size or seeds differ from CI's, file by file.
import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";

import { Command, InvalidArgumentError } from "commander";

import { chosenFiles, SEED_VARIABLE } from "./choice.ts";
import type { FileRun, Outcome } from "./run-file.ts";
import { runFile } from "./run-file.ts";
import { SoakError } from "./soak-error.ts";
import { runSoak } from "./soak.ts";
import { SOAK_FOLDER } from "./state.ts";

interface Options {
  readonly minutes?: number;
  readonly testNamePattern?: string;
  readonly restart?: true;
}

/** Node's timers reach 24 days. */
const MINUTES_MAX = 30_000;
const EXIT_BAD_INPUT = 2;
/** A shell reports this plus the signal's number for a process that a signal has ended. */
const EXIT_SIGNAL_BASE = 128;

const program = new Command("npm run soak --")
  .description("Runs the tests whose size or seeds differ from CI's, with new seeds each time.")
  .argument("[paths...]", "only files with one of these in their path")
  .option(
    "--minutes <number>",
    "the time in all, of which each file gets a slice; without it, each runs to its end",
    parseMinutes,
  )
  .option("-t, --testNamePattern <pattern>", "only tests whose names match", parsePattern)
  .option("--restart", "forgets earlier failures first")
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_BAD_INPUT))
  .parse();
const { minutes = Infinity, testNamePattern, restart } = program.opts<Options>();
const root = process.cwd();

const interruption = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
  process.on(name, () => {
    process.exitCode = EXIT_SIGNAL_BASE + constants.signals[name];
    interruption.abort();
  });
}

let hasTriedInstall = false;

try {
  const choice = { paths: program.args, testName: testNamePattern, variables: soakVariables() };
  const files = chosenFiles(root, choice.paths, print);
  if (restart) rmSync(join(root, SOAK_FOLDER), { recursive: true, force: true });
  const isGreen = await runSoak({
    root,
    choice,
    files,
    minutes,
    interruption: interruption.signal,
    runFile: installAndRun,
    print,
  });
  if (!isGreen) process.exitCode = 1;
} catch (error) {
  if (!(error instanceof SoakError)) throw error;
  process.stderr.write(`error: ${error.message}\n`);
  process.exitCode = EXIT_BAD_INPUT;
}

/** The time limit does not stop the install, because half of one would break the later runs. */
function installAndRun(run: FileRun): Promise<Outcome> {
  if (run.file.endsWith(".chain.test.ts") && !hasTriedInstall) {
    hasTriedInstall = true;
    const { status, stderr } = spawnSync("npm install --prefix contracts", { shell: true, encoding: "utf8" });
    if (status !== 0) print(`${stderr}    The packages of contracts/ could not be installed.`);
  }
  return runFile(run);
}

/** A wrong number is refused here, or it would be remembered as a failure of every file that reads it. */
function soakVariables(): Record<string, string> {
  const variables: Record<string, string> = {};
  for (const [name, value = ""] of Object.entries(process.env)) {
    if (name === SEED_VARIABLE && !/^-?\d{1,15}$/.test(value)) {
      throw new SoakError(`${name}: expected a whole number, found "${value}"`);
    }
    const isCount = /^TRADESWARM_SOAK_(?:SEEDS?|COMMANDS)$/.test(name);
    if (isCount && !(Number.isSafeInteger(Number(value)) && Number(value) > 0)) {
      throw new SoakError(`${name}: expected a whole number above 0, found "${value}"`);
    }
    if (name === SEED_VARIABLE || name.startsWith("TRADESWARM_SOAK_")) variables[name] = value;
  }
  return variables;
}

function parseMinutes(text: string): number {
  const value = Number(text);
  if (/^\d*\.?\d+$/.test(text) && value > 0 && value <= MINUTES_MAX) return value;
  throw new InvalidArgumentError(`It must be a number above 0 and up to ${MINUTES_MAX}, such as 20 or 0.5.`);
}

function parsePattern(text: string): string {
  try {
    RegExp(text);
  } catch {
    throw new InvalidArgumentError("It must be a regular expression.");
  }
  return text;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
