import { getDefaultAutoSelectFamilyAttemptTimeout, setDefaultAutoSelectFamilyAttemptTimeout } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { allowSlowHandshakes } from "./handshake-time.ts";

test.each([
  [250, 3_000],
  [9_000, 9_000],
])("a handshake that had %i ms then has %i", (beforeMs, afterMs) => {
  const usualMs = getDefaultAutoSelectFamilyAttemptTimeout();
  onTestFinished(() => setDefaultAutoSelectFamilyAttemptTimeout(usualMs));
  setDefaultAutoSelectFamilyAttemptTimeout(beforeMs);
  allowSlowHandshakes();
  expect(getDefaultAutoSelectFamilyAttemptTimeout()).toBe(afterMs);
});
