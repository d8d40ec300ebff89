// Measures what an open dashboard costs a run at full speed: node scripts/dashboard-cost.ts SCENARIO [PAIRS]
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { assert } from "../src/core/assert.ts";

const [scenario = "scenarios/default.yaml", pairs = "7"] = process.argv.slice(2);
const runs = mkdtempSync(join(tmpdir(), "tradeswarm-cost-"));
const speeds: number[] = [];
try {
  for (let pair = 0; pair < Number(pairs); pair++) {
    // Side by side, both runs meet the same load from other programs.
    const [plain, watched] = await Promise.all([run([]), run(["--dashboard"])]);
    assert(plain.tape === watched.tape, "the dashboard leaves the hash alone");
    speeds.push(Math.round((100 * plain.wallMs) / watched.wallMs));
  }
} finally {
  rmSync(runs, { recursive: true });
}
speeds.sort((a, b) => a - b);
process.stdout.write(`${scenario}: same hash, ${speeds[speeds.length >> 1]} % of the speed (${speeds.join(", ")})\n`);

async function run(flags: readonly string[]): Promise<{ tape: string; wallMs: number }> {
  const launcher = join(import.meta.dirname, "../bin/tradeswarm.js");
  const child = spawn(process.execPath, [launcher, "run", scenario, "--json", "--quiet", "--runs", runs, ...flags]);
  createInterface(child.stderr).on("line", (line) => {
    if (line.startsWith("http://")) get(new URL("/api/stream", line), (stream) => stream.resume());
    else process.stderr.write(`${line}\n`);
  });
  return (await json(child.stdout)) as { tape: string; wallMs: number };
}
