import { setTimeout as sleep } from "node:timers/promises";

import { z } from "zod";

import { jsonSchemaOf } from "../agents/ai/closed-schema.ts";
import type { ModelAnswer, ModelFailure, ModelMessage, ModelRequest } from "../agents/ai/model-protocol.ts";
import { FAILURES, NO_USAGE } from "../agents/ai/model-protocol.ts";
import { tokensOf } from "../agents/ai/prices.ts";
import type { ModelSettings } from "../agents/ai/settings.ts";
import { ExitCode, UserError } from "../core/errors.ts";
import { printable } from "../core/printable.ts";
import { endpointOf } from "./endpoint.ts";
import { modelService } from "./model-service.ts";
import { ollamaContext } from "./ollama-context.ts";
import { contextAdvice, PROVIDERS, serverOf, toolsAdvice } from "./providers.ts";

/** A local server may have to load its model first, so a probe waits this long even under a shorter `timeout`. */
const TIMEOUT_MS_MIN = 120_000;
const RETRIES_MAX = 2;
const RETRY_MS_MAX = 30_000;
const CONTEXT_TOKENS_MIN = 8_192;

export interface ProbeOptions {
  readonly log?: (text: string) => void;
  readonly signal?: AbortSignal;
  /** The `timeout` of the trader or adviser whose model it is. */
  readonly timeoutMs?: number;
}

/** @throws {UserError} if the probe fails */
export async function requireModel(model: ModelSettings, options?: ProbeOptions): Promise<void> {
  const failure = await probeModel(model, options);
  if (failure !== undefined)
    throw new UserError(
      `${model.name} failed its probe: ${printable(failure.message)} (docs/reference/models.md#the-probe)`,
      {
        exitCode: ExitCode.failed,
      },
    );
}

/** Shows that key, model and tools work: the model must call a tool, and its server must take the result. */
export async function probeModel(
  model: ModelSettings,
  { log, signal = new AbortController().signal, timeoutMs = 0 }: ProbeOptions = {},
): Promise<ModelFailure | undefined> {
  if (!needsProbe(model)) return undefined;
  const request = probeRequest(model, timeoutMs);
  if (await isClaudeReady(request, signal)) {
    log?.(`${model.name}: key, model and tools are accepted`);
    return undefined;
  }
  const first = await askPatiently(request, signal);
  const advice = toolsAdvice(serverOf(model, endpointOf(model).baseUrl));
  if ("failure" in first) {
    const { failure } = first;
    const refusesTools = failure.kind === "badRequest" && /not support.* tool|tools? .*requires/i.test(failure.message);
    return refusesTools ? { ...failure, message: `${failure.message}: ${advice}` } : failure;
  }
  const { reply } = first;
  if (reply.calls.length === 0) {
    const said = JSON.stringify(reply.text.slice(0, 80));
    return { kind: "badRequest", message: `expected a tool call, found the text ${said}: ${advice}` };
  }
  const messages: ModelMessage[] = [
    ...request.messages,
    { role: "assistant", reply },
    { role: "tool", results: reply.calls.map(({ id }) => ({ id, result: { status: "ready" } })) },
  ];
  const second = await askPatiently({ ...request, messages }, signal);
  const failure = failureToReach(second) ?? (await contextFailure(model, signal));
  const tokens = tokensOf(first.usage ?? NO_USAGE) + tokensOf(second.usage ?? NO_USAGE);
  if (failure === undefined) log?.(`${model.name}: key, model and tools work (the probe took ${tokens} tokens)`);
  return failure;
}

/** Shows that an adviser's key and model work, by one small question. An adviser needs no tools. */
export async function probeAdviser(
  model: ModelSettings,
  { log, signal = new AbortController().signal, timeoutMs = 0 }: ProbeOptions,
): Promise<ModelFailure | undefined> {
  if (!needsProbe(model)) return undefined;
  const request: ModelRequest = {
    model,
    system: "This is a test of the connection. Answer in JSON.",
    tools: [],
    answerSchema: readySchema(),
    messages: [{ role: "user", text: JSON.stringify({ question: "Are you ready?" }) }],
    timeoutMs: Math.max(timeoutMs, TIMEOUT_MS_MIN),
  };
  const answer = await askPatiently(request, signal);
  const failure = failureToReach(answer);
  const tokens = tokensOf(answer.usage ?? NO_USAGE);
  if (failure === undefined) log?.(`${model.name}: key and model work (the probe took ${tokens} tokens)`);
  return failure;
}

function needsProbe({ provider, probe }: ModelSettings): boolean {
  return provider !== "standIn" && provider !== "mcp" && probe !== false;
}

/** A model that has answered was reached, whatever it has said. */
function failureToReach(answer: ModelAnswer): ModelFailure | undefined {
  if ("reply" in answer) return undefined;
  return FAILURES[answer.failure.kind] === "single" && answer.usage !== null ? undefined : answer.failure;
}

function readySchema(): ModelRequest["answerSchema"] {
  return jsonSchemaOf(z.strictObject({ status: z.enum(["ready"]) }));
}

function probeRequest(model: ModelSettings, timeoutMs: number): ModelRequest {
  const schema = readySchema();
  return {
    model,
    system: "This is a test of the connection. Call the tool once, then answer in JSON.",
    tools: [{ name: "report_status", description: "Reports that you are ready.", schema, acts: true }],
    answerSchema: schema,
    messages: [{ role: "user", text: "Call report_status now." }],
    timeoutMs: Math.max(timeoutMs, TIMEOUT_MS_MIN),
  };
}

/** Every Claude model calls tools, so a count of tokens, which is free, shows the rest. If it fails, the full probe says why. */
async function isClaudeReady(request: ModelRequest, signal: AbortSignal): Promise<boolean> {
  const { provider, name, baseUrl } = request.model;
  const endpoint = endpointOf(request.model);
  if (provider !== "anthropic" || baseUrl !== undefined || !name.startsWith("claude-") || endpoint.key === undefined)
    return false;
  const { isCounted } = await import("./anthropic.ts");
  return isCounted(request, { ...PROVIDERS.anthropic, ...endpoint }, briefly(signal));
}

async function askPatiently(request: ModelRequest, signal: AbortSignal): Promise<ModelAnswer> {
  for (let retries = 0; ; retries++) {
    const answer = await modelService(request, signal);
    if ("reply" in answer || FAILURES[answer.failure.kind] !== "transient") return answer;
    const pauseMs = answer.failure.retryAfterMs ?? 1_000 << retries;
    if (retries === RETRIES_MAX || pauseMs > RETRY_MS_MAX) return answer;
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

/** No request can raise Ollama's context, so one that is too small for any decision is refused at the start. */
async function contextFailure(model: ModelSettings, signal: AbortSignal): Promise<ModelFailure | undefined> {
  const endpoint = endpointOf(model);
  if (serverOf(model, endpoint.baseUrl) !== PROVIDERS.ollama) return undefined;
  const tokens = await ollamaContext(model, endpoint, briefly(signal));
  if (tokens === undefined || tokens >= CONTEXT_TOKENS_MIN) return undefined;
  const message = `a context of ${tokens} tokens is too small for a decision: ${contextAdvice(PROVIDERS.ollama)}`;
  return { kind: "badRequest", message };
}

function briefly(signal: AbortSignal): AbortSignal {
  return AbortSignal.any([signal, AbortSignal.timeout(RETRY_MS_MAX)]);
}
