import { expect, test } from "vitest";

import { readRetryAfterMs } from "./retry-after.ts";

test.each([
  ["1.5", 1_500],
  ["Fri, 01 Mar 2024 10:02:00 GMT", 120_000],
  ["-5", undefined],
  ["Infinity", undefined],
])("Retry-After: %s", (value, ms) => {
  expect(readRetryAfterMs(new Headers({ "retry-after": value, date: "Fri, 01 Mar 2024 10:00:00 GMT" }))).toBe(ms);
});
