import { createRequire } from "node:module";
import type * as Crc32 from "@node-rs/crc32";
import { assert } from "../core/assert.ts";

/** Loaded at the first use, which many commands never reach. */
let library: typeof Crc32 | undefined;

/**
 * CRC-32C (Castagnoli) of `bytes[start, end)`, as an unsigned 32-bit integer.
 * @param seed the checksum of the preceding bytes: `crc32c(b, 0, b.length, crc32c(a))` is the checksum of a then b.
 */
export function crc32c(bytes: Uint8Array, start = 0, end = bytes.length, seed = 0): number {
  assert(start >= 0 && start <= end && end <= bytes.length, "crc32c: range outside the array");
  library ??= createRequire(import.meta.url)("@node-rs/crc32") as typeof Crc32;
  return library.crc32c(bytes.subarray(start, end), seed);
}
