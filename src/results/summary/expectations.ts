import type { ExpectedValue } from "../../world/scenario/expect-schema.ts";

/** What a scenario expected of its run, and what was found. */
export interface Expectation {
  readonly value: string;
  readonly wanted: string;
  /** Undefined where the result has no such value. */
  readonly found: unknown;
  readonly isMet: boolean;
}

/** Looks up in a run's result what its scenario expected of it. */
export function expectationsMet(result: object, expected: readonly ExpectedValue[]): readonly Expectation[] {
  return expected.map((each) => {
    const found = valueAt(result, each.value.split("."));
    return { value: each.value, wanted: wantedText(each), found, isMet: isMet(found, each) };
  });
}

function isMet(found: unknown, { is, atLeast = -Infinity, atMost = Infinity }: ExpectedValue): boolean {
  if (found === undefined) return false;
  if (is !== undefined) return found === is;
  // Amounts are decimal text in results.
  const number = Number(found);
  return number >= atLeast && number <= atMost;
}

function wantedText({ is, atLeast, atMost }: ExpectedValue): string {
  if (is !== undefined) return String(is);
  return [atLeast === undefined ? "" : `at least ${atLeast}`, atMost === undefined ? "" : `at most ${atMost}`]
    .filter((part) => part !== "")
    .join(" and ");
}

/**
 * Of a list, what bears the name is meant; where the path ends there, how many of them there are. Things that were counted
 * by name have no entry where there were none: then it is 0.
 */
function valueAt(from: unknown, [key, ...rest]: readonly string[]): unknown {
  if (Array.isArray(from)) {
    const named = from.filter((entry: unknown) => namesOf(entry).includes(key));
    return rest.length === 0 ? named.length : valueAt(named[0], rest);
  }
  if (!(from instanceof Object)) return undefined;
  const found = Object.hasOwn(from, key) ? (from as Record<string, unknown>)[key] : undefined;
  if (rest.length > 0) return valueAt(found, rest);
  return found ?? (Object.values(from).every((count) => typeof count === "number") ? 0 : undefined);
}

/** What an entry of a list may be called by. */
function namesOf(entry: unknown): readonly unknown[] {
  if (!(entry instanceof Object)) return [];
  const { name, symbol, alert } = entry as Readonly<Record<string, unknown>>;
  return [name, symbol, alert];
}
