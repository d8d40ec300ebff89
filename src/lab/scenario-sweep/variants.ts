import { type Axis, parametersAt, parseRange, parseSpace, type Value } from "../../backtest/sweep/space.ts";
import { UserError } from "../../core/errors.ts";

/** Each gets a row in every table. */
const VARIANTS_MAX = 1_000;
/** Combinations that are looked at before `--where` has thinned them out. */
const GRID_MAX = 1_000_000;
/** A quoted text, or any one character. */
const TOKEN = /"(?:[^"\\]|\\.)*"|'[^']*'|[^]/g;

/** One combination of the varied fields: the value of each path, as it was typed. */
export type Variant = Readonly<Record<string, Value>>;

/**
 * Every combination that the conditions allow. The last path changes fastest.
 * @param vary such as `network.delay=10ms,50ms` or `noise.count=10..50:10`
 * @throws {UserError}
 */
export function variantsOf(vary: readonly string[], where: readonly string[]): Variant[] {
  if (vary.length === 0)
    throw new UserError("--vary: missing; expected a field with its values, such as --vary network.delay=1ms,5ms,20ms");
  const space = parseSpace({ vary: vary.map(parseAxis), where });
  if (space.size > GRID_MAX)
    throw new UserError(`--vary: expected at most ${GRID_MAX} combinations, found ${space.size}`);
  let points: number[][] = [[]];
  for (const { values } of space.axes) points = points.flatMap((point) => values.map((_, index) => [...point, index]));
  const allowed = points.filter(space.allows);
  if (allowed.length < 2 || allowed.length > VARIANTS_MAX)
    throw new UserError(
      `${where.length > 0 ? "--where" : "--vary"}: expected 2 to ${VARIANTS_MAX} combinations, found ${allowed.length}`,
    );
  return allowed.map((point) => parametersAt(space, point));
}

/** The variant as values of `--set`. */
export function settingsOf(variant: Variant): string[] {
  return Object.entries(variant).map(([path, value]) => `${path}=${value}`);
}

function parseAxis(text: string): Axis {
  const [, name, list] = /^([^=\s]+)=(.+)$/s.exec(text) ?? ["", "", ""];
  const range = parseRange(list, name);
  if (range !== undefined) return { name, values: range };
  const items = [...new Set(itemsOf(list))];
  if (items.length < 2 || items.some((item) => item === "" || /^-?[\d.]+[a-z%]*\.\.\d/i.test(item)))
    throw new UserError(
      `--vary: expected a list such as network.delay=1ms,5ms,20ms or a range such as network.delay=10ms..90ms:20ms, found ${text}`,
    );
  // Only numbers can be compared by --where. One that would lose digits stays as it is, for the scenario's check to judge.
  return {
    name,
    values: items.map((item) => (/^-?\d+(?:\.\d+)?$/.test(item) && item.length <= 15 ? Number(item) : item)),
  };
}

/** Splits at the commas that are not within brackets, braces or quotes. */
function itemsOf(list: string): string[] {
  const items = [""];
  let depth = 0;
  for (const [token] of list.matchAll(TOKEN)) {
    if (token === "[" || token === "{") depth++;
    if (token === "]" || token === "}") depth--;
    if (token === "," && depth === 0) items.push("");
    else items[items.length - 1] += token;
  }
  return items.map((item) => item.trim());
}
