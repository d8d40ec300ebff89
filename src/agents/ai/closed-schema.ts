import { z } from "zod";

import type { Facts } from "../decision-event.ts";

/** Strict tools and output formats refuse these keywords. The runtime checks the bounds itself. */
const UNSUPPORTED = ["$schema", "minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems"];

/** One of some words. Models sometimes change the letter case of an enum's value. */
export function oneOf<const Word extends string>(words: readonly Word[]): z.ZodType<Word> {
  const respelt = (found: unknown): unknown =>
    typeof found === "string" && !words.includes(found as Word)
      ? (words.find((word) => word.toLowerCase() === found.toLowerCase()) ?? found)
      : found;
  return z.preprocess(respelt, z.enum(words));
}

export function jsonSchemaOf(schema: z.ZodType): Facts {
  const text = JSON.stringify(z.toJSONSchema(schema), (key, value: unknown) =>
    UNSUPPORTED.includes(key) ? undefined : value,
  );
  return JSON.parse(text) as Facts;
}

export function issuesText({ issues }: z.ZodError): string {
  return issues
    .map(({ path, message }) => (path.length === 0 ? message : `${path.join(".")}: ${message}`))
    .join("; ")
    .slice(0, 500);
}
