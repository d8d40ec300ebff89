import { expect, test } from "vitest";

import type { DeskEntry } from "../model/entries/desk-entry.ts";
import { Roster } from "../model/roster.ts";
import { StrategySwitches } from "./strategy-switches.ts";

const ROSTER = new Roster([
  { name: "ann", strategy: "trends" },
  { name: "ben", strategy: "making" },
]);

function open(entries: DeskEntry[]): StrategySwitches {
  return new StrategySwitches(ROSTER, ["enabled", "enabled"], (entry) => entries.push(entry));
}

test("switches are restored from the journal or from a checkpoint", () => {
  const journal: DeskEntry[] = [];
  const first = open(journal);
  const change = { by: "criteria", reason: "loss", limit: 70, found: 80, atNs: 5, profitUnits: -80 } as const;
  first.switch(0, { to: "disabled", ...change });
  first.switch(1, { to: "shadow", ...change, atNs: 6 });
  first.switch(1, { to: "enabled", ...change, atNs: 7, reason: "requested" });
  expect(journal).toHaveLength(3);
  for (const entries of [journal, [...first.remembered()]]) {
    const written: DeskEntry[] = [];
    const second = open(written);
    for (const entry of entries) second.follow(entry);
    expect([second.stateOf(0), second.stateOf(1)]).toEqual(["disabled", "enabled"]);
    expect(second.lastOf(0)).toMatchObject({ strategy: "trends", reason: "loss", found: 80 });
    expect(second.startUnitsOf(1)).toBe(-80);
    expect(written).toEqual([]);
  }
});
