import { ok } from "node:assert";
import { execFileSync } from "node:child_process";
import { join } from "node:path";

export const CHECKOUT: string = join(import.meta.dirname, "../..");
/** Threads inherit it, and would each print the whole process's usage. */
const PRINT_USAGE =
  'data:text/javascript,import{isMainThread}from"node:worker_threads";if(isMainThread)process.on("exit",()=>console.log(JSON.stringify(process.resourceUsage())))';
const USAGE = /\{"userCPUTime.*\}/g;
/** What `times` prints: a line for the shell, and one for all that it has waited for. */
const TIMES = /^\d+m[\d.]+s \d+m[\d.]+s\n(\d+)m([\d.]+)s (\d+)m([\d.]+)s\n$/m;

export interface Cost {
  /** Of CPU time, in all threads and processes. */
  readonly seconds: number;
  readonly clockSeconds: number;
  /** The peak of the largest process. */
  readonly mib: number;
}

/** Runs `tradeswarm` in a new process. */
export function costOf(args: readonly string[], checkout: string = CHECKOUT): Cost & { readonly output: string } {
  const { output, ...took } = timed([
    process.execPath,
    "--import",
    PRINT_USAGE,
    join(checkout, "bin/tradeswarm.js"),
    ...args,
  ]);
  // The command and its supervisor print one each.
  const peaks = Array.from(output.matchAll(USAGE), ([usage]) => (JSON.parse(usage) as NodeJS.ResourceUsage).maxRSS);
  return { ...took, mib: Math.max(...peaks) / 1024, output: output.replaceAll(USAGE, "") };
}

/** Times any program from outside, from its start to its end. */
export function timed(command: readonly string[]): Omit<Cost, "mib"> & { readonly output: string } {
  const startMs = performance.now();
  // Only a shell can tell the time of a strategy's Python processes.
  const printed = execFileSync("sh", ["-c", '"$@" && times', "sh", ...command], {
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  const clockSeconds = (performance.now() - startMs) / 1000;
  const times = TIMES.exec(printed);
  ok(times !== null, "the shell printed no times");
  const [userMinutes, userSeconds, systemMinutes, systemSeconds] = times.slice(1).map(Number);
  const seconds = 60 * (userMinutes + systemMinutes) + userSeconds + systemSeconds;
  return { seconds, clockSeconds, output: printed.slice(0, times.index) };
}
