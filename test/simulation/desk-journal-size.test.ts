import { join } from "node:path";

import { expect, test, vi } from "vitest";

import { NS_PER_MINUTE } from "../../src/core/units.ts";
import { readScenario } from "../../src/loading/inputs/read-scenario.ts";
import { TwoProcesses } from "../../src/testing/desk/two-processes.ts";
import { CHECKPOINT_ENTRIES_MIN, DeskMemory } from "../../src/desk/journal/desk-memory.ts";

test("a checkpoint holds the finished orders of the last minutes only", () => {
  const two = new TwoProcesses(readScenario(join(import.meta.dirname, "../../scenarios/desk/paper.yaml"), undefined));
  two.run(3 * NS_PER_MINUTE);
  const { memory, record } = two.standalone.desk;
  const closedNs = [...memory.entries()].flatMap((entry) =>
    entry.kind === "orderKept" ? (entry.closed?.atNs ?? []) : [],
  );
  expect(Math.min(...closedNs) / NS_PER_MINUTE).toBeCloseTo(1, 0);
  expect([record.halts, record.quarantined]).toEqual([0, 0]);
});

test("entries of earlier epochs count towards the next checkpoint", () => {
  const keep = vi.fn<() => void>();
  const earlier = Array.from(
    { length: CHECKPOINT_ENTRIES_MIN },
    () => ({ atNs: 0, entry: { kind: "accountOpened", venue: 0 } }) as const,
  );
  const memory = new DeskMemory({ earlier, keep, write: () => 1, onDurable: () => undefined }, () => 0);
  memory.takeOver();
  memory.keep();
  expect(keep).toHaveBeenCalledOnce();
});
