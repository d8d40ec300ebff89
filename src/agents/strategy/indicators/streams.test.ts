import * as fc from "fast-check";
import { expect, test } from "vitest";
import { highest, lowest } from "./streams.ts";

test("the highest and the lowest are those of the last values, with ties and gaps", async () => {
  const values = fc.array(fc.constantFrom(-2, -1, 1, 2, 3, 4, NaN), { maxLength: 60, size: "max" });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 7 }), values, (length, given) => {
      const high = highest(length);
      const low = lowest(length);
      const known: number[] = [];
      for (const value of given) {
        if (!Number.isNaN(value)) known.push(value);
        const hasWindow = !Number.isNaN(value) && known.length >= length;
        const window = hasWindow ? known.slice(-length) : [NaN];
        expect([high(value), low(value)]).toEqual([Math.max(...window), Math.min(...window)]);
      }
    }),
    { seed: 57 },
  );
});
