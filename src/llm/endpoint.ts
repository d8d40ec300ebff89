import { z } from "zod";

import type { ModelAnswer, ModelFailure, TokenUsage } from "../agents/ai/model-protocol.ts";
import { NO_USAGE } from "../agents/ai/model-protocol.ts";
import type { ModelSettings } from "../agents/ai/settings.ts";
import { readRetryAfterMs } from "../store/retry-after.ts";
import type { Dialect } from "./providers.ts";
import { contextAdvice, providerOf, serverOf } from "./providers.ts";

/** A reply of the greatest allowed length has a tenth of this. */
export const ANSWER_BYTES_MAX = 1 << 20;
/** For an SDK, which would give up after ten minutes. It is the longest time that a timer can hold. */
export const NO_TIMEOUT_MS = 2 ** 31 - 1;
/** Under this name Node keeps the dispatcher of `fetch`, which has the process's connections and its proxy. */
const DISPATCHER = Symbol.for("undici.globalDispatcher.2");
const RETRY_AFTER_MS_MAX = 3_600_000;
/** Anthropic and OpenAI answer 400 when the credit is used up, or a limit that the user has set is reached. */
const SPENDING_CAP =
  /credit balance is too low|reached your specified (?:workspace )?API usage limit|billing hard limit/i;

export interface Endpoint {
  readonly baseUrl: string;
  /** The variable that should hold the key; undefined for a server that needs none. */
  readonly keyVariable: string | undefined;
  readonly key: string | undefined;
}

export type Connection = Endpoint & Dialect;

/** Ollama signs its chat completions, so it is recognised at any address. */
export type ServedAnswer = ModelAnswer & { readonly isOllama?: true };

/** A provider's usual key goes only to its usual address: a scenario's own `baseUrl` gets the key that it names, or none. */
export function endpointOf(model: ModelSettings): Endpoint {
  const { baseUrl } = model;
  const { prefix, url, needsKey } = providerOf(model);
  const usualUrl = setting(`${prefix}_BASE_URL`) ?? url;
  const keyVariable = model.keyVariable ?? (baseUrl === undefined && needsKey ? `${prefix}_API_KEY` : undefined);
  return { baseUrl: (baseUrl ?? usualUrl).replace(/\/$/, ""), keyVariable, key: keyVariable && setting(keyVariable) };
}

export function headersOf({ key }: Endpoint): Record<string, string> {
  return { "content-type": "application/json", ...(key !== undefined && { authorization: `Bearer ${key}` }) };
}

export const tokens = z.int32().min(0);
export const cachedTokens = z
  .object({ cached_tokens: tokens.nullish(), cache_write_tokens: tokens.nullish() })
  .nullish();

/** In OpenAI's protocols the input includes what was cached. */
export function usageOf(
  { input, output }: Pick<TokenUsage, "input" | "output">,
  cached: z.output<typeof cachedTokens>,
): TokenUsage {
  const cacheRead = Math.min(input, cached?.cached_tokens ?? 0);
  const cacheWrite = Math.min(input - cacheRead, cached?.cache_write_tokens ?? 0);
  return { input: input - cacheRead - cacheWrite, cacheWrite, cacheRead, output };
}

function setting(variable: string): string | undefined {
  const value = process.env[variable]?.trim();
  return value === "" ? undefined : value;
}

interface Dispatcher {
  dispatch(options: object, handler: object): boolean;
}

/** The usual dispatcher, without its 300 s for the headers and for each part of the body. A slow model needs longer. */
const patientDispatcher: Dispatcher = {
  dispatch: (options, handler) =>
    (Reflect.get(globalThis, DISPATCHER) as Dispatcher).dispatch(
      { ...options, headersTimeout: 0, bodyTimeout: 0 },
      handler,
    ),
};

/**
 * `fetch` that follows no redirect, which would carry the key elsewhere, and reads no more than the limit.
 * Once it is connected, only the signal limits its time.
 */
export async function boundedFetch(url: string | URL | Request, init?: RequestInit): Promise<Response> {
  const response = await fetch(url, { ...init, redirect: "manual", dispatcher: patientDispatcher } as RequestInit);
  let bytes = 0;
  const counter = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, controller): void {
      bytes += chunk.length;
      if (bytes > ANSWER_BYTES_MAX) throw new RangeError(`the answer has more than ${ANSWER_BYTES_MAX} bytes`);
      controller.enqueue(chunk);
    },
  });
  return new Response(response.body?.pipeThrough(counter), response);
}

export interface HttpError {
  readonly status: number;
  readonly headers: Headers | undefined;
  readonly detail: string;
  /** Whether a 429 means that the account's money is used up. */
  readonly isCap: boolean;
}

/** An HTTP error as a failure with advice. Providers bill nothing for one. */
export function httpFailure(model: ModelSettings, { status, headers, detail, isCap }: HttpError): ModelAnswer {
  const waitMs = Math.ceil((headers && readRetryAfterMs(headers)) ?? Number.NaN);
  const failed = (kind: ModelFailure["kind"], advice: string): ModelAnswer => ({
    failure: {
      kind,
      message: `${advice} (HTTP ${status}: ${detail})`,
      ...(waitMs >= 0 && { retryAfterMs: Math.min(waitMs, RETRY_AFTER_MS_MAX) }),
    },
    usage: NO_USAGE,
  });
  if (status === 403 && /flagged|moderation/i.test(detail))
    return failed("refused", "the provider's moderation refused");
  const server = serverOf(model, endpointOf(model).baseUrl);
  // The next decision starts a new conversation, which may fit.
  if (status === 400 && /context (?:size|length|window)|prompt is too long/i.test(detail))
    return failed("brokenAnswer", `the model's context is too small: send less, or ${contextAdvice(server)}`);
  // Gemini refuses a key with 400.
  if (status === 401 || status === 403 || (status === 400 && /API key/i.test(detail)))
    return failed("wrongKey", `the key was refused: check ${endpointOf(model).keyVariable ?? "model.keyVariable"}`);
  if (status === 404)
    return failed(
      "unknownModel",
      `the server knows no model ${model.name}: check model.name, and model.baseUrl, which mostly ends in /v1`,
    );
  if (status === 402 || (status === 429 && isCap) || SPENDING_CAP.test(detail))
    return failed("spendingCap", "the provider's spending cap is reached");
  if (status === 429) return failed("rateLimited", "the provider's rate limit is reached");
  if (status === 408 || status === 409 || status >= 500) return failed("unavailable", "the provider is unavailable");
  return failed("badRequest", "the provider refused the request");
}

/** The failure that a reply's stop reason stands for. No tool runs after one: its arguments may be cut off. */
export function stopFailure(reason: string): ModelFailure {
  if (reason === "refusal" || reason === "content_filter")
    return { kind: "refused", message: "the model refused to answer" };
  const advice = ["max_tokens", "max_output_tokens", "length"].includes(reason) ? ": raise model.outputTokensMax" : "";
  return { kind: "brokenAnswer", message: `the reply ended early (${reason})${advice}` };
}
