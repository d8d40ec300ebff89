import { parseDuration } from "../core/duration.ts";
import type { Nanos } from "../core/units.ts";

/** Above any real link, and small enough that a byte's time in nanoseconds stays precise. */
export const BANDWIDTH_BPS_MAX = 1e15;
/** A tebibyte. */
const BYTES_MAX = 1_099_511_627_776;

/** Short and long prefixes of bits and bytes, as Shadow accepts them. */
const PREFIXES = [
  ["", "", 1],
  ["k", "kilo", 1e3],
  ["m", "mega", 1e6],
  ["g", "giga", 1e9],
  ["t", "tera", 1e12],
  ["ki", "kibi", 1_024],
  ["mi", "mebi", 1_048_576],
  ["gi", "gibi", 1_073_741_824],
  ["ti", "tebi", 1_099_511_627_776],
] as const;

const BIT_UNITS = prefixed(["bit", "bits", "bit/s"]);
const BYTE_UNITS = prefixed(["b", "byte", "bytes"]);

/** Names of time units in Shadow's files, in addition to ours. Micro is written with the Greek letter or the micro sign. */
const TIME_UNITS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ns: ["nanosecond", "nanoseconds"],
    us: ["microsecond", "microseconds", "\u03BCs", "\u00B5s"],
    ms: ["millisecond", "milliseconds"],
    s: ["sec", "secs", "second", "seconds"],
    m: ["min", "mins", "minute", "minutes"],
    h: ["hr", "hrs", "hour", "hours"],
  }).flatMap(([unit, names]) => names.map((name) => [name, unit] as const)),
);

/** Parses `10Gbit`, `100 Mbit` or `81920 Kibit`. @returns bits a second, or undefined for an invalid text */
export function parseBandwidth(text: string): number | undefined {
  const bps = scaled(text, BIT_UNITS);
  return bps !== undefined && bps >= 1 && bps <= BANDWIDTH_BPS_MAX ? bps : undefined;
}

/** Parses `256kB` or `64 KiB`. @returns whole bytes, or undefined for an invalid text */
export function parseBytes(text: string): number | undefined {
  const bytes = scaled(text, BYTE_UNITS);
  return bytes !== undefined && Number.isInteger(bytes) && bytes <= BYTES_MAX ? bytes : undefined;
}

/** Parses `10 ms` as Shadow writes it. @returns nanoseconds, or undefined for an invalid text */
export function parseSpacedDuration(text: string): Nanos | undefined {
  const { amount, unit } = split(text);
  return parseDuration(`${amount}${TIME_UNITS.get(unit) ?? unit}`);
}

function prefixed(units: readonly string[]): ReadonlyMap<string, number> {
  return new Map(
    PREFIXES.flatMap(([short, long, factor]) =>
      units.flatMap((unit) => [[short + unit, factor] as const, [long + unit, factor] as const]),
    ),
  );
}

function scaled(text: string, units: ReadonlyMap<string, number>): number | undefined {
  const { amount, unit } = split(text);
  const factor = units.get(unit.toLowerCase());
  return factor === undefined || !/^\d+(\.\d+)?$/.test(amount) ? undefined : Number(amount) * factor;
}

function split(text: string): { readonly amount: string; readonly unit: string } {
  const match = /^\s*([\d.]+)\s*([^\s\d.]\S*)\s*$/.exec(text);
  return { amount: match?.[1] ?? "", unit: match?.[2] ?? "" };
}
