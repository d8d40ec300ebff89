import { expect, test } from "vitest";

import { DEFAULT_INGEST_POLICY } from "./ingest-policy.ts";
import { ProviderQuality } from "./provider-quality.ts";

test.each([
  { untilNs: 0, verdict: "string" },
  { untilNs: 9e9, verdict: "undefined" },
])("late messages are old, and degrade a provider unless excused: until $untilNs ns", ({ untilNs, verdict }) => {
  const quality = new ProviderQuality();
  quality.onMessage(0, 1);
  quality.excuseDelays(untilNs);
  for (let message = 0; message < 100; message++) expect(quality.onMessage(1e9, 4e9 + 1)).toBe(3e9);
  expect(typeof quality.judge(5e9, DEFAULT_INGEST_POLICY)).toBe(verdict);
});
