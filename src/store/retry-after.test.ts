import { expect, onTestFinished, test, vi } from "vitest";

import { readRetryAfterMs } from "./retry-after.ts";

test.each([
  ["1.5", 1_500],
  ["Fri, 01 Mar 2024 10:02:00 GMT", 120_000],
  ["-5", undefined],
  ["Infinity", undefined],
])("Retry-After: %s", (value, ms) => {
  expect(readRetryAfterMs(new Headers({ "retry-after": value, date: "Fri, 01 Mar 2024 10:00:00 GMT" }))).toBe(ms);
});

test.each(["Fri, 01 Mar 2024 10:02:00 GMT", "Fri Mar  1 10:02:00 2024"])(
  "%s needs no Date header, and is GMT in any zone",
  (value) => {
    vi.stubEnv("TZ", "Asia/Tokyo").setSystemTime("2024-03-01T10:00:00Z");
    onTestFinished(() => void vi.unstubAllEnvs().useRealTimers());
    expect(readRetryAfterMs(new Headers({ "retry-after": value }))).toBe(120_000);
  },
);
