import type { Path } from "./finding.ts";

/** What an object or a list of unknown shape has under a key of its own. */
export function member(value: unknown, key: PropertyKey): unknown {
  return value instanceof Object && Object.hasOwn(value, key)
    ? (value as Record<PropertyKey, unknown>)[key]
    : undefined;
}

/** What stands at a path of mappings and lists, if anything does. */
export function valueAt(value: unknown, path: Path): unknown {
  return path.reduce(member, value);
}
