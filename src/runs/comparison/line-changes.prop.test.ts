import * as fc from "fast-check";
import { expect, test } from "vitest";

import { lineChanges } from "./line-changes.ts";

const lines = fc.array(fc.constantFrom("x", "y", "z", " "), { maxLength: 7 });

function longestCommon(a: string[], b: string[]): number {
  if (a.length === 0 || b.length === 0) return 0;
  if (a[0] === b[0]) return 1 + longestCommon(a.slice(1), b.slice(1));
  return Math.max(longestCommon(a.slice(1), b), longestCommon(a, b.slice(1)));
}

function keptOf(texts: Record<"a" | "b", string[]>): string[][] {
  const changes = lineChanges({ a: texts.a.join("\n"), b: texts.b.map((line) => `${line}\r\n`).join("") });
  for (const { side, line, text } of changes) expect(texts[side][line - 1]).toBe(text);
  const changed = new Set(changes.map(({ side, line }) => `${side}${line - 1}`));
  return (["a", "b"] as const).map((side) => texts[side].filter((_, at) => !changed.has(`${side}${at}`)));
}

test("without the changed lines both texts are equal, and no fewer would do", async () => {
  await fc.assert(
    fc.property(lines, lines, (a, b) => {
      const [ofA, ofB] = keptOf({ a, b });
      expect(ofA).toEqual(ofB);
      expect(ofA).toHaveLength(longestCommon(a, b));
    }),
  );
});

test("in texts that are too long for that, all between the first and the last change has changed", () => {
  const middle = Array.from({ length: 2_100 }, (_, at) => String(at));
  const kept = keptOf({ a: ["top", "x", ...middle, "x", "end"], b: ["top", "y", ...middle, "y", "end"] });
  expect(kept.map((each) => each.join())).toEqual(["top,end", "top,end"]);
});
