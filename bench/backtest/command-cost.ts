import { execFileSync } from "node:child_process";
import { join } from "node:path";

export const CHECKOUT: string = join(import.meta.dirname, "../..");
/** Threads inherit it, and would each print the whole process's usage. */
const PRINT_USAGE =
  'data:text/javascript,import{isMainThread}from"node:worker_threads";if(isMainThread)process.on("exit",()=>console.log(JSON.stringify(process.resourceUsage())))';
const USAGE = /\{"userCPUTime.*\}/g;

export interface Cost {
  /** Of CPU time, in all threads and processes. */
  readonly seconds: number;
  /** The peak of the largest process. */
  readonly mib: number;
}

/** Runs `tradeswarm` in a new process. */
export function costOf(args: readonly string[], checkout: string = CHECKOUT): Cost & { readonly output: string } {
  const output = execFileSync(
    process.execPath,
    ["--import", PRINT_USAGE, join(checkout, "bin/tradeswarm.js"), ...args],
    {
      encoding: "utf8",
      maxBuffer: 2 ** 28,
    },
  );
  const cost = { seconds: 0, mib: 0, output: output.replaceAll(USAGE, "") };
  // The command and its supervisor print one each.
  for (const [usage] of output.matchAll(USAGE)) {
    const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(usage) as NodeJS.ResourceUsage;
    cost.seconds += (userCPUTime + systemCPUTime) / 1e6;
    cost.mib = Math.max(cost.mib, maxRSS / 1024);
  }
  return cost;
}
