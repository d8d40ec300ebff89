import type { z } from "zod";

import type { Facts } from "../../decision-event.ts";
import { issuesText } from "../closed-schema.ts";
import { type ReplyParts, replyParts } from "./reply-parts.ts";

/** Tells an attempt at JSON from the braces of prose, code and LaTeX. */
export const JSON_START = /\{\s*"/;

export type Reading<Answer> = { readonly answer: Answer } | { readonly problem: string; readonly isAmbiguous: boolean };

/** The one JSON object in a model's text that fits the schema, whatever stands around it. Equal repeats count once. */
export function readAnswer<Answer>(said: string, schema: z.ZodType<Answer>): Reading<Answer> {
  return answerAmong(replyParts(said), schema);
}

/** `readAnswer` for a reply that has been split already. A schema may also refuse an object by giving undefined. */
export function answerAmong<Answer>(reply: ReplyParts, schema: z.ZodType<Answer | undefined>): Reading<Answer> {
  const answers = new Map<string, Answer>();
  for (const object of reply.objects) {
    const answer = fitted(object, schema);
    // An object schema gives its fields in its own order, so equal answers have equal texts.
    if (answer !== undefined) answers.set(JSON.stringify(answer), answer);
    if (answers.size > 1) return { problem: "expected one answer, found two that differ", isAmbiguous: true };
  }
  const answer = answers.values().next().value;
  return answer === undefined ? { problem: mismatchText(reply, schema), isAmbiguous: false } : { answer };
}

/** Also looks into a wrapper with one field, such as `{"answer": {...}}`. */
function fitted<Answer>(object: Facts, schema: z.ZodType<Answer>): Answer | undefined {
  const { data } = schema.safeParse(object);
  const values = Object.values(object);
  const isWrapper = values.length === 1 && typeof values[0] === "object";
  return data ?? (isWrapper ? schema.safeParse(values[0]).data : undefined);
}

/** Why no object fits. The one with the most fields is taken for the model's attempt. */
export function mismatchText({ text, objects, prose }: ReplyParts, schema: z.ZodType): string {
  if (JSON_START.test(prose)) return "expected a JSON object, found broken JSON";
  if (objects.length === 0) return `expected a JSON object, found ${text === "" ? "nothing" : "prose"}`;
  const sizes = objects.map((object) => Object.keys(object).length);
  const sizeMax = sizes.reduce((most, size) => Math.max(most, size));
  const { error } = schema.safeParse(objects[sizes.lastIndexOf(sizeMax)]);
  return error === undefined ? "expected one JSON object" : issuesText(error);
}
