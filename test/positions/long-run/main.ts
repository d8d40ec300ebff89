// npm run soak:shared-account -- [--duration 2h] [--every 150s] [--seed 1]
// Three example strategies share an account of the local exchange with its owner, by the clock and under random faults.
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { parseDuration } from "../../../src/core/duration.ts";
import { LongRun } from "./long-run.ts";

/** The dealer's funds last that long. */
const HOURS_MAX = 8;

const { values } = parseArgs({
  options: {
    duration: { type: "string", default: "2h" },
    every: { type: "string", default: "150s" },
    seed: { type: "string", default: "1" },
  },
});
const interruption = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => interruption.abort());
const run = await LongRun.open({
  durationMs: msOf("duration"),
  everyMs: msOf("every"),
  seed: values.seed,
  path: resolve("runs", "shared-account", new Date().toISOString().replaceAll(/\W/g, "")),
  signal: interruption.signal,
});
try {
  await run.play();
  process.exitCode = (await run.report()) === "clean" ? 0 : 1;
} finally {
  await run.close();
}

function msOf(option: "duration" | "every"): number {
  const ms = (parseDuration(values[option]) ?? NaN) / 1e6;
  if (ms >= 1_000 && ms <= HOURS_MAX * 3_600_000) return ms;
  process.stderr.write(`--${option}: expected a duration from 1s to ${HOURS_MAX}h, found ${values[option]}\n`);
  return process.exit(2);
}
