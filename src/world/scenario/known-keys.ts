import { scenarioJsonSchema } from "./json-schema.ts";
import type { Path } from "./finding.ts";
import { member } from "./member.ts";
import { alternatives } from "../../core/expectation.ts";
import { nearest } from "../../core/suggestion.ts";

/** Keys that a message lists when none of them is near. */
const LISTED_MAX = 24;

/** The message for a key that the schema does not know. */
export function unknownKeyText(key: string, path: Path, found: unknown): string {
  const known = propertiesAt(path, found);
  const names = [...known.keys()];
  const suggestion = nearest(key, names);
  if (suggestion !== undefined) return `unknown key; did you mean ${JSON.stringify(suggestion)}?`;
  // A key that stands one level too high is as common as a mistyped one.
  for (const [name, schema] of known) {
    if (propertiesOf(schema, undefined).has(key)) return `unknown key here; it belongs to ${JSON.stringify(name)}`;
  }
  return names.length > LISTED_MAX ? "unknown key" : `unknown key; expected ${alternatives(names)}`;
}

/** The keys that the schema allows in the mapping at a path. None where any key may stand. */
export function keysAt(path: Path, found: unknown): string[] {
  return [...propertiesAt(path, found).keys()];
}

/** What a key of the mapping at a path stands for when it is left out, as a file would spell it. */
export function defaultOf(key: string, path: Path, found: unknown): unknown {
  return member(propertiesAt(path, found).get(key), "default");
}

/** Made when it is first needed: most scenarios are right. */
let jsonSchema: unknown;

/** Keys that the schema knows at a path, each with its own schema, in the words of JSON Schema. */
function propertiesAt(path: Path, found: unknown): ReadonlyMap<string, unknown> {
  jsonSchema ??= scenarioJsonSchema();
  let schema: unknown = jsonSchema;
  let value = found;
  for (const step of path) {
    schema = typeof step === "number" ? member(schema, "items") : propertiesOf(schema, value).get(String(step));
    value = member(value, step);
  }
  return propertiesOf(schema, value);
}

/** Of a union discriminated by `kind`, only the branch that fits the value counts. */
function propertiesOf(schema: unknown, value: unknown): ReadonlyMap<string, unknown> {
  const union = member(schema, "oneOf") ?? member(schema, "anyOf");
  const branches: readonly unknown[] = Array.isArray(union) ? union : [schema];
  const kind = member(value, "kind");
  const fitting = branches.filter((branch) => kind !== undefined && kindOf(branch) === kind);
  const properties = (fitting.length > 0 ? fitting : branches).map((branch) => member(branch, "properties") ?? {});
  return new Map(properties.flatMap((entries) => Object.entries(entries)));
}

function kindOf(branch: unknown): unknown {
  return member(member(member(branch, "properties"), "kind"), "const");
}
