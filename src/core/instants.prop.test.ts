import * as fc from "fast-check";
import { expect, test } from "vitest";
import { earlierNs, laterNs, NEVER_NS } from "./instants.ts";

test("no whole time lies between a time and the next one", async () => {
  const edges = fc.tuple(fc.bigInt(52n, 61n), fc.bigInt(-600n, 600n)).map(([power, offset]) => (1n << power) + offset);
  await fc.assert(
    fc.property(fc.oneof(edges, fc.bigInt(0n, BigInt(NEVER_NS))).map(Number), (timeNs) => {
      let next = BigInt(timeNs);
      while (Number(next) === timeNs) next++;
      expect([laterNs(timeNs), earlierNs(Number(next))]).toEqual([Number(next), timeNs]);
    }),
    { numRuns: 1_000 },
  );
});
