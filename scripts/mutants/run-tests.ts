import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";

export type Outcome = "passed" | "failed" | "timed out";

const CPU_SECONDS_MAX = 60;
/** Ends tests that wait for ever. It is longer than their own patience with a condition. */
const WALL_MS_MAX = 300_000;
const LOOK_MS = 500;
const VITEST = ["node_modules/vitest/vitest.mjs", "run", "--bail=1", "--maxWorkers=1"];

/**
 * Runs tests up to the first failure, or the limit of CPU time.
 * @param tests as in `Area`
 * @throws the signal's reason, once the tests' processes have ended
 */
export async function runTests(root: string, tests: readonly string[], signal: AbortSignal): Promise<Outcome> {
  const untilMs = performance.now() + WALL_MS_MAX;
  let cpuSecondsLeft = CPU_SECONDS_MAX;
  for (const args of tests) {
    const child = spawn(process.execPath, [...VITEST, ...args.split(" ")], {
      cwd: root,
      detached: true,
      stdio: "ignore",
    });
    await once(child, "spawn");
    const group = Number(child.pid);
    let cpuSeconds = 0;
    const watch = setInterval(() => {
      cpuSeconds = Math.max(cpuSeconds, cpuSecondsOf(group));
      if (signal.aborted || cpuSeconds >= cpuSecondsLeft || performance.now() > untilMs)
        process.kill(-group, "SIGKILL");
    }, LOOK_MS);
    await once(child, "exit");
    clearInterval(watch);
    signal.throwIfAborted();
    if (child.signalCode === "SIGKILL") return "timed out";
    if (child.exitCode !== 0) return "failed";
    cpuSecondsLeft -= cpuSeconds;
  }
  return "passed";
}

/** The time that a group's living processes have used. `ps` writes it as hours, minutes and seconds. */
function cpuSecondsOf(group: number): number {
  return execFileSync("ps", ["-A", "-o", "pgid=", "-o", "time="], { encoding: "utf8" })
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter(([id]) => Number(id) === group)
    .map(([, time]) => time.split(":").reduce((seconds, part) => 60 * seconds + Number(part), 0))
    .reduce((sum, seconds) => sum + seconds, 0);
}
