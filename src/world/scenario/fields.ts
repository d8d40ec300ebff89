import { z } from "zod";
import { AN_INTERVAL, parseInterval } from "../../core/bar-interval.ts";
import { isDecimalText } from "../../core/decimal.ts";
import { parseDuration, parseTimeOfDay } from "../../core/duration.ts";
import { parseBandwidth, parseBytes } from "../../network/amount-text.ts";
import { plainDecimal } from "../../core/plain-decimal.ts";
import { NEVER_NS } from "../../core/instants.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";

export const DECIMAL = "expected a decimal number such as 0.01";
const BAR_INTERVAL = `expected ${AN_INTERVAL}`;
export const DURATION = "expected a duration such as 50ns, 1.5ms, 30s or 6h30m (whole nanoseconds, at most 104 days)";
const TIME_OF_DAY = "expected a time of day such as 09:30 or 16:00:00";
const BANDWIDTH = "expected a bandwidth such as 100Mbit or 10Gbit (1 bit to 1,000 Tbit a second)";
const BYTES = "expected a size such as 64kB, 256KiB or 1MB (whole bytes)";
export const TICKER = "expected a name as text: a letter or digit, then up to 63 letters, digits, '.', '_' or '-'";
const NAME = "expected a name: a letter, then up to 63 letters, digits, '.', '_' or '-'";

function decimalOr(
  error: string,
): z.ZodPipe<z.ZodUnion<readonly [z.ZodString, z.ZodNumber]>, z.ZodTransform<string, string | number>> {
  return z
    .union([z.string(), z.number()], { error })
    .meta({ examples: ["0.01"] })
    .transform((value) => (typeof value === "number" ? (plainDecimal(String(value)) ?? "") : value))
    .refine(isDecimalText, { error, abort: true });
}

function fromZero(schema: typeof decimal): typeof decimal {
  return schema.refine((text) => Number(text) >= 0, { error: "expected a number of at least 0" });
}

/** An exact decimal number, as text; YAML's numbers are taken as they are written. */
export const decimal = decimalOr(DECIMAL);
export const positiveDecimal = decimal.refine((text) => Number(text) > 0, { error: "expected a number above 0" });
export const decimalFromZero = fromZero(decimal);
export const money = fromZero(decimalOr("expected an amount of money such as 2500.50"));

/** A duration such as `50ns`, `1.5ms`, `6h30m`; in nanoseconds once read. */
export const duration = z
  .string({ error: DURATION })
  .meta({ examples: ["50ns", "1.5ms", "30s", "6h30m"] })
  .refine((text) => parseDuration(text) !== undefined, { error: DURATION, abort: true })
  .transform((text) => parseDuration(text) ?? 0);

export const positiveDuration = duration.refine((ns) => ns > 0, { error: "expected a duration above 0" });

/** A duration, or any interval that a strategy can name, such as `1w` or `1mo`; in nanoseconds once read. */
export const barInterval = z
  .string({ error: BAR_INTERVAL })
  .meta({ examples: ["30s", "4h", "1w", "1mo"] })
  .transform((text) => parseDuration(text) ?? (parseInterval(text) ?? 0) * NS_PER_MILLISECOND)
  .refine((ns) => ns > 0, { error: BAR_INTERVAL });

/** How long a scenario runs, which at an exchange may be years; `NEVER_NS` if left out. */
export const lifetime = z
  .string({ error: DURATION })
  .meta({ examples: ["50ns", "1.5ms", "30s", "6h30m"] })
  .refine((text) => parseDuration(text, NEVER_NS) !== undefined, { error: DURATION, abort: true })
  .optional()
  .transform((text) => parseDuration(text ?? "", NEVER_NS) ?? NEVER_NS)
  .refine((ns) => ns > 0, { error: "expected a duration above 0" });

/** Bits a second, such as `10Gbit`; a number once read. */
export const bandwidth = z
  .string({ error: BANDWIDTH })
  .meta({ examples: ["100Mbit", "10Gbit"] })
  .refine((text) => parseBandwidth(text) !== undefined, { error: BANDWIDTH, abort: true })
  .transform((text) => parseBandwidth(text) ?? 0);

/** Bytes, such as `64kB`; a number once read. */
export const byteSize = z
  .string({ error: BYTES })
  .meta({ examples: ["64kB", "1MB"] })
  .refine((text) => parseBytes(text) !== undefined, { error: BYTES, abort: true })
  .transform((text) => parseBytes(text) ?? 0);

/** A time of day such as `09:30`; in nanoseconds since midnight once read. */
export const timeOfDay = z
  .string({ error: TIME_OF_DAY })
  .meta({ examples: ["09:30", "16:00:00"] })
  .refine((text) => parseTimeOfDay(text) !== undefined, { error: TIME_OF_DAY, abort: true })
  .transform((text) => parseTimeOfDay(text) ?? 0);

export const name = z.string({ error: NAME }).regex(/^[A-Za-z][A-Za-z0-9_.-]{0,63}$/, { error: NAME });

/** A symbol or an asset. Exchanges list some that begin with a digit, or are not ASCII. */
export const ticker = z
  .string({ error: TICKER })
  .refine((text) => /^[\p{L}\p{N}$][\p{L}\p{M}\p{N}$_.-]{0,63}$/u.test(text), { error: TICKER, abort: true });

export const probability = z.number().min(0).max(1);
export const count = z.int().min(1).max(1_000_000);

/** An address on a network, with or without encryption. */
export function address(protocol: "http" | "ws"): z.ZodString {
  const pattern = new RegExp(String.raw`^${protocol}s?://\S+$`);
  return z.string().regex(pattern, `expected an address that begins with ${protocol}:// or ${protocol}s://`);
}
