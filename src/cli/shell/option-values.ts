import { InvalidArgumentError } from "commander";
import { AN_INTERVAL, parseFixedInterval, parseInterval } from "../../core/bar-interval.ts";
import { parseDuration, parseTimeOfDay } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";

// Parsers of option values. Commander reports their errors.

/** A number that stays exact. */
export function wholeNumber(text: string): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && Number.isSafeInteger(value)) return value;
  throw new InvalidArgumentError("Expected a whole number from 0 to 2^53 - 1.");
}

export function aboveZero(text: string): number {
  const value = wholeNumber(text);
  if (value > 0) return value;
  throw new InvalidArgumentError("Expected a whole number above 0.");
}

export function positive(text: string): number {
  const value = Number(text);
  if (value > 0 && value < Infinity) return value;
  throw new InvalidArgumentError("Expected a number above 0.");
}

/** A port of this machine alone, unless a host is named. */
export function address(text: string): { readonly host: string; readonly port: number } {
  const [, host = "127.0.0.1", port] = /^(?:(.+):)?(\d{1,5})$/.exec(text) ?? [];
  if (port !== undefined && Number(port) <= 65_535) return { host: host.replaceAll(/[[\]]/g, ""), port: Number(port) };
  throw new InvalidArgumentError("Expected a port such as 9464, or a host and a port such as 0.0.0.0:9464.");
}

export function httpAddress(text: string): string {
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return text;
  throw new InvalidArgumentError("expected an address such as http://127.0.0.1:8080");
}

/** For options that may be given several times. */
export function collect(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, text];
}

/** A duration such as 2s, as timers want it. */
export function milliseconds(text: string): number {
  const ns = parseDuration(text);
  if (ns !== undefined && ns > 0) return ns / NS_PER_MILLISECOND;
  throw new InvalidArgumentError("Expected a duration above 0, such as 2s or 500ms.");
}

/** In nanoseconds since midnight. */
export function timeOfDay(text: string): Nanos {
  const ns = parseTimeOfDay(text);
  if (ns !== undefined) return ns;
  throw new InvalidArgumentError("Expected a time of day such as 09:30 or 16:00:00.");
}

/** A bare number is refused: 0.05 could be a fraction or per cent. */
export function rate(percentMin: number, percentMax: number): (text: string) => number {
  return (text) => {
    const [, digits, unit] = /^(-?\d*\.?\d+) ?(%|bps?)$/.exec(/^0(?:\.0+)?$/.test(text) ? "0%" : text) ?? [];
    const millionths = Number(`${digits}e${unit === "%" ? 4 : 2}`);
    if (Number.isInteger(millionths) && millionths >= percentMin * 1e4 && millionths <= percentMax * 1e4)
      return millionths / 1e6;
    throw new InvalidArgumentError(
      `Expected a rate with its unit, such as 0.05% or 5bp, from ${percentMin}% to ${percentMax}% in steps of 0.0001%.`,
    );
  };
}

export function interval(text: string): number {
  const intervalMs = parseInterval(text);
  if (intervalMs === undefined) throw new InvalidArgumentError(`Expected ${AN_INTERVAL}.`);
  return intervalMs;
}

export function fixedInterval(text: string): number {
  const lengthMs = parseFixedInterval(text);
  if (lengthMs === undefined) throw new InvalidArgumentError("Expected a length such as 15m, 4h or 1d.");
  return lengthMs;
}

/** In milliseconds, of a bar's notation (3d) or a scenario's (6h30m). */
export function runLength(text: string): number {
  const ms = (parseDuration(text) ?? 0) / NS_PER_MILLISECOND;
  return ms > 0 && Number.isInteger(ms) ? ms : fixedInterval(text);
}
