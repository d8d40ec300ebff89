import { hash } from "node:crypto";

import type { ModelRequest } from "../agents/ai/model-protocol.ts";
import { DurableMap } from "../store/durable-map.ts";

/** Tools are half of a request, and the same for thousands of them. */
const TOOL_HASHES = new WeakMap<object, string>();
/** Begins the key of a failure that a stopped command has left for the one that goes on. */
const LEFT = "left ";
/** Begins the key of an unusable reply after which the same conversation had a usable one. */
const MENDED = "mended ";

/**
 * Paid answers by their keys. Each is on disk before it is used, so a killed run that starts over pays for none again.
 * A failure is no answer: it holds only for the present command, and the next one asks again.
 */
export class AnswerCache {
  /** Null stands for an entry that has been withdrawn. */
  readonly #stored: DurableMap<unknown>;
  readonly #failures = new Map<string, unknown>();
  /** The keys of the failures that were left for this command, and are still on disk. */
  readonly #takenOver: string[] = [];

  private constructor(stored: DurableMap<unknown>) {
    this.#stored = stored;
  }

  static async open(path: string): Promise<AnswerCache> {
    return new AnswerCache(await DurableMap.open(path));
  }

  find(key: string): unknown {
    return this.#stored.get(key);
  }

  keep(key: string, answer: unknown, options?: { readonly flush: boolean }): void {
    this.#withdrawTakenOver();
    this.#stored.set(key, answer, options);
  }

  /** A failure of this command, of a stopped one that it continues, or one that was mended. */
  findFailure(key: string): unknown {
    const known = this.#failures.get(key) ?? this.#stored.get(MENDED + key);
    if (known !== undefined) return known;
    const left = this.#stored.get(LEFT + key) ?? undefined;
    if (left === undefined) return undefined;
    this.#failures.set(key, left);
    this.#takenOver.push(key);
    return left;
  }

  noteFailure(key: string, failure: unknown): void {
    this.#withdrawTakenOver();
    this.#failures.set(key, failure);
  }

  /** Keeps a failure of this command for good, so that the answers after it stay of use. */
  keepMended(key: string): void {
    const failure = this.#failures.get(key);
    if (failure !== undefined && this.#stored.get(MENDED + key) !== failure) this.#stored.set(MENDED + key, failure);
  }

  /**
   * For a command that stops halfway. Each request of an AI trader depends on all answers before it, so the command that goes
   * on could use none of those after a failure that it asked again.
   */
  leaveFailures(keys: Iterable<string>): void {
    this.#takenOver.length = 0;
    for (const key of keys) {
      const failure = this.#failures.get(key);
      if (failure !== undefined && this.#stored.get(LEFT + key) !== failure) this.#stored.set(LEFT + key, failure);
    }
  }

  /** Once a command buys something, it has got further than the one that it continues. */
  #withdrawTakenOver(): void {
    for (const key of this.#takenOver.splice(0)) this.#stored.set(LEFT + key, null);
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
