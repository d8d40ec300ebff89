import { z } from "zod";

import { issuesText } from "../agents/ai/closed-schema.ts";
import type { ModelAnswer, ModelRequest } from "../agents/ai/model-protocol.ts";
import { NO_USAGE } from "../agents/ai/model-protocol.ts";
import { endpointOf } from "./endpoint.ts";
import { askOpenAi } from "./openai.ts";
import { standInReply } from "./stand-in.ts";

const MESSAGE_CHARS_MAX = 400;
/** Shorter keys are the dummies that local servers take, and removing one would damage every answer. */
const SECRET_CHARS_MIN = 8;
/** Errors of a connection that never carried the request. */
const NEVER_SENT: ReadonlySet<unknown> = new Set([
  "ECONNREFUSED",
  "ENOTFOUND",
  "EAI_AGAIN",
  "ENETUNREACH",
  "UND_ERR_CONNECT_TIMEOUT",
]);

/** Answers an agent's `ModelRequest`. Failures are values, and the key is removed from everything that enters the run. */
export async function modelService(question: unknown, runSignal: AbortSignal): Promise<ModelAnswer> {
  const request = question as ModelRequest;
  const { model, timeoutMs } = request;
  if (model.provider === "standIn") return { reply: standInReply(request), usage: NO_USAGE };
  const endpoint = endpointOf(model);
  if (endpoint.keyVariable !== undefined && endpoint.key === undefined)
    return { failure: { kind: "wrongKey", message: `${endpoint.keyVariable} is not set` }, usage: NO_USAGE };
  const ask = model.provider === "openai" ? askOpenAi : (await import("./anthropic.ts")).askAnthropic;
  const signal = AbortSignal.any([runSignal, AbortSignal.timeout(timeoutMs)]);
  const found = await ask(request, endpoint, signal).catch((error: unknown): ModelAnswer =>
    signal.aborted
      ? { failure: { kind: "tooSlow", message: `no reply within ${timeoutMs} ms` }, usage: null }
      : failureOf(error),
  );
  const answer = withoutKey(found, endpoint.key);
  // Cut only now, since half a key would not be recognised.
  return "reply" in answer
    ? answer
    : { ...answer, failure: { ...answer.failure, message: answer.failure.message.slice(0, MESSAGE_CHARS_MAX) } };
}

function failureOf(error: unknown): ModelAnswer {
  if (error instanceof Error && error.cause !== undefined) return failureOf(error.cause);
  const broken = (message: string): ModelAnswer => ({ failure: { kind: "brokenAnswer", message }, usage: null });
  if (error instanceof z.ZodError) return broken(`the server's answer breaks the protocol: ${issuesText(error)}`);
  // The parser's own message quotes a piece of the text.
  if (error instanceof SyntaxError) return broken("the server's answer is not JSON");
  if (error instanceof RangeError) return broken(error.message);
  const { code, message } = error as NodeJS.ErrnoException;
  return {
    failure: { kind: "unavailable", message: `the model's server cannot be reached: ${message || code}` },
    usage: NEVER_SENT.has(code) ? NO_USAGE : null,
  };
}

function withoutKey(answer: ModelAnswer, key = ""): ModelAnswer {
  const text = JSON.stringify(answer);
  return JSON.parse(
    key.length < SECRET_CHARS_MIN ? text : text.replaceAll(JSON.stringify(key).slice(1, -1), "[key]"),
  ) as ModelAnswer;
}
