import { assert } from "./assert.ts";

/** A bigint is written as an object with this one key. */
export const BIGINT = "$bigint";

/**
 * JSON that also supports bigints and reads back exactly what was written; an unsupported value is a bug. Keys keep
 * their order, so that equal values made by the same code are equal texts.
 */
export function exactJson(value: unknown): string {
  const text = plainJson(value);
  // Most values have neither bigints nor null, which also stands for Infinity, so they need no replacer function.
  return text === undefined || text.includes("null") ? JSON.stringify(value, replace) : text;
}

/** @returns undefined if the value contains bigints */
function plainJson(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

export function parseExactJson(text: string): unknown {
  // Most texts have none, and a reviver is called for every value.
  return text.includes(BIGINT) ? (JSON.parse(text, revive) as unknown) : (JSON.parse(text) as unknown);
}

function replace(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return { [BIGINT]: value.toString() };
  assert(typeof value !== "number" || Number.isFinite(value), "JSON cannot represent infinite numbers");
  return value;
}

function revive(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !(BIGINT in value)) return value;
  return BigInt(String(value[BIGINT]));
}
