import type { z } from "zod";

/** Words for the types of YAML, by those of the schema. */
const TYPES: Readonly<Record<string, string>> = {
  string: "a text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  tuple: "a list",
  object: "a mapping",
  record: "a mapping",
};

/** Describes what a schema expected. A field can override the wording in its schema. */
export function expectation(issue: z.core.$ZodRawIssue): string | undefined {
  switch (issue.code) {
    case "invalid_type":
      return `expected ${TYPES[issue.expected] ?? issue.expected}`;
    case "too_small":
      return `expected ${issue.inclusive === true ? "at least" : "more than"} ${amount(issue.minimum, issue.origin)}`;
    case "too_big":
      return `expected ${issue.inclusive === true ? "at most" : "less than"} ${amount(issue.maximum, issue.origin)}`;
    case "invalid_value":
      return `expected ${alternatives(issue.values.map(String))}`;
    case "invalid_union":
      return "options" in issue && Array.isArray(issue.options)
        ? `expected ${alternatives(issue.options.map(String))}`
        : unionExpectation(issue.errors);
    case "invalid_key":
      return issue.issues[0]?.message;
    default:
      return undefined;
  }
}

/** Why a schema refuses a value: each place, what was expected there and what was found. @param whole names the value */
export function mismatches(schema: z.ZodType, value: unknown, whole: string): string {
  const issues = schema.safeParse(value, { error: expectation }).error?.issues ?? [];
  const texts = issues.flatMap(innermost).map(({ path, message }) => {
    let found = value;
    for (const key of path) found = found instanceof Object ? Reflect.get(found, key) : undefined;
    return `${path.join(".") || whole}: ${message}, found ${found === undefined ? "nothing" : brief(found)}`;
  });
  return [...new Set(texts)].join("; ");
}

function brief(value: unknown): string {
  if (value instanceof Object) return Array.isArray(value) ? "a list" : "a mapping";
  return JSON.stringify(value).slice(0, 40);
}

function unionExpectation(branches: readonly (readonly z.core.$ZodIssue[])[]): string {
  const expected = branches.flatMap(([{ message }]) => message.replace(/^expected /, "").split(" or "));
  return `expected ${alternatives([...new Set(expected)])}`;
}

/** Replaces the issue of a union by those of its one branch that has the value's type: they say more. */
export function innermost(issue: z.core.$ZodIssue): z.core.$ZodIssue[] {
  if (issue.code !== "invalid_union") return [issue];
  const fitting = issue.errors.filter(([{ code, path }]) => code !== "invalid_type" || path.length > 0);
  if (fitting.length !== 1) return [issue];
  return fitting[0].flatMap((inner) => innermost({ ...inner, path: [...issue.path, ...inner.path] }));
}

/** `a, b or c` */
export function alternatives(words: readonly string[]): string {
  return words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} or ${words.at(-1)}`;
}

function amount(bound: number | bigint, origin: string): string {
  const plural = bound === 1 ? "" : "s";
  if (origin === "array") return `${bound} entr${bound === 1 ? "y" : "ies"}`;
  if (origin === "string") return `${bound} character${plural}`;
  return String(bound);
}
