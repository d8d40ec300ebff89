import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { collectorFlagsFor } from "./collector-flags.ts";

const MODULE = JSON.stringify(new URL("./collector-flags.ts", import.meta.url));
const HAS_FLAGS = process.versions.node.startsWith("24.");

function outputOf(program: string, flags: string[] = []) {
  const child = spawnSync(process.execPath, [...flags, "--input-type=module", "--eval", program], { encoding: "utf8" });
  expect(child.stderr).toBe("");
  return child.stdout;
}

// V8 waits 100 seconds before it compacts, so only the flag is checked. The tag is a hash of all flags.
test("V8 knows the flag, and gets it only after the delay", () => {
  const program = `
    import { cachedDataVersionTag as tag } from "node:v8";
    import { keepPausesShort } from ${MODULE};
    const before = tag();
    keepPausesShort(1);
    console.log(tag() !== before);
    setTimeout(() => console.log(tag() !== before), 2);`;
  expect(outputOf(program)).toBe(`false\n${HAS_FLAGS}\n`);
});

test("with a sweep's flags, a heap of 60 MiB has had no full collection", () => {
  const program = `
    import { GCProfiler } from "node:v8";
    const profiler = new GCProfiler();
    profiler.start();
    const kept = [];
    while (process.memoryUsage().heapUsed < 60 * 2 ** 20) kept.push(Array.from({ length: 1e4 }, (_, id) => ({ id })));
    console.log(profiler.stop().statistics.some(({ gcType }) => gcType === "MarkSweepCompact"));`;
  // Marking in the background could outlast the loop.
  const prompt = ["--max-semi-space-size=2", "--no-incremental-marking"];
  const hasCollected = (command: string) => outputOf(program, [...prompt, ...collectorFlagsFor(command)]) === "true\n";
  expect([hasCollected("backtest"), hasCollected("sweep")]).toEqual([true, !HAS_FLAGS]);
});

test("the young generation stops growing, however much survives", () => {
  const program = `
    import { getHeapSpaceStatistics as spaces } from "node:v8";
    import { keepYoungGenerationSmall } from ${MODULE};
    keepYoungGenerationSmall();
    globalThis.kept = Array.from({ length: 2e6 }, (_, id) => ({ id }));
    console.log(spaces().find((space) => space.space_name === "new_space").space_size < 32 * 2 ** 20);`;
  expect(outputOf(program)).toBe(`${HAS_FLAGS}\n`);
});
