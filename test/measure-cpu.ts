// Adds each test file's CPU seconds to the list that `TEST_CPU_FILE` names, for test/costs.tsv. It needs Linux.
import { appendFileSync, existsSync } from "node:fs";
import { relative } from "node:path";
import { clearInterval, setInterval } from "node:timers";

import { afterAll, expect } from "vitest";

import { CpuMeter } from "../scripts/ci/cpu-meter.ts";

const LOOK_MS = 200;
const list = process.env["TEST_CPU_FILE"];

if (list !== undefined && existsSync("/proc/self/stat")) {
  const meter = new CpuMeter();
  const looks = setInterval(() => meter.look(), LOOK_MS).unref();
  afterAll(() => {
    clearInterval(looks);
    const file = relative(process.cwd(), expect.getState().testPath ?? "");
    appendFileSync(list, `${file}\t${meter.seconds().toFixed(2)}\n`);
  });
}
