import { APIError, OpenAI } from "openai";
import { z } from "zod";

import type { ModelAnswer, ModelMessage, ModelRequest } from "../agents/ai/model-protocol.ts";
import { NO_USAGE } from "../agents/ai/model-protocol.ts";
import type { Connection } from "./endpoint.ts";
import {
  boundedFetch,
  cachedTokens,
  headersOf,
  httpFailure,
  NO_TIMEOUT_MS,
  stopFailure,
  tokens,
  usageOf,
} from "./endpoint.ts";
import { formatOf, functionOf, inputOf } from "./wire-schema.ts";

const part = z.looseObject({ type: z.string(), text: z.string().optional(), refusal: z.string().nullish() });
const functionCall = z.object({ call_id: z.string(), name: z.string(), arguments: z.string() });
const response = z.object({
  status: z.string(),
  error: z.object({ code: z.string().nullish(), message: z.string() }).nullish(),
  incomplete_details: z.object({ reason: z.string().optional() }).nullish(),
  output: z.array(z.looseObject({ type: z.string(), content: z.array(part).nullish() })),
  usage: z.object({ input_tokens: tokens, output_tokens: tokens, input_tokens_details: cachedTokens }).nullish(),
});

/** One request to OpenAI's Responses API. Nothing is stored there, so the model's reasoning travels with each request. */
export async function ask(request: ModelRequest, connection: Connection, signal: AbortSignal): Promise<ModelAnswer> {
  const client = new OpenAI({
    baseURL: connection.baseUrl,
    apiKey: connection.key ?? "none",
    maxRetries: 0,
    timeout: NO_TIMEOUT_MS,
    logLevel: "off",
    // The SDK adds headers from the environment, which are not meant for a scenario's own server.
    fetch: (url, init) =>
      boundedFetch(url, request.model.baseUrl === undefined ? init : { ...init, headers: headersOf(connection) }),
  });
  try {
    return answerOf(response.parse(await client.responses.create(bodyOf(request, connection), { signal })));
  } catch (error) {
    if (!(error instanceof APIError)) throw error;
    const { status, headers, code, message } = error as APIError;
    if (status === undefined) throw error;
    const detail = message.replace(/^\d+ /, "");
    return httpFailure(request.model, { status, headers, detail, isCap: code === "insufficient_quota" });
  }
}

function bodyOf(
  { model, system, tools, answerSchema, messages, isLast }: ModelRequest,
  connection: Connection,
): OpenAI.Responses.ResponseCreateParamsNonStreaming {
  return {
    model: model.name,
    max_output_tokens: model.outputTokensMax,
    store: false,
    // Models that do not reason refuse to be asked for it.
    ...(!/^gpt-[34]/.test(model.name) && { include: ["reasoning.encrypted_content"] }),
    ...(model.effort && { reasoning: { effort: model.effort } }),
    ...(model.temperature !== undefined && { temperature: model.temperature }),
    instructions: system,
    ...(tools.length > 0 && {
      tools: tools.map((tool) => ({ type: "function", strict: false, ...functionOf(tool, connection) })),
    }),
    ...(isLast && { tool_choice: "none" }),
    text: { format: { type: "json_schema", ...formatOf(answerSchema) } },
    input: messages.flatMap(itemsOf),
  };
}

function itemsOf(turn: ModelMessage): OpenAI.Responses.ResponseInput {
  switch (turn.role) {
    case "user":
      return [{ role: "user", content: turn.text }];
    case "assistant": {
      const { native, text } = turn.reply;
      return native === undefined
        ? [{ role: "assistant", content: text }]
        : (JSON.parse(native) as OpenAI.Responses.ResponseInput);
    }
    case "tool":
      return turn.results.map(({ id, result }) => ({
        type: "function_call_output",
        call_id: id,
        output: JSON.stringify(result),
      }));
  }
}

function answerOf({
  status,
  error,
  incomplete_details: cut,
  output,
  usage: used,
}: z.output<typeof response>): ModelAnswer {
  const usage = used
    ? usageOf({ input: used.input_tokens, output: used.output_tokens }, used.input_tokens_details)
    : null;
  if (error) {
    const kind =
      error.code === "rate_limit_exceeded" ? "rateLimited" : error.code === "server_error" ? "unavailable" : "refused";
    return { failure: { kind, message: `the provider broke off (${error.message})` }, usage: usage ?? NO_USAGE };
  }
  // Earlier messages are commentary.
  const parts = output.findLast(({ type }) => type === "message")?.content ?? [];
  const text = parts.map((each) => each.text ?? "").join("");
  if (status !== "completed") return { failure: stopFailure(cut?.reason ?? status), said: text, usage };
  const refusal = parts.find(({ type }) => type === "refusal");
  if (refusal !== undefined) return { failure: stopFailure("refusal"), said: refusal.refusal ?? text, usage };
  const calls = output
    .filter(({ type }) => type === "function_call")
    .map((item) => functionCall.parse(item))
    .map((call) => ({ id: call.call_id, name: call.name, input: inputOf(call.arguments) }));
  return { reply: { text, calls, native: JSON.stringify(output) }, usage };
}
