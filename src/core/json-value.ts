import { BIGINT } from "./exact-json.ts";

/** Deepest nesting of a structured value: lists and objects inside each other. */
export const VALUE_DEPTH_MAX = 64;

interface JsonRules {
  /** Allows bigints, as `exactJson` writes them, and reserves the key that it uses. */
  readonly bigints?: boolean;
  readonly depthMax?: number;
}

/** The first part of a value that JSON does not give back as it was. */
export interface NotJson {
  /** Dotted, such as `fills[2].fee`; empty for the whole value. */
  readonly path: string;
  readonly found: string;
}

/**
 * Finds what `JSON.stringify` would lose without a word: it turns NaN to null, drops functions, and calls the `toJSON` of a
 * Date. Members that are undefined count as left out.
 */
export function findNotJson(value: unknown, rules: JsonRules = {}): NotJson | undefined {
  const problem = find(value, rules, 0);
  return problem && { ...problem, path: problem.path.replace(/^\./, "") };
}

/** The path is put together on the way back, so that a good value costs no texts. */
function find(value: unknown, rules: JsonRules, depth: number): NotJson | undefined {
  switch (typeof value) {
    case "string":
    case "boolean":
      return undefined;
    case "number":
      return Number.isFinite(value) ? undefined : { path: "", found: String(value) };
    case "object": {
      if (value === null) return undefined;
      const { depthMax = VALUE_DEPTH_MAX, bigints = false } = rules;
      if (depth >= depthMax) return { path: "", found: `more than ${depthMax} levels` };
      if (bigints && BIGINT in value) return { path: "", found: `the reserved key ${BIGINT}` };
      if (Array.isArray(value)) {
        for (let place = 0; place < value.length; place++) {
          const problem = find(value[place], rules, depth + 1);
          if (problem !== undefined) return { ...problem, path: `[${place}]${problem.path}` };
        }
        return undefined;
      }
      const prototype: unknown = Object.getPrototypeOf(value);
      // A value may come from another realm, such as a test's sandbox, whose Object is not ours.
      if (prototype !== null && Object.getPrototypeOf(prototype) !== null)
        return { path: "", found: "an object of a class" };
      for (const key of Object.keys(value)) {
        const member = (value as Record<string, unknown>)[key];
        if (member === undefined) continue;
        const problem = find(member, rules, depth + 1);
        if (problem !== undefined) return { ...problem, path: `.${key}${problem.path}` };
      }
      return undefined;
    }
    default:
      return typeof value === "bigint" && rules.bigints === true ? undefined : { path: "", found: typeof value };
  }
}
