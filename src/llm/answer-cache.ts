import { hash } from "node:crypto";

import type { ModelAnswer, ModelRequest } from "../agents/ai/model-protocol.ts";
import { FAILURES } from "../agents/ai/model-protocol.ts";
import { tokensOf } from "../agents/ai/prices.ts";
import { DurableMap } from "../store/durable-map.ts";

/** Tools are half of a request, and the same for thousands of them. */
const TOOL_HASHES = new WeakMap<object, string>();

/** Paid answers by their requests. Each is on disk before it is used, so a killed run that starts over pays for none again. */
export class AnswerCache {
  hits = 0;
  misses = 0;
  readonly #answers: DurableMap<ModelAnswer>;

  private constructor(answers: DurableMap<ModelAnswer>) {
    this.#answers = answers;
  }

  static async open(path: string): Promise<AnswerCache> {
    return new AnswerCache(await DurableMap.open(path));
  }

  get size(): number {
    return this.#answers.size;
  }

  /** Lines that a kill has torn. Their requests are sent again. */
  get damaged(): number {
    return this.#answers.damaged;
  }

  get(request: ModelRequest, repeat?: number): ModelAnswer | undefined {
    const known = this.#answers.get(requestKeyOf(request, repeat));
    if (known !== undefined) this.hits++;
    return known;
  }

  /** Keeps replies, and refusals or cut replies that were paid for. An outage or a refused key is tried again. */
  keep(request: ModelRequest, answer: ModelAnswer, repeat?: number): ModelAnswer {
    this.misses++;
    const isKept =
      "reply" in answer ||
      (FAILURES[answer.failure.kind] === "single" && answer.usage !== null && tokensOf(answer.usage) > 0);
    if (isKept && request.model.provider !== "standIn") this.#answers.set(requestKeyOf(request, repeat), answer);
    return answer;
  }
}

/** A hash of all that can change the answer. @param repeat the number of a further run of `--repeat`, which asks anew */
export function requestKeyOf(request: ModelRequest, repeat?: number): string {
  const { provider, name, baseUrl, effort, temperature, outputTokensMax, strict } = request.model;
  const model = [provider, name, baseUrl, effort, temperature, outputTokensMax, strict];
  const tools = TOOL_HASHES.get(request.tools) ?? hash("sha256", JSON.stringify(request.tools));
  TOOL_HASHES.set(request.tools, tools);
  const messages = request.messages.map((each) => (each.role === "user" ? hash("sha256", each.text) : each));
  return hash(
    "sha256",
    JSON.stringify({ ...request, model, tools, messages, timeoutMs: undefined, repeat }),
    "base64url",
  );
}
