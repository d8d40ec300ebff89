// The fields of a scenario in words, from its JSON Schema.
import { grouped } from "../../core/grouped.ts";
import { scenarioJsonSchema } from "../../world/scenario/json-schema.ts";

/** The part of a JSON Schema that is shown. */
interface Schema {
  readonly description?: string;
  readonly type?: string | readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly items?: Schema;
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly additionalProperties?: Schema | boolean;
  readonly const?: unknown;
  readonly enum?: readonly string[];
  readonly default?: unknown;
  readonly examples?: readonly string[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly exclusiveMinimum?: number;
  readonly minItems?: number;
  readonly maxItems?: number;
}

/** A mapping of a scenario, or the entries of a list. */
export interface Section {
  /** Such as `venues.fees`; empty for the scenario itself. */
  readonly path: string;
  readonly description: string | undefined;
  readonly fields: readonly Field[];
}

export interface Field {
  readonly name: string;
  /** The value of `kind` that has this field. Left out if the section has it whatever its kind. */
  readonly kind?: string;
  readonly type: string;
  /** What holds if it is left out: a value, "required", "none", or nothing. */
  readonly preset: string;
  readonly meaning: string;
}

/** Each section before those below it. */
export function scenarioSections(): Section[] {
  return sectionsOf("", scenarioJsonSchema());
}

function sectionsOf(path: string, schema: Schema): Section[] {
  const branches = schema.oneOf ?? [schema];
  const [first] = branches;
  const shared = Object.keys(propertiesOf(first)).filter((key) => isShared(key, branches));
  const members = [
    ...shared.map((key) => ({ owner: first, key, name: key, kind: undefined })),
    ...(branches.length === 1 ? [] : branches.flatMap((branch) => membersOfKind(branch, shared))),
  ];
  const fields = members.map(({ owner, key, name, kind }): Field => {
    const field = propertiesOf(owner)[key];
    const preset = owner.required?.includes(key) === true ? "required" : presetText(field);
    const meaning = field.description ?? field.items?.description ?? "";
    return { name, ...(kind !== undefined && { kind }), type: typeText(field), preset, meaning };
  });
  const below = members.flatMap(({ owner, key, name }) => {
    const mappings = mappingsIn(propertiesOf(owner)[key]);
    return mappings.flatMap((mapping) => sectionsOf(path === "" ? name : `${path}.${name}`, mapping));
  });
  // Several kinds may have the same section.
  const distinct = new Map(below.map((section) => [JSON.stringify(section), section]));
  return [{ path, description: schema.description, fields }, ...distinct.values()];
}

/** The mappings with fields of their own that a value may be, or may hold as entries. */
function mappingsIn(schema: Schema): Schema[] {
  if (schema.oneOf !== undefined || Object.keys(propertiesOf(schema)).length > 0) return [schema];
  const { anyOf = [], items, additionalProperties } = schema;
  return [...anyOf, items, additionalProperties].flatMap((inner) =>
    typeof inner === "object" ? mappingsIn(inner) : [],
  );
}

interface Member {
  readonly owner: Schema;
  readonly key: string;
  readonly name: string;
  readonly kind: string | undefined;
}

/** The fields that only one branch of a union has, with those of its parameters. */
function membersOfKind(branch: Schema, shared: readonly string[]): Member[] {
  const kind = String(propertiesOf(branch)["kind"]?.const);
  return Object.entries(propertiesOf(branch)).flatMap(([key, child]) => {
    if (shared.includes(key)) return [];
    if (key !== "parameters") return { owner: branch, key, name: key, kind };
    return Object.keys(propertiesOf(child)).map((each) => ({ owner: child, key: each, name: `${key}.${each}`, kind }));
  });
}

function typeText(schema: Schema): string {
  const { type, examples, pattern, items, oneOf, anyOf } = schema;
  if (schema.const !== undefined) return valueText(schema.const);
  if (oneOf !== undefined) return "a kind, with its fields";
  if (anyOf !== undefined) return [...new Set(anyOf.map(typeText))].join(" or ");
  if (examples?.includes("0.01") === true) return "decimal";
  if (examples?.includes("6h30m") === true) return "duration";
  if (examples?.includes("09:30") === true) return "time of day";
  if (examples?.includes("100Mbit") === true) return "bandwidth";
  if (examples?.includes("64kB") === true) return "size in bytes";
  if (pattern !== undefined) return "name";
  if (typeof type === "object") return type.map((each) => typeText({ type: each })).join(" or ");
  switch (type) {
    case "array": {
      const count =
        schema.maxItems === undefined ? "" : ` of ${schema.minItems ?? 0} to ${grouped(String(schema.maxItems))}`;
      return items?.properties === undefined && items?.oneOf === undefined && items !== undefined
        ? `list of ${plural(typeText(items))}`
        : `list${count}`;
    }
    case "object":
      return "mapping";
    case "boolean":
      return "true or false";
    case "string":
      return schema.enum === undefined ? "text" : `one of ${schema.enum.join(", ")}`;
    default:
      return numberText(schema);
  }
}

function numberText({ type, minimum, maximum, exclusiveMinimum }: Schema): string {
  const kind = type === "integer" ? "whole number" : "number";
  // The greatest integer says no more than that it is one.
  const greatest = maximum === undefined || maximum === Number.MAX_SAFE_INTEGER ? undefined : grouped(String(maximum));
  if (exclusiveMinimum !== undefined) {
    return `${kind} above ${exclusiveMinimum}${greatest === undefined ? "" : `, at most ${greatest}`}`;
  }
  if (minimum !== undefined && greatest !== undefined) return `${kind}, ${minimum} to ${greatest}`;
  return minimum === undefined ? kind : `${kind}, at least ${minimum}`;
}

function plural(text: string): string {
  if (text.startsWith("one of")) return text.replace("one of", "any of");
  return text.startsWith("list") ? text.replace("list", "lists") : `${text}s`;
}

function presetText(field: Schema): string {
  const isEmpty = field.default instanceof Object && Object.keys(field.default).length === 0;
  if ((field.type === "array" && field.default === undefined) || (isEmpty && field.properties === undefined))
    return "none";
  if (isEmpty) return "";
  return field.default === undefined ? "" : valueText(field.default);
}

function valueText(value: unknown): string {
  if (typeof value === "string") return value || '""';
  return JSON.stringify(value)
    .replaceAll('"', "")
    .replaceAll(/([:,])/g, "$1 ");
}

function propertiesOf(schema: Schema | undefined): Readonly<Record<string, Schema>> {
  return schema?.properties ?? {};
}

function isShared(key: string, branches: readonly Schema[]): boolean {
  const texts = branches.map((branch) => JSON.stringify(propertiesOf(branch)[key]));
  return texts.every((text) => text === texts[0]);
}
