import type { Facts, ModelAsked } from "../decision-event.ts";
import type { ModelSettings } from "./settings.ts";

/** The service outside of the run that answers a `ModelRequest` with a `ModelAnswer`. */
export const MODEL_SERVICE = "languageModel";

/** One request, in no provider's format. It holds no secret: the service reads keys from the environment. */
export interface ModelRequest {
  readonly model: ModelSettings;
  readonly system: string;
  readonly tools: readonly ToolDescription[];
  /** The JSON Schema of the final answer. */
  readonly answerSchema: Facts;
  readonly messages: readonly ModelMessage[];
  readonly timeoutMs: number;
  /** Asks for the final answer, without further tool calls. Not every server obeys. */
  readonly isLast?: true;
}

export interface ToolDescription {
  readonly name: string;
  readonly description: string;
  /** A closed JSON Schema. */
  readonly schema: Facts;
  /** Whether it changes anything. Such tools are sent as strict ones. */
  readonly acts: boolean;
}

export type ModelMessage =
  | { readonly role: "user"; readonly text: string }
  | { readonly role: "assistant"; readonly reply: ModelReply }
  | { readonly role: "tool"; readonly results: readonly { readonly id: string; readonly result: Facts }[] };

export interface ToolCall {
  readonly id: string;
  readonly name: string;
  readonly input: unknown;
}

export interface ModelReply {
  readonly text: string;
  readonly calls: readonly ToolCall[];
  /** The provider's own content as JSON text, where it must be sent back unchanged. */
  readonly native?: string;
}

export interface TokenUsage {
  /** Input that was neither read from a cache nor written to one. */
  readonly input: number;
  readonly cacheWrite: number;
  readonly cacheRead: number;
  readonly output: number;
}

export const NO_USAGE: TokenUsage = { input: 0, cacheWrite: 0, cacheRead: 0, output: 0 };

/** Why a decision ends without a conclusion. `transient` failures are retried; `lasting` ones need an operator. */
export const FAILURES = {
  rateLimited: "transient",
  unavailable: "transient",
  tooSlow: "single",
  refused: "single",
  brokenAnswer: "single",
  promptCut: "single",
  tooManyRequests: "single",
  overBudget: "single",
  wrongKey: "lasting",
  unknownModel: "lasting",
  badRequest: "lasting",
  spendingCap: "lasting",
} as const;

export interface ModelFailure {
  readonly kind: keyof typeof FAILURES;
  readonly message: string;
  readonly retryAfterMs?: number;
}

/** How much of a failed reply is kept and shown. */
export const SAID_CHARS_MAX = 200;

interface FailedAnswer {
  readonly failure: ModelFailure;
  /** The start of a reply that cannot be used. It is only for the record. */
  readonly said?: string;
}

export type ModelAnswer = ({ readonly reply: ModelReply } | FailedAnswer) & {
  /** Null if it is unknown what was billed: the whole reservation is then kept. */
  readonly usage: TokenUsage | null;
  /** Where the provider states it, as OpenRouter does. */
  readonly billedMicroUsd?: number;
  /** By the wall clock, in a backtest, whose own clock stands still meanwhile. It is only for the record. */
  readonly tookMs?: number;
};

/** What the record of decisions keeps of an answer, beside its bill. */
export function recordedParts(answer: ModelAnswer): Pick<ModelAsked, "text" | "failure" | "said" | "tookMs"> {
  const took = answer.tookMs !== undefined && { tookMs: answer.tookMs };
  if ("reply" in answer) return { text: answer.reply.text, failure: null, ...took };
  const { failure, said } = answer;
  return { text: failure.message, failure: failure.kind, ...(said !== undefined && { said }), ...took };
}
