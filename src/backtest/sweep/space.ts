import { parseInterval } from "../../core/bar-interval.ts";
import { formatDuration, parseDuration } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { parsePercentage } from "../../core/percentage.ts";
import { NS_PER_MILLISECOND } from "../../core/units.ts";

/** Runs of one sweep, and values of one parameter. */
export const RUNS_MAX = 100_000;
const NUMBER = String.raw`(-?\d{1,12}(?:\.\d{1,12})?)`;
const RANGE = new RegExp(String.raw`^${NUMBER}(?:\.\.|:)${NUMBER}(?::${NUMBER})?$`);
/** The unit at the end of a range such as `2%..6%:2%` or `10ms..90ms:20ms`. */
const UNIT = /(?<=\d)(?:%|[A-Za-z]{1,4})$/;
const DURATION_RANGE = /^([\w.]+?)\.\.([\w.]+):([\w.]+)$/;

export type Value = string | number | boolean;

/** A parameter and the values to try. */
export interface Axis {
  readonly name: string;
  readonly values: readonly Value[];
}

/** For each axis, the index of a value. */
export type Point = readonly number[];

export interface Space {
  readonly axes: readonly Axis[];
  readonly size: number;
  readonly allows: (point: Point) => boolean;
}

/** Reads axes such as `fast=5..50:5` and `mode=a,b`, and conditions such as `fast<slow`. @throws {UserError} */
export function parseSpace({
  vary,
  where,
}: {
  readonly vary: readonly (string | Axis)[];
  readonly where: readonly string[];
}): Space {
  const axes = vary.map((axis) => (typeof axis === "string" ? parseAxis(axis) : axis));
  const twice = axes.find(({ name }, i) => axes.findIndex((other) => other.name === name) < i);
  if (twice !== undefined) throw new UserError(`--vary: ${twice.name} is given twice`);
  const conditions = where.map((text) => parseCondition(text, axes));
  const size = axes.reduce((product, { values }) => product * values.length, 1);
  return { axes, size, allows: (point) => conditions.every((holds) => holds(point)) };
}

export function parametersAt({ axes }: Space, point: Point): Record<string, Value> {
  return Object.fromEntries(axes.map(({ name, values }, i) => [name, values[point[i]]]));
}

export function parametersText(parameters: Readonly<Record<string, Value>>): string {
  return Object.entries(parameters)
    .map(([name, value]) => `${name}=${value}`)
    .join(" ");
}

/** What a value is compared by: a percentage as a fraction, a length of time in nanoseconds, and any other as it is. */
export function sizeOf(value: Value): Value {
  if (typeof value !== "string") return value;
  const percentage = parsePercentage(value);
  if (percentage !== undefined) return percentage.fraction;
  const intervalMs = parseInterval(value);
  if (intervalMs !== undefined) return intervalMs * NS_PER_MILLISECOND;
  return parseDuration(value, Infinity) ?? value;
}

/** The values of a range such as `5..50:5`, `2%..6%` or `500ms..2s:500ms`. Undefined if the text is none. @throws {UserError} */
export function parseRange(text: string, name: string): Value[] | undefined {
  const unit = UNIT.exec(text)?.[0] ?? "";
  const parts = text.split(/\.\.|:/);
  const range = parts.every((part) => part.endsWith(unit)) ? RANGE.exec(text.replaceAll(unit, "")) : null;
  if (range !== null) {
    // Counting in whole units keeps 0.1 + 0.2 from becoming 0.30000000000000004.
    const written = range.slice(1).filter(Boolean);
    const scale = 10 ** Math.max(...written.map((each) => each.split(".").at(1)?.length ?? 0));
    const counts = written.map((each) => Math.round(Number(each) * scale));
    return stepsOf(counts, `${name}=${text}`).map((count) => (unit === "" ? count / scale : `${count / scale}${unit}`));
  }
  const durations = DURATION_RANGE.exec(text)
    ?.slice(1)
    .map((each) => parseDuration(each));
  if (durations?.every((ns) => ns !== undefined) !== true) return undefined;
  return stepsOf(durations, `${name}=${text}`).map(formatDuration);
}

function stepsOf([from, to, step = 1]: readonly number[], axis: string): number[] {
  if (step <= 0 || from + step > to) throw refusal("a rising range that holds at least one step", axis);
  const length = Math.floor((to - from) / step) + 1;
  if (length > RUNS_MAX) throw refusal(`at most ${RUNS_MAX} values`, axis);
  return Array.from({ length }, (_, i) => from + i * step);
}

function parseAxis(text: string): Axis {
  const [, name, list] = /^([^=\s]+)=(.+)$/.exec(text) ?? ["", "", ""];
  const range = parseRange(list, name);
  if (range !== undefined) return { name, values: range };
  const items = list.split(",").map((item) => item.trim());
  if (items.length < 2 || items.some((item) => item === "" || /\d%?\.\./.test(item)))
    throw refusal("a range such as fast=5..50:5 or stop=2%..6%:2%, or a list such as fast=5,10,20", text);
  return { name, values: [...new Set(items.map((item) => parseValue(item)))] };
}

function refusal(expected: string, axis: string): UserError {
  return new UserError(`--vary: expected ${expected}, found ${axis}`);
}

/** As with --set, a value is JSON where it can be. */
function parseValue(text: string): Value {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" ? text : (value as Value);
  } catch {
    return text;
  }
}

function parseCondition(text: string, axes: readonly Axis[]): Space["allows"] {
  const [left, sign, right, excess] = text.split(/(<=|>=|<|>|!=)/).map((part) => part.trim());
  const [a, b] = [left, right].map((name) => axes.findIndex((axis) => axis.name === name));
  if (a < 0 || b < 0 || excess !== undefined) {
    throw new UserError(`--where: expected a comparison of two varied parameters, such as "fast<slow", found ${text}`);
  }
  const leftSizes = axes[a].values.map(sizeOf);
  const rightSizes = axes[b].values.map(sizeOf);
  return (point) => {
    // A word such as "off" has no size, so a pair with one is compared as it is written.
    const hasSizes = typeof leftSizes[point[a]] === "number" && typeof rightSizes[point[b]] === "number";
    const x = (hasSizes ? leftSizes : axes[a].values)[point[a]];
    const y = (hasSizes ? rightSizes : axes[b].values)[point[b]];
    return sign === "!=" ? x !== y : sign.includes(x < y ? "<" : x > y ? ">" : "=");
  };
}
