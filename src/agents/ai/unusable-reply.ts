import { z } from "zod";

import { readAnswer } from "./answers/read-answer.ts";
import { conclusionIn } from "./final-answer.ts";
import type { ModelAnswer, ModelRequest, ToolCall, ToolDescription } from "./model-protocol.ts";

export const CALLS_PER_REPLY_MAX = 32;

/** The symbols of a trader decide which expectations count, but never whether its answer does. */
const ANY_CONCLUSION = z.object({ observation: z.string(), reason: z.string(), expectations: z.array(z.never()) });

/**
 * Whether a reply has nothing that its asker can use: a call written as text, only broken calls, or no final answer.
 * It is false for a failure, which is no reply, and for values out of bounds, which the request does not state.
 */
export function isUnusableReply({ tools, answerSchema, messages }: ModelRequest, answer: ModelAnswer): boolean {
  if (!("reply" in answer)) return false;
  const { text, calls } = answer.reply;
  if (calls.length > 0) return calls.length > CALLS_PER_REPLY_MAX || calls.every((call) => isBrokenCall(call, tools));
  if (tools.length === 0) return !hasFields(text, (answerSchema["required"] ?? []) as string[]);
  if (text.trim() === "") return !hasCalledTool({ tools, messages });
  return "kind" in conclusionIn(text, ANY_CONCLUSION);
}

/** Whether a call names no tool, or has arguments that are no JSON object. */
export function isBrokenCall({ name, input }: ToolCall, tools: readonly ToolDescription[]): boolean {
  const isObject = typeof input === "object" && input !== null && !Array.isArray(input);
  return !isObject || !tools.some((tool) => tool.name === name);
}

/** A model that has acted sometimes has nothing to add, so that its empty reply is a final answer. */
export function hasCalledTool({ tools, messages }: Pick<ModelRequest, "tools" | "messages">): boolean {
  const calls = messages.flatMap((message) => (message.role === "assistant" ? message.reply.calls : []));
  return calls.some((call) => !isBrokenCall(call, tools));
}

function hasFields(text: string, names: readonly string[]): boolean {
  const reading = readAnswer(text, z.object(Object.fromEntries(names.map((name) => [name, z.json()]))));
  // Of two objects that differ, only one may be within the bounds.
  return "answer" in reading || reading.isAmbiguous;
}
