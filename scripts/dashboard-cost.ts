// Measures what an open dashboard costs a run at full speed: node scripts/dashboard-cost.ts SCENARIO [ROUNDS]
import { execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { get } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { assert } from "../src/core/assert.ts";
import { estimate } from "../src/results/performance/statistics/estimate.ts";
import { DashboardClient } from "../src/testing/dashboard-client.ts";

const HELPERS_STARTED_MS = 50;
const CAN_PIN = spawnSync("taskset", ["--version"]).status === 0;
// On a shared core a run takes twice as long, so its timers must too, or it would send twice as many updates.
const PRELOAD = `data:text/javascript,const later = setTimeout;
globalThis.setTimeout = (callback, ms, ...rest) => later(callback, ${CAN_PIN ? 2 : 1} * ms, ...rest);
process.on("exit", () => {
  const { user, system } = process.threadCpuUsage();
  process.stderr.write("cpu " + (user + system) + "\\n");
})`;

const [scenario = "scenarios/default.yaml", rounds = "30"] = process.argv.slice(2);
const runs = mkdtempSync(join(tmpdir(), "tradeswarm-cost-"));
const speeds: number[] = [];
try {
  for (let round = 0; round < Number(rounds); round++) {
    // Side by side, both runs meet the same load from other programs. They take turns at starting first.
    const early = round % 2 === 0 ? undefined : run(["--dashboard"]);
    const [plain, watched] = await Promise.all([run([]), early ?? run(["--dashboard"])]);
    assert(watched.tape === plain.tape, "the dashboard leaves the hash alone");
    speeds.push((100 * plain.cpuUs) / watched.cpuUs);
  }
} finally {
  rmSync(runs, { recursive: true });
}
const { mean, low, high } = estimate(speeds);
const [speed, from, to] = [mean, low, high].map((percent) => percent?.toFixed(1));
process.stdout.write(`${scenario}: same hash, ${speed} % of the speed (95 % interval: ${from} to ${to})\n`);

async function run(flags: readonly string[]): Promise<{ tape: string; cpuUs: number }> {
  const launcher = join(import.meta.dirname, "../bin/tradeswarm.js");
  const child = spawn(process.execPath, [
    "--import",
    PRELOAD,
    launcher,
    "run",
    scenario,
    "--json",
    "--quiet",
    "--runs",
    runs,
    ...flags,
  ]);
  // Two cores of a virtual machine differ by more than is measured here, so the main threads share one. Their helpers do not.
  if (CAN_PIN)
    setTimeout(() => execFile("taskset", ["--pid", "--cpu-list", "0", String(child.pid)]), HELPERS_STARTED_MS);
  let cpuUs = NaN;
  const closed = once(child, "close");
  createInterface(child.stderr).on("line", (line) => {
    if (line.startsWith("http://"))
      get(new URL("/api/stream", line), { headers: new DashboardClient(line).credentials }, (stream) =>
        stream.resume(),
      );
    else if (line.startsWith("cpu ")) cpuUs = Number(line.slice(4));
    else process.stderr.write(`${line}\n`);
  });
  const { tape } = (await json(child.stdout)) as { tape: string };
  await closed;
  return { tape, cpuUs };
}
