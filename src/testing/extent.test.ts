import { expect, test, vi } from "vitest";

import { extent } from "./extent.ts";

test("the suite tries less than the soak", () => {
  expect(
    ["test", "soak"].map((mode) => {
      vi.stubEnv("MODE", mode);
      return extent({ suite: 6, soak: 200 });
    }),
  ).toEqual([6, 200]);
});

test.each([
  ["commit", 2],
  ["simulated", 6],
  ["test", 6],
  ["soak", 200],
])("the mode %s has its size, or the suite's if the test names none for it", (mode, size) => {
  vi.stubEnv("MODE", mode);
  expect(extent({ quick: 2, suite: 6, soak: 200 })).toBe(size);
  expect(extent({ suite: 6 })).toBe(6);
});
