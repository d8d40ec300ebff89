import { crc32 as zlibCrc32 } from "node:zlib";

import { expect, test } from "vitest";

import { crc32 } from "./crc32.ts";

test("crc32 gives the check value of ISO 3309", () => {
  expect(crc32("123456789")).toBe(0xcbf43926);
  for (const text of ["", "0", "3366.1:7:3366.8:9", "5".repeat(1_000)]) expect(crc32(text)).toBe(zlibCrc32(text));
});
