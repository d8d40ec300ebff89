import { Anthropic, APIError } from "@anthropic-ai/sdk";
import { z } from "zod";

import type { ModelAnswer, ModelMessage, ModelRequest } from "../agents/ai/model-protocol.ts";
import type { Endpoint } from "./endpoint.ts";
import { boundedFetch, httpFailure, stopFailure } from "./endpoint.ts";

const COMPLETE: ReadonlySet<string> = new Set(["end_turn", "tool_use", "stop_sequence"]);

// The SDK checks nothing, and any server may stand behind `baseUrl`.
const tokens = z.int32().min(0);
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
export async function askAnthropic(
  request: ModelRequest,
  { baseUrl, key }: Endpoint,
  signal: AbortSignal,
): Promise<ModelAnswer> {
  // With a key of its own the SDK looks for no other credentials on the machine.
  const client = new Anthropic({
    baseURL: baseUrl,
    apiKey: key ?? "none",
    authToken: null,
    maxRetries: 0,
    logLevel: "off",
    fetch: boundedFetch,
  });
  try {
    return answerOf(message.parse(await client.messages.create(bodyOf(request), { signal })));
  } catch (error) {
    if (!(error instanceof APIError)) throw error;
    const { status, headers, apiMessage } = error as APIError;
    if (status === undefined) throw error;
    return httpFailure(request.model, {
      status,
      headers,
      detail: apiMessage ?? error.message,
      isCap: headers?.get("retry-after") === null,
    });
  }
}

function bodyOf({
  model,
  system,
  tools,
  answerSchema,
  messages,
}: ModelRequest): Anthropic.MessageCreateParamsNonStreaming {
  const described = tools.map(({ name, description, schema, acts }) => ({
    name,
    description,
    input_schema: { ...schema, type: "object" as const },
    ...(acts && { strict: true }),
  }));
  return {
    model: model.name,
    max_tokens: model.outputTokensMax,
    // The default lifetime of five minutes would end between two decisions.
    system: [{ type: "text", text: system, cache_control: { type: "ephemeral", ttl: "1h" } }],
    ...(tools.length > 0 && { tools: described }),
    output_config: {
      format: { type: "json_schema", schema: answerSchema },
      ...(model.effort && { effort: model.effort }),
    },
    messages: messages.map(messageOf),
  };
}

function messageOf(turn: ModelMessage): Anthropic.MessageParam {
  switch (turn.role) {
    case "user":
      return { role: "user", content: turn.text };
    case "assistant":
      // Thinking blocks must come back unchanged.
      return { role: "assistant", content: JSON.parse(turn.reply.native ?? "[]") as Anthropic.ContentBlockParam[] };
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
  if (!COMPLETE.has(stop)) return { failure: stopFailure(stop), usage };
  const text = content.map((block) => (block.type === "text" ? block.text : "")).join("");
  const calls = content.filter(({ type }) => type === "tool_use").map((block) => toolUse.parse(block));
  return { reply: { text, calls, ...(calls.length > 0 && { native: JSON.stringify(content) }) }, usage };
}
