// Lays fields of a desk over others, without wiping what they do not name.
import { isDeepStrictEqual } from "node:util";
import { member } from "../../../world/scenario/member.ts";

/** Fields as a scenario's file has them. */
export type Fields = Readonly<Record<string, unknown>>;

/** By list: the fields that say which item is meant. The items of other lists are added. */
const ITEM_KEYS: ReadonlyMap<string, readonly string[]> = new Map([
  ["limits", ["scope", "of", "limit", "at"]],
  ["strategies", ["name"]],
  ["features", ["name"]],
  ["feeds", ["venue"]],
]);

/** @param choose gives the value of a path at which the two differ; that of `over` by default */
export function mergedFields(
  under: Fields,
  over: Fields,
  choose: (path: string, lower: unknown, upper: unknown) => unknown = (_path, _lower, upper) => upper,
): Fields {
  const mergedAt = (path: string, lower: unknown, upper: unknown): unknown => {
    if (lower === undefined || upper === undefined) return upper ?? lower;
    if (Array.isArray(lower) && Array.isArray(upper)) return mergedItems(path, lower, upper);
    if (isMapping(lower) && isMapping(upper)) return mergedMappings(`${path}.`, lower, upper);
    return isDeepStrictEqual(lower, upper) ? upper : choose(path, lower, upper);
  };
  const mergedMappings = (prefix: string, lower: Fields, upper: Fields): Fields => {
    const keys = Object.keys({ ...lower, ...upper });
    return Object.fromEntries(keys.map((key) => [key, mergedAt(prefix + key, member(lower, key), member(upper, key))]));
  };
  const mergedItems = (path: string, lower: readonly unknown[], upper: readonly unknown[]): unknown[] => {
    const keys = ITEM_KEYS.get(path);
    if (keys === undefined) return joined(lower, upper);
    const nameOf = (item: unknown): string =>
      keys.flatMap((key) => (member(item, key) as string | undefined) ?? []).join(".");
    const added = [...upper];
    const kept = lower.map((item) => {
      const at = added.findIndex((other) => nameOf(other) === nameOf(item));
      return at < 0 ? item : mergedAt(`${path}.${nameOf(item)}`, item, added.splice(at, 1)[0]);
    });
    return [...kept, ...added];
  };
  return mergedMappings("", under, over);
}

/** The first list, and then what only the second has. */
export function joined<Item>(first: readonly Item[], second: readonly Item[]): Item[] {
  return [...first, ...second.filter((item) => !first.some((each) => isDeepStrictEqual(each, item)))];
}

export function isMapping(value: unknown): value is Fields {
  return value instanceof Object && Object.getPrototypeOf(value) === Object.prototype;
}

/** Each value that is no mapping, with its dotted path. An empty mapping is a value, since it may turn something on. */
export function leavesOf(fields: Fields, prefix = ""): [path: string, value: unknown][] {
  return Object.entries(fields).flatMap(([key, value]): [string, unknown][] => {
    if (value === undefined) return [];
    const hasParts = isMapping(value) && Object.keys(value).length > 0;
    return hasParts ? leavesOf(value, `${prefix}${key}.`) : [[prefix + key, value]];
  });
}
