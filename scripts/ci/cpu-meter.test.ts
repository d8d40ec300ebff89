import { spawn } from "node:child_process";
import { once } from "node:events";

import { expect, test } from "vitest";

import { CpuMeter } from "./cpu-meter.ts";

const WORK = "while (process.cpuUsage().user < 500_000);";

test("a process counts even after its parent was killed", async () => {
  const meter = new CpuMeter();
  const orphan = `console.log("begun"); process.stdin.on("data", () => { ${WORK} console.log("worked"); });`;
  // The shell would give a background job no stdin, and Node closes that of a child which has ended.
  const parent = spawn("sh", ["-c", '"$0" -e "$1" <&3 & wait', process.execPath, orphan], {
    stdio: ["ignore", "pipe", "inherit", "pipe"],
  });
  const input = parent.stdio[3] as NodeJS.WritableStream;
  await once(parent.stdout!, "data");
  meter.look();
  parent.kill("SIGKILL");
  await once(parent, "exit");
  const before = meter.seconds();
  input.write("work\n");
  await once(parent.stdout!, "data");
  expect(meter.seconds() - before).toBeGreaterThan(0.3);
  input.end();
});
