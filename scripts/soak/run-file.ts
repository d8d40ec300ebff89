import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";

import type { TestReport } from "../test-report.ts";
import { failuresOf } from "../test-report.ts";
import { SEED_VARIABLE } from "./choice.ts";
import { SOAK_FOLDER } from "./state.ts";

export interface FileRun {
  readonly root: string;
  readonly file: string;
  readonly testName: string | undefined;
  readonly variables: Readonly<Record<string, string>>;
  /** Its slice of the soak's time. Infinity if there is no limit. */
  readonly secondsMax: number;
  /** Stops the file sooner. */
  readonly signal: AbortSignal;
}

export type Outcome = { readonly seconds: number } & (
  | { readonly kind: "passed"; readonly output: string; readonly passed: number; readonly skipped: number }
  | { readonly kind: "failed"; readonly output: string; readonly test: string; readonly log: string }
  | { readonly kind: "stopped" }
);

const KEEPER = join(import.meta.dirname, "keeper-main.ts");
// A file ends at its first failure, which would otherwise be lost if the time ran out before its last test.
const VITEST = ["node_modules/vitest/vitest.mjs", "run", "--mode=soak", "--bail=1"];
const MS_PER_SECOND = 1_000;

/** Runs one test file, with its output in a log. When this returns, the processes that the file started have ended. */
export async function runFile(run: FileRun): Promise<Outcome> {
  const { root, file } = run;
  const logStem = `${SOAK_FOLDER}/logs/${file}`;
  const logPath = join(root, `${logStem}.log`);
  const reportPath = join(root, `${logStem}.json`);
  mkdirSync(dirname(logPath), { recursive: true });
  rmSync(reportPath, { force: true });

  const startMs = performance.now();
  const timeUp = run.secondsMax === Infinity ? [] : [AbortSignal.timeout(Math.ceil(run.secondsMax * MS_PER_SECOND))];
  const signal = AbortSignal.any([run.signal, ...timeUp]);
  const exitCode = await runVitest({ ...run, signal }, { logPath, reportPath });
  const seconds = (performance.now() - startMs) / MS_PER_SECOND;
  const output = readFileSync(logPath, "utf8");
  const report = takeReport(reportPath);
  if (exitCode === 0 && report !== undefined) {
    return { kind: "passed", seconds, output, passed: report.numPassedTests, skipped: report.numPendingTests };
  }

  const failure = report === undefined ? undefined : failuresOf(report, root).at(0);
  if (failure === undefined && signal.aborted) return { kind: "stopped", seconds };
  // A failure's log has the seed in its name, so that a run with another seed does not overwrite it.
  const log = `${logStem}.failed-${run.variables[SEED_VARIABLE]}.log`;
  renameSync(logPath, join(root, log));
  return { kind: "failed", seconds, output, test: failure?.test ?? file, log };
}

async function runVitest(
  { root, file, testName, variables, signal }: FileRun,
  { logPath, reportPath }: { readonly logPath: string; readonly reportPath: string },
): Promise<number | null> {
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${reportPath}`];
  const names = testName === undefined ? [] : [`--testNamePattern=${testName}`];
  const log = openSync(logPath, "w");
  // The runner takes a relative path for a part of any path, and an absolute one for that file.
  const keeper = spawn(process.execPath, [KEEPER, ...VITEST, ...reporters, ...names, join(root, file)], {
    cwd: root,
    env: { ...process.env, ...variables },
    stdio: ["pipe", log, log],
    // In a process group of its own, the keeper outlives a kill of the soak's group, and can clear up.
    detached: true,
  });
  closeSync(log);
  const stop = (): void => void keeper.stdin?.destroy();
  signal.addEventListener("abort", stop);
  if (signal.aborted) stop();
  await once(keeper, "exit");
  signal.removeEventListener("abort", stop);
  return keeper.exitCode;
}

function takeReport(path: string): TestReport | undefined {
  if (!existsSync(path)) return undefined;
  const text = readFileSync(path, "utf8");
  rmSync(path);
  try {
    return JSON.parse(text) as TestReport;
  } catch {
    // The runner was stopped while it wrote the report.
    return undefined;
  }
}
