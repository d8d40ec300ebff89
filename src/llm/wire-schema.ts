import { replyParts } from "../agents/ai/answers/reply-parts.ts";
import type { ToolDescription } from "../agents/ai/model-protocol.ts";
import type { Facts } from "../agents/decision-event.ts";

type Field = readonly [name: string, schema: Facts];

/** Under a grammar, a model may skip an optional field that stands before a required one, such as a stop. */
export function requiredFirst(schema: Facts): Facts {
  return withObjects(schema, (required, optional) => ({ properties: Object.fromEntries([...required, ...optional]) }));
}

/** A tool in OpenAI's two protocols. */
export function functionOf(
  { name, description, schema, acts }: ToolDescription,
  { isStrict }: { readonly isStrict: boolean },
): { name: string; description: string; parameters: Facts; strict?: true } {
  return acts && isStrict
    ? { name, description, parameters: allRequired(schema), strict: true }
    : { name, description, parameters: requiredFirst(schema) };
}

/** An answer's format in OpenAI's two protocols, which cannot be strict if a field is optional. */
export function formatOf(answerSchema: Facts): { name: string; schema: Facts; strict: boolean } {
  let strict = true;
  const schema = withObjects(answerSchema, (_, optional) => {
    strict &&= optional.length === 0;
    return {};
  });
  return { name: "answer", schema, strict };
}

/** Null means left out. Broken arguments stay text, which the tool refuses with a message that the model can act on. */
export function inputOf(text: string): unknown {
  if (text.trim() === "") return {};
  const { objects, prose } = replyParts(text);
  // After a brace that opens no valid object, the object found may be one field of the arguments.
  if (objects.length !== 1 || /[{}]/.test(prose)) return text;
  return JSON.parse(JSON.stringify(objects[0], (_, value: unknown) => value ?? undefined));
}

/** A strict function has no optional fields: they are required, and may be null. */
function allRequired(schema: Facts): Facts {
  return withObjects(schema, (required, optional) => {
    const fields = [...required, ...optional.map(([name, field]): Field => [name, nullable(field)])];
    return { properties: Object.fromEntries(fields), required: fields.map(([name]) => name) };
  });
}

function nullable(field: Facts): Facts {
  return typeof field["type"] === "string" && !("enum" in field || "const" in field)
    ? { ...field, type: [field["type"], "null"] }
    : { anyOf: [field, { type: "null" }] };
}

/** A copy with each object type changed, at any depth. */
function withObjects(schema: Facts, change: (required: Field[], optional: Field[]) => Facts): Facts {
  return JSON.parse(JSON.stringify(schema), (_, node: Facts | null) => {
    if (node?.["type"] !== "object") return node;
    const { properties = {}, required = [] } = node as { properties?: Record<string, Facts>; required?: string[] };
    const fields = Object.entries(properties);
    const isRequired = ([name]: Field): boolean => required.includes(name);
    return {
      ...node,
      ...change(
        fields.filter(isRequired),
        fields.filter((field) => !isRequired(field)),
      ),
    };
  }) as Facts;
}
