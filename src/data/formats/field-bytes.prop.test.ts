import * as fc from "fast-check";
import { expect, test } from "vitest";

import { scanNumber } from "./field-bytes.ts";

function scanned(text: string): number {
  const row = new Float64Array(1);
  scanNumber(Buffer.from(`${text},`), 0, ".".charCodeAt(0), row, 0);
  return row[0];
}

function withPoint(digits: bigint, decimals: number): string {
  const text = String(digits).padStart(decimals + 1, "0");
  return `${text.slice(0, text.length - decimals)}.${text.slice(text.length - decimals)}`;
}

test("a number of many digits is rounded as JavaScript rounds it, also in the middle of two", async () => {
  const digits = fc.integer({ min: 15, max: 25 }).chain((count) => fc.noBias(fc.bigInt(0n, 10n ** BigInt(count))));
  const anywhere = fc.tuple(digits, fc.nat(25)).map(([whole, decimals]) => withPoint(whole, decimals));
  // An odd number of 54 bits lies between two float64, and so do its halves and quarters.
  const middle = fc
    .tuple(fc.noBias(fc.bigInt(2n ** 52n, 2n ** 53n)), fc.nat(8), fc.constantFrom(-1n, 0n, 1n))
    .map(([half, decimals, off]) => withPoint((2n * half + 1n) * 5n ** BigInt(decimals) + off, decimals));
  const texts = await fc.sample(fc.oneof(anywhere, middle), { numRuns: 20_000, seed: 113 });
  expect(texts.filter((text) => scanned(text) !== Number(text))).toEqual([]);
});
