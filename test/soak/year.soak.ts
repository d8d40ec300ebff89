import { expect, test } from "vitest";
import { NS_PER_HOUR } from "../../src/core/units.ts";
import { CHECKPOINT_ENTRIES_MIN } from "../../src/desk/journal/desk-memory.ts";
import { ageDesk } from "../../src/testing/desk/aging-desk.ts";

test("a desk needs as little after a year as after two months", async () => {
  const upkeeps = await ageDesk({ everyNs: NS_PER_HOUR, days: [30, 60, 180, 365] });
  process.stderr.write(upkeeps.map((upkeep) => `${JSON.stringify(upkeep)}\n`).join(""));
  const [, young, , old] = upkeeps;
  expect(old.heapBytes - young.heapBytes).toBeLessThan(2e6);
  expect(old.stateEntries).toBe(young.stateEntries);
  expect(old.startEntries).toBeLessThan(1.1 * CHECKPOINT_ENTRIES_MIN);
  expect(old.journalBytes).toBeLessThan(1.2 * young.journalBytes);
  expect(old.curveBytes).toBeLessThan(2 * young.curveBytes);
}, 1_800_000);
