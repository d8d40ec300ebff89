import { BaseError, HttpRequestError, RpcRequestError, TimeoutError } from "viem";

const WAIT_MS_DEFAULT = 1_000;
const WAIT_MS_MAX = 3_600_000;

/** An endpoint's rate limit has lasted longer than a call could wait. */
export class RateLimited extends BaseError {}

export function isRateLimited(error: unknown): boolean {
  return error instanceof BaseError && error.walk((cause) => cause instanceof RateLimited) !== null;
}

/** Whether a request failed in transit, and not by the node's answer. */
export function isUnreachable(error: unknown): boolean {
  return (
    error instanceof BaseError &&
    error.walk((cause) => cause instanceof HttpRequestError || cause instanceof TimeoutError) !== null
  );
}

/** How long a provider wants us to wait; undefined for any other error. Some say so with HTTP status 200. */
export function waitMsOf(error: unknown): number | undefined {
  const { status, code, details = "", headers } = answerOf(error);
  const saysSo = /rate.?limit|too many requests|request limit|per second/i.test(details) && !/revert/i.test(details);
  // The same code refuses a request for too many logs, and waiting does not help there.
  const isLimit = code === -32_005 && !/results|block range|response size/i.test(details);
  if (status !== 429 && code !== 429 && !isLimit && !saysSo) return undefined;
  const after = headers?.get("retry-after") ?? "";
  const waitMs = /^[\d.]+$/.test(after) ? 1000 * Number(after) : Date.parse(after) - Date.now();
  return waitMs > 0 ? Math.min(waitMs, WAIT_MS_MAX) : WAIT_MS_DEFAULT;
}

/** Whether the node does not have a method, or the provider's plan does not include it. */
export function lacksMethod(error: unknown): boolean {
  const { status, code, details = "" } = answerOf(error);
  if (code === -32_601 || code === -32_004 || status === 405 || status === 501) return true;
  return /method|eth_\w+/i.test(details) && /\bnot\b|unsupported|unknown|unavailable|disabled/i.test(details);
}

/** A provider may send a call to a node that is behind the one which has announced the block. */
export function lacksBlock(error: unknown): boolean {
  return /header (for hash )?not found|unknown block/i.test(answerOf(error).details ?? "");
}

interface Answer {
  readonly status?: number | undefined;
  readonly code?: number;
  readonly details?: string;
  readonly headers?: Headers | undefined;
}

function answerOf(error: unknown): Answer {
  if (error instanceof HttpRequestError || error instanceof RpcRequestError) return error;
  return error instanceof Error ? answerOf(error.cause) : {};
}
