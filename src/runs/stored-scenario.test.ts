import { expect, test } from "vitest";
import { scenarioKey } from "./stored-scenario.ts";

const TODAY = { venues: [{ instruments: [{ symbol: "ES" }] }], agents: [{ name: "ann" }], seed: 1 };

test("a scenario keeps its key without the fields that earlier releases have stored", () => {
  const stored = {
    venues: [{ instruments: [{ symbol: "ES", keepsHours: true }] }],
    agents: [{ name: "ann", legacyBars: false, legacySeries: false }],
    seed: 1,
  };
  expect(scenarioKey(stored)).toBe(scenarioKey(TODAY));
  expect(scenarioKey({ ...stored, seed: 2 })).not.toBe(scenarioKey(TODAY));
});
