import { Anthropic, APIError } from "@anthropic-ai/sdk";
import { z } from "zod";

import type { ModelAnswer, ModelMessage, ModelRequest } from "../agents/ai/model-protocol.ts";
import type { Connection } from "./endpoint.ts";
import { boundedFetch, httpFailure, NO_TIMEOUT_MS, stopFailure, tokens } from "./endpoint.ts";
import { requiredFirst } from "./wire-schema.ts";

const COMPLETE: ReadonlySet<string> = new Set(["end_turn", "tool_use", "stop_sequence"]);

// The SDK checks nothing, and any server may stand behind `baseUrl`.
const gatewayError = z.object({ error: z.object({ message: z.string() }) });
const toolUse = z.object({ id: z.string(), name: z.string(), input: z.json() });
const message = z.object({
  content: z.array(z.looseObject({ type: z.string(), text: z.string().optional() })),
  stop_reason: z.string(),
  usage: z.object({
    input_tokens: tokens,
    output_tokens: tokens,
    cache_creation_input_tokens: tokens.nullish(),
    cache_read_input_tokens: tokens.nullish(),
  }),
});

/** One request to Anthropic's Messages API. The agent retries, so that each attempt counts in its latency and budget. */
export async function ask(request: ModelRequest, connection: Connection, signal: AbortSignal): Promise<ModelAnswer> {
  try {
    const found = await clientOf(connection).messages.create(bodyOf(request, connection), { signal });
    const detail = gatewayError.safeParse(found).data?.error.message;
    if (detail === undefined) return answerOf(message.parse(found));
    return httpFailure(request.model, { status: 502, headers: undefined, detail, isCap: false });
  } catch (error) {
    if (!(error instanceof APIError)) throw error;
    const { status, headers, apiMessage } = error as APIError;
    if (status === undefined) throw error;
    return httpFailure(request.model, {
      status,
      headers,
      detail: apiMessage ?? error.message,
      // Only Anthropic itself promises the header with every rate limit.
      isCap: request.model.baseUrl === undefined && headers?.get("retry-after") === null,
    });
  }
}

/** Whether the provider counts a request's tokens, for which it checks the key, the model and the tools. */
export async function isCounted(request: ModelRequest, connection: Connection, signal: AbortSignal): Promise<boolean> {
  const { max_tokens: _, ...body } = bodyOf(request, connection);
  try {
    return (await clientOf(connection).messages.countTokens(body, { signal })).input_tokens > 0;
  } catch {
    return false;
  }
}

/** With a key of its own the SDK looks for no other credentials on the machine. */
function clientOf({ baseUrl, key = "none" }: Connection): Anthropic {
  return new Anthropic({
    baseURL: baseUrl,
    apiKey: key,
    authToken: null,
    maxRetries: 0,
    timeout: NO_TIMEOUT_MS,
    logLevel: "off",
    fetch: boundedFetch,
  });
}

function bodyOf(
  { model, system, tools, answerSchema, messages, isLast }: ModelRequest,
  { isStrict }: Connection,
): Anthropic.MessageCreateParamsNonStreaming {
  const described = tools.map(({ name, description, schema, acts }) => ({
    name,
    description,
    input_schema: { ...requiredFirst(schema), type: "object" as const },
    ...(acts && isStrict && { strict: true }),
  }));
  return {
    model: model.name,
    max_tokens: model.outputTokensMax,
    // The default lifetime of five minutes would end between two decisions.
    system: [{ type: "text", text: system, cache_control: { type: "ephemeral", ttl: "1h" } }],
    ...(tools.length > 0 && { tools: described, ...(isLast && { tool_choice: { type: "none" } }) }),
    output_config: {
      format: { type: "json_schema", schema: requiredFirst(answerSchema) },
      ...(model.effort && model.effort !== "none" && model.effort !== "minimal" && { effort: model.effort }),
    },
    messages: messages.map(messageOf),
  };
}

function messageOf(turn: ModelMessage): Anthropic.MessageParam {
  switch (turn.role) {
    case "user":
      return { role: "user", content: turn.text };
    case "assistant":
      if (turn.reply.native === undefined) return { role: "assistant", content: turn.reply.text };
      // Thinking blocks must come back unchanged.
      return { role: "assistant", content: JSON.parse(turn.reply.native) as Anthropic.ContentBlockParam[] };
    case "tool":
      return {
        role: "user",
        content: turn.results.map(({ id, result }) => ({
          type: "tool_result",
          tool_use_id: id,
          content: JSON.stringify(result),
          is_error: result["status"] === "invalid",
        })),
      };
  }
}

function answerOf({ content, stop_reason: stop, usage: used }: z.output<typeof message>): ModelAnswer {
  const usage = {
    input: used.input_tokens,
    cacheWrite: used.cache_creation_input_tokens ?? 0,
    cacheRead: used.cache_read_input_tokens ?? 0,
    output: used.output_tokens,
  };
  const text = content.map((block) => (block.type === "text" ? block.text : "")).join("");
  if (!COMPLETE.has(stop)) return { failure: stopFailure(stop), said: text, usage };
  const calls = content.filter(({ type }) => type === "tool_use").map((block) => toolUse.parse(block));
  return { reply: { text, calls, ...(calls.length > 0 && { native: JSON.stringify(content) }) }, usage };
}
