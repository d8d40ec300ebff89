import { z } from "zod";

import { objectIn } from "../agents/ai/closed-schema.ts";
import type { ModelAnswer, ModelMessage, ModelRequest, ToolDescription } from "../agents/ai/model-protocol.ts";
import type { Endpoint } from "./endpoint.ts";
import { boundedFetch, httpFailure, stopFailure } from "./endpoint.ts";

const tokens = z.int32().min(0);
const toolCall = z.object({
  id: z.string().nullish(),
  function: z.object({ name: z.string(), arguments: z.string() }),
});
const choice = z.object({
  finish_reason: z.string(),
  message: z.object({
    content: z.string().nullish(),
    refusal: z.string().nullish(),
    tool_calls: z.array(toolCall).nullish(),
  }),
});
const completion = z.object({
  choices: z.array(choice).min(1),
  usage: z.object({ prompt_tokens: tokens, completion_tokens: tokens }).nullish(),
});
const apiError = z.object({ error: z.object({ message: z.string(), code: z.unknown().optional() }) });

/** One request to a server of OpenAI's chat completions: OpenAI itself, llama.cpp, Ollama, vLLM. */
export async function askOpenAi(
  request: ModelRequest,
  { baseUrl, key }: Endpoint,
  signal: AbortSignal,
): Promise<ModelAnswer> {
  const headers = { "content-type": "application/json", ...(key !== undefined && { authorization: `Bearer ${key}` }) };
  const body = JSON.stringify(bodyOf(request, baseUrl));
  const response = await boundedFetch(`${baseUrl}/chat/completions`, { method: "POST", headers, body, signal });
  const text = await response.text();
  if (response.ok) return answerOf(completion.parse(JSON.parse(text)));
  const error = apiError.safeParse(objectIn(text)).data?.error;
  return httpFailure(request.model, {
    status: response.status,
    headers: response.headers,
    detail: error?.message ?? text,
    isCap: error?.code === "insufficient_quota",
  });
}

function bodyOf({ model, system, tools, answerSchema, messages }: ModelRequest, baseUrl: string): object {
  // OpenAI's reasoning models refuse the older name, and some local servers ignore the newer one.
  const limit = new URL(baseUrl).hostname === "api.openai.com" ? "max_completion_tokens" : "max_tokens";
  const format = { type: "json_schema", json_schema: { name: "answer", schema: answerSchema, strict: true } };
  return {
    model: model.name,
    [limit]: model.outputTokensMax,
    temperature: model.temperature,
    reasoning_effort: model.effort,
    messages: [{ role: "system", content: system }, ...messages.flatMap(messagesOf)],
    // Local servers hold a reply to one grammar: that of the tools, or that of the answer.
    ...(tools.length > 0 ? { tools: tools.map(functionOf) } : { response_format: format }),
  };
}

/** A strict function has no optional fields here: they are required, and may be null. */
function functionOf({ name, description, schema, acts }: ToolDescription): object {
  if (!acts) return { type: "function", function: { name, description, parameters: schema } };
  const { properties, required } = schema as { properties: Record<string, { type: string }>; required: string[] };
  const fields = Object.entries(properties).map(
    ([key, field]) => [key, required.includes(key) ? field : { ...field, type: [field.type, "null"] }] as const,
  );
  const parameters = { ...schema, properties: Object.fromEntries(fields), required: Object.keys(properties) };
  return { type: "function", function: { name, description, parameters, strict: true } };
}

function messagesOf(turn: ModelMessage): readonly object[] {
  switch (turn.role) {
    case "user":
      return [{ role: "user", content: turn.text }];
    case "assistant": {
      const calls = turn.reply.calls.map(({ id, name, input }) => ({
        id,
        type: "function",
        function: { name, arguments: JSON.stringify(input) },
      }));
      return [{ role: "assistant", content: turn.reply.text, tool_calls: calls }];
    }
    case "tool":
      return turn.results.map(({ id, result }) => ({
        role: "tool",
        tool_call_id: id,
        content: JSON.stringify(result),
      }));
  }
}

function answerOf({
  choices: [{ finish_reason: finish, message }],
  usage: used,
}: z.output<typeof completion>): ModelAnswer {
  const usage = used
    ? { input: used.prompt_tokens, cacheWrite: 0, cacheRead: 0, output: used.completion_tokens }
    : null;
  const stop = (message.refusal ?? "") === "" ? finish : "refusal";
  if (stop !== "stop" && stop !== "tool_calls") return { failure: stopFailure(stop), usage };
  const calls = (message.tool_calls ?? []).map(({ id, function: call }, index) => ({
    id: id ?? `call_${index}`,
    name: call.name,
    input: inputOf(call.arguments),
  }));
  return { reply: { text: message.content ?? "", calls }, usage };
}

/** Broken arguments stay text, which the tool refuses with a message that the model can act on. */
function inputOf(text: string): unknown {
  const input = text.trim() === "" ? {} : objectIn(text);
  return input instanceof Object
    ? Object.fromEntries(Object.entries(input).filter(([, value]) => value !== null))
    : text;
}
