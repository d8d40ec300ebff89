import { z } from "zod";

import { JsonSpans } from "../agents/ai/answers/json-spans.ts";
import { readAnswer } from "../agents/ai/answers/read-answer.ts";
import type { ModelAnswer, ModelMessage, ModelRequest } from "../agents/ai/model-protocol.ts";
import type { Connection, ServedAnswer } from "./endpoint.ts";
import { boundedFetch, cachedTokens, headersOf, httpFailure, stopFailure, tokens, usageOf } from "./endpoint.ts";
import { formatOf, functionOf, inputOf } from "./wire-schema.ts";

const COMPLETE: ReadonlySet<string> = new Set(["stop", "tool_calls", "eos"]);
/** Finish reasons of OpenRouter and DeepSeek for trouble of their own. */
const OUTAGES: ReadonlySet<string> = new Set(["error", "insufficient_system_resource"]);

// Loose objects keep what must go back: reasoning_content, reasoning_details, extra_content.
const toolCall = z.looseObject({
  id: z.string().nullish(),
  function: z.looseObject({
    name: z.string(),
    arguments: z.preprocess((found) => (typeof found === "string" ? found : JSON.stringify(found ?? {})), z.string()),
  }),
});
const choice = z.object({
  finish_reason: z.string().nullish(),
  message: z.looseObject({
    content: z.union([z.string(), z.array(z.looseObject({ text: z.string().optional() }))]).nullish(),
    refusal: z.string().nullish(),
    tool_calls: z.array(toolCall).nullish(),
  }),
});
const counts = z.object({
  prompt_tokens: tokens,
  completion_tokens: tokens.default(0),
  total_tokens: tokens.nullish(),
  prompt_cache_hit_tokens: tokens.nullish(),
  prompt_tokens_details: cachedTokens,
  cost: z.number().min(0).max(1_000).optional().catch(undefined),
});
const completion = z.object({
  choices: z.array(choice).min(1),
  usage: counts.nullish(),
  system_fingerprint: z.unknown().optional(),
});
const withError = z.object({
  error: z.preprocess(
    (found) => (typeof found === "string" ? { message: found } : found),
    z.object({ message: z.string(), code: z.unknown().optional() }),
  ),
});
const apiError = withError.or(z.object({ choices: z.tuple([withError]) }).transform(({ choices }) => choices[0]));

/** One request to a server of chat completions. OpenAI's SDK does not serve here: their errors have other shapes. */
export async function ask(request: ModelRequest, connection: Connection, signal: AbortSignal): Promise<ServedAnswer> {
  const init = {
    method: "POST",
    headers: headersOf(connection),
    body: JSON.stringify(bodyOf(request, connection)),
    signal,
  };
  const response = await boundedFetch(`${connection.baseUrl}/chat/completions`, init);
  const text = await response.text();
  // Gemini wraps its errors in an array, and OpenRouter sends some with status 200.
  const reading = readAnswer(text, apiError);
  const error = "answer" in reading ? reading.answer.error : undefined;
  if (response.ok && error === undefined) {
    const found = completion.parse(JSON.parse(text));
    return { ...answerOf(found, request), ...(found.system_fingerprint === "fp_ollama" && { isOllama: true }) };
  }
  const code = Number(error?.code);
  return httpFailure(request.model, {
    status: response.ok ? (code >= 400 ? code : 502) : response.status,
    headers: response.headers,
    detail: error?.message ?? text,
    isCap: error?.code === "insufficient_quota",
  });
}

function bodyOf(
  { model, system, tools, answerSchema, messages, isLast }: ModelRequest,
  connection: Connection,
): object {
  const { answerFormat: type, hasToolChoice } = connection;
  const isHeld = tools.length === 0 && type === "json_schema";
  const form = isHeld ? "" : `\n\nThe JSON Schema of your final answer: ${JSON.stringify(answerSchema)}`;
  return {
    model: model.name,
    [connection.lengthField]: model.outputTokensMax,
    temperature: model.temperature,
    reasoning_effort: model.effort,
    messages: [{ role: "system", content: system + form }, ...messages.flatMap(messagesOf)],
    // Local servers hold a reply to one grammar: that of the tools, or that of the answer.
    ...(tools.length > 0
      ? {
          tools: tools.map((tool) => ({ type: "function", function: functionOf(tool, connection) })),
          ...(isLast === true && hasToolChoice && { tool_choice: "none" }),
        }
      : { response_format: { type, ...(isHeld && { json_schema: formatOf(answerSchema) }) } }),
  };
}

function messagesOf(turn: ModelMessage): readonly unknown[] {
  switch (turn.role) {
    case "user":
      return [{ role: "user", content: turn.text }];
    case "assistant": {
      const { native, text } = turn.reply;
      return [native === undefined ? { role: "assistant", content: text } : JSON.parse(native)];
    }
    case "tool":
      return turn.results.map(({ id, result }) => ({
        role: "tool",
        tool_call_id: id,
        content: JSON.stringify(result),
      }));
  }
}

function answerOf({ choices, usage }: z.output<typeof completion>, { messages }: ModelRequest): ModelAnswer {
  const [{ finish_reason: finish, message }] = choices;
  const bill = usage ? billOf(usage) : { usage: null };
  const stop = (message.refusal ?? "") === "" ? (finish ?? "stop") : "refusal";
  const { content } = message;
  const text = Array.isArray(content) ? content.map((part) => part.text ?? "").join("") : (content ?? "");
  if (OUTAGES.has(stop))
    return { failure: { kind: "unavailable", message: `the provider broke off (${stop})` }, ...bill };
  if (!COMPLETE.has(stop)) return { failure: stopFailure(stop), said: text || (message.refusal ?? ""), ...bill };
  const made = (message.tool_calls ?? []).map((call, index) => ({
    type: "function",
    ...call,
    id: typeof call.id === "string" && call.id !== "" ? call.id : `call_${messages.length}_${index}`,
  }));
  const calls = made.map(({ id, function: call }) => ({ id, name: call.name, input: inputOf(call.arguments) }));
  // Local servers parse the arguments of earlier calls, and refuse the request if they are broken.
  for (const { function: call } of made) if (!isJson(call.arguments)) call.arguments = "{}";
  const native = JSON.stringify({ role: "assistant", ...message, tool_calls: made.length > 0 ? made : undefined });
  return { reply: { text, calls, native }, ...bill };
}

function billOf(used: z.output<typeof counts>): Pick<ModelAnswer, "usage" | "billedMicroUsd"> {
  // Gemini counts thinking in the total only.
  const output = Math.max(used.completion_tokens, (used.total_tokens ?? 0) - used.prompt_tokens);
  const cached = { cached_tokens: used.prompt_cache_hit_tokens, ...used.prompt_tokens_details };
  return {
    usage: usageOf({ input: used.prompt_tokens, output }, cached),
    ...(used.cost !== undefined && { billedMicroUsd: Math.round(used.cost * 1e6) }),
  };
}

function isJson(text: string): boolean {
  const trimmed = text.trim();
  return trimmed.startsWith("{") && new JsonSpans(trimmed).endOf(0) === trimmed.length;
}
