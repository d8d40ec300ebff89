/** Exact decimals, time, seeded randomness and hashes. */
export { assert, InvariantError } from "../core/assert.ts";
export { crc32c } from "../core/crc32c.ts";
export type { Decimal, DecimalGrid } from "../core/decimal.ts";
export { DecimalError, decimalGrid, formatOnGrid, parseDecimal, parseOnGrid } from "../core/decimal.ts";
export { formatDuration, formatTimeOfDay, parseDuration, parseTimeOfDay } from "../core/duration.ts";
export type { Problem } from "../core/errors.ts";
export { ExitCode, UserError } from "../core/errors.ts";
export { RollingHash, hashParts } from "../core/hash.ts";
export { exp, ln } from "../core/portable-math.ts";
export { RandomStream } from "../core/random.ts";
export { RecordRing } from "../core/record-ring.ts";
export type { InUnit, Lots, Nanos, Ticks, Units } from "../core/units.ts";
export {
  INT32_MAX,
  NS_PER_DAY,
  NS_PER_HOUR,
  NS_PER_MICROSECOND,
  NS_PER_MILLISECOND,
  NS_PER_MINUTE,
  NS_PER_SECOND,
} from "../core/units.ts";
