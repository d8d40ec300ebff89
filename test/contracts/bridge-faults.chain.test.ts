import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";

import { runBridge } from "../../src/lab/bridge/run.ts";
import { parseBridgeScenario } from "../../src/lab/bridge/scenario.ts";
import { extent } from "../../src/testing/extent.ts";

const SEEDS = extent({ suite: [1], soak: [1, 2, 3, 4, 5, 6] });
const FILE = join(import.meta.dirname, "..", "..", "scenarios", "ethereum", "two-chains.yaml");
const SHIPPED = parseBridgeScenario(readFileSync(FILE, "utf8"), FILE);
const SHORT = { ...SHIPPED, duration: 1200, bridge: { ...SHIPPED.bridge, delay: 60, fails: [] } };

const fault = fc.oneof(
  fc.record({ kill: fc.constantFrom("agent", "bridge"), for: fc.constantFrom(0, 120) }),
  fc.record({ reorganise: fc.constantFrom("east", "west"), depth: fc.constantFrom(1, 2) }),
);

test.each(SEEDS)("the sum is conserved with a fault in every other block, seed %i", async (seed) => {
  const events = (await fc.sample(fault, { seed, numRuns: 10 })).map((each, index) => ({
    ...each,
    at: 60 * (2 * index + (seed % 2)),
  }));
  const { problems, transfers } = await runBridge({ ...SHORT, events });
  expect(problems).toEqual([]);
  expect(transfers.filter(({ outcome }) => outcome === "arrived")).toHaveLength(2);
});

test("a provider that stays away for longer than the margin loses its funds, and the run says so", async () => {
  const { problems } = await runBridge({ ...SHORT, events: [{ at: 300, kill: "bridge", for: 2100 }] });
  expect(problems).toEqual([
    "the bridge missed the deadline of its claim in the transfer of 10.0974 WETH to west",
    "the bridge missed the deadline of its claim in the transfer of 25623.96 USDC to east",
    "the bridge's WETH has not changed by exactly its fees",
    "the bridge's USDC has not changed by exactly its fees",
  ]);
});
