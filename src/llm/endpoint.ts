import type { ModelAnswer, ModelFailure } from "../agents/ai/model-protocol.ts";
import { NO_USAGE } from "../agents/ai/model-protocol.ts";
import type { ModelSettings } from "../agents/ai/settings.ts";
import { readRetryAfterMs } from "../store/retry-after.ts";

/** A reply of the greatest allowed length has a tenth of this. */
export const ANSWER_BYTES_MAX = 1 << 20;
const RETRY_AFTER_MS_MAX = 3_600_000;

export interface Endpoint {
  readonly baseUrl: string;
  /** The variable that should hold the key; undefined for a server that needs none. */
  readonly keyVariable: string | undefined;
  readonly key: string | undefined;
}

/** A provider's usual key goes only to its usual address: a scenario's own `baseUrl` gets the key that it names, or none. */
export function endpointOf({ provider, baseUrl, keyVariable: named }: ModelSettings): Endpoint {
  const [usualUrl, usualVariable] =
    provider === "anthropic"
      ? [setting("ANTHROPIC_BASE_URL") ?? "https://api.anthropic.com", "ANTHROPIC_API_KEY"]
      : [setting("OPENAI_BASE_URL") ?? "https://api.openai.com/v1", "OPENAI_API_KEY"];
  const keyVariable = named ?? (baseUrl === undefined ? usualVariable : undefined);
  return { baseUrl: (baseUrl ?? usualUrl).replace(/\/$/, ""), keyVariable, key: keyVariable && setting(keyVariable) };
}

function setting(variable: string): string | undefined {
  const value = process.env[variable]?.trim();
  return value === "" ? undefined : value;
}

/** `fetch` that follows no redirect, which would carry the key elsewhere, and reads no more than the limit. */
export async function boundedFetch(url: string | URL | Request, init?: RequestInit): Promise<Response> {
  const response = await fetch(url, { ...init, redirect: "manual" });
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
  if (status === 401 || status === 403)
    return failed("wrongKey", `the key was refused: check ${endpointOf(model).keyVariable ?? "model.keyVariable"}`);
  if (status === 404)
    return failed("unknownModel", `the server knows no model ${model.name}: check model.name and model.baseUrl`);
  if (status === 402 || (status === 429 && isCap))
    return failed("spendingCap", "the provider's spending cap is reached");
  if (status === 429) return failed("rateLimited", "the provider's rate limit is reached");
  if (status === 408 || status === 409 || status >= 500) return failed("unavailable", "the provider is unavailable");
  return failed("badRequest", "the provider refused the request");
}

/** The failure that a reply's stop reason stands for. No tool runs after one: its arguments may be cut off. */
export function stopFailure(reason: string): ModelFailure {
  if (reason === "refusal" || reason === "content_filter")
    return { kind: "refused", message: "the model refused to answer" };
  const advice = reason === "max_tokens" || reason === "length" ? ": raise model.outputTokensMax" : "";
  return { kind: "brokenAnswer", message: `the reply ended early (${reason})${advice}` };
}
