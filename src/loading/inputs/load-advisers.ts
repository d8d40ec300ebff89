// Checks a strategy's `advisers`, from either language.
import { z } from "zod";

import type { Adviser, AnswerField, LoadedAdviser, LoadedAdvisers } from "../../agents/advice/adviser.ts";
import { jsonSchemaOfAnswer, schemaOfAnswer, systemPromptOf } from "../../agents/advice/answer-form.ts";
import { readAnswer } from "../../agents/ai/answers/read-answer.ts";
import type { ModelSettings } from "../../agents/ai/settings.ts";
import { isObject } from "../../agents/guard/shape.ts";
import { parseDuration } from "../../core/duration.ts";
import { UserError } from "../../core/errors.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { NS_PER_DAY, NS_PER_MILLISECOND } from "../../core/units.ts";
import { modelSchema } from "../../world/scenario/advice-schema.ts";

const NAME = /^[A-Za-z][\w-]{0,63}$/;
const ENTRIES_MAX = 200;
const A_FIELD = 'expected { min, max } with min below max, a list of words, "boolean" or "text"';

const range = z
  .strictObject({ min: z.number(), max: z.number(), whole: z.boolean().optional() })
  .refine(({ min, max }) => min < max, A_FIELD);
const words = z.array(z.string().min(1).max(200)).min(1).max(1_000);
const field = z.union([range, words, z.enum(["boolean", "text"])], A_FIELD);
const isTimeout = (text: string): boolean => (parseDuration(text, NS_PER_DAY) ?? 0) >= NS_PER_MILLISECOND;
const A_TIMEOUT = 'expected a time from 1ms to 24h, such as "20s"';

const declaration = z.object({
  prompt: z.string("expected the question, as text").min(1).max(90_000),
  answer: z.record(z.string(), field, "expected its fields, such as { share: { min: 0, max: 1 } }"),
  otherwise: z.record(z.string(), z.unknown(), "expected the answer that holds if the model gives none"),
  model: z.union([z.string(), z.record(z.string(), z.unknown())], "expected a name, or settings").optional(),
  timeout: z.string(A_TIMEOUT).refine(isTimeout, A_TIMEOUT).optional(),
});

/** @throws {UserError} that names the place of the mistake */
export function loadAdvisers(declared: unknown, services: LoadedAdvisers["services"] = new Map()): LoadedAdvisers {
  if (!isObject(declared) || Array.isArray(declared))
    throw new UserError("advisers: expected them by name, such as { risk: { prompt, answer, otherwise } }");
  checkNames("advisers", Object.keys(declared));
  const taken = services.keys().find((name) => Object.hasOwn(declared, name));
  if (taken !== undefined) throw new UserError(`advisers.${taken}: a service has the same name`);
  const byName = new Map(Object.entries(declared).map(([name, given]) => [name, loadAdviser(name, given)]));
  return { byName, services };
}

function loadAdviser(name: string, given: unknown): LoadedAdviser {
  const place = `advisers.${name}`;
  checkKnown(place, given, Object.keys(declaration.shape));
  const { prompt, answer: fields, otherwise, model, timeout } = parsed(place, declaration, given);
  const answer = fields as Record<string, AnswerField>;
  checkNames(`${place}.answer`, Object.keys(answer));
  checkKnown(`${place}.otherwise`, otherwise, Object.keys(answer));
  const schema = schemaOfAnswer(answer);
  return {
    name,
    system: systemPromptOf({ prompt, answer }),
    answerSchema: jsonSchemaOfAnswer(answer),
    otherwise: parsed(`${place}.otherwise`, schema, otherwise),
    timeoutNs: timeout === undefined ? undefined : parseDuration(timeout),
    read: (said) => readAnswer(said, schema),
    modelUnder: modelChoice(`${place}.model`, model),
  };
}

function modelChoice(place: string, given: Adviser["model"] = {}): LoadedAdviser["modelUnder"] {
  const fields = typeof given === "string" ? { name: given } : given;
  checkKnown(place, fields, Object.keys(modelSchema.shape));
  const alone: ModelSettings = parsed(place, modelSchema, fields);
  const stated = Object.fromEntries(Object.entries(alone).filter(([key]) => key in fields));
  // The command's key must not go to another server.
  const hasOwnServer = "provider" in fields || "baseUrl" in fields;
  if (hasOwnServer && !("name" in fields)) throw new UserError(`${place}.name: expected the model's name`);
  const choose = (ofCommand: ModelSettings | undefined): ModelSettings | undefined => {
    if (hasOwnServer || ofCommand === undefined) return "name" in fields ? alone : undefined;
    const { usdPerMillionTokens: _price, knowledgeEnds: _month, ...ofServer } = ofCommand;
    const isOtherModel = "name" in fields && alone.name !== ofCommand.name;
    return { ...(isOtherModel ? ofServer : ofCommand), ...stated };
  };
  return (ofCommand) => {
    const model = ofCommand?.provider === "standIn" ? ofCommand : choose(ofCommand);
    return model?.provider === "standIn" ? undefined : model;
  };
}

export function parsed<Value>(place: string, schema: z.ZodType<Value>, given: unknown): Value {
  const result = schema.safeParse(given);
  if (result.success) return result.data;
  const problems = result.error.issues.map(({ path, message }) => `${[place, ...path].join(".")}: ${message}`);
  throw new UserError(problems.join("; "));
}

export function checkKnown(place: string, given: unknown, known: readonly string[]): void {
  const odd = isObject(given) ? Object.keys(given).find((key) => !known.includes(key)) : undefined;
  if (odd !== undefined)
    throw new UserError(`${place}: unknown field ${odd}${didYouMean(odd, known) || `; it has ${known.join(", ")}`}`);
}

function checkNames(place: string, names: readonly string[]): void {
  if (names.length === 0 || names.length > ENTRIES_MAX)
    throw new UserError(`${place}: expected from 1 to ${ENTRIES_MAX} entries, found ${names.length}`);
  const odd = names.find((name) => !NAME.test(name));
  if (odd !== undefined)
    throw new UserError(`${place}: expected names of letters, digits, _ and -, found ${JSON.stringify(odd)}`);
}
