import * as fc from "fast-check";
import { expect, test } from "vitest";

import { isoTimeAfter } from "./iso-time.ts";

test("isoTimeAfter agrees with Date over a thousand years", async () => {
  const span = fc.integer({ min: 0, max: 2e13 });
  await fc.assert(
    fc.property(span, span, (fromMs, ms) => {
      expect(isoTimeAfter(new Date(fromMs).toISOString(), ms)).toBe(new Date(fromMs + ms).toISOString());
    }),
  );
});
