import { setTimeout as sleep } from "node:timers/promises";
import { FAILURES } from "../../agents/ai/model-protocol.ts";
import type { ModelAnswer, ModelReply, ModelRequest, TokenUsage } from "../../agents/ai/model-protocol.ts";
import { knownCostMicroUsd, tokensOf, worstUsage } from "../../agents/ai/prices.ts";
import { isUnusableReply } from "../../agents/ai/unusable-reply.ts";
import type { ModelSettings } from "../../agents/ai/settings.ts";
import { ExitCode } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { AnswerCache, requestKeyOf } from "../../llm/answer-cache.ts";
import { loadClient, modelService } from "../../llm/model-service.ts";
import { requireModel } from "../../llm/probe.ts";
import { moneyText, numberText, plural } from "../../core/figure-text.ts";
import { type Bill, billFor } from "../../agents/ai/model-budget.ts";
import { ModelStop } from "./model-stop.ts";

const RETRIES_MAX = 5;
const RETRY_MS = 1_000;
/** Requests at a time. More would meet the rate limits of a new account. */
const UNDER_WAY_MAX = 4;
/** A request that is under way will be billed, so it is never given up. */
const NEVER = new AbortController().signal;

/** The caps of a command that states none. */
export const USD_MAX = 10;
export const UNPRICED_TOKENS_MAX = 5_000_000;
/** Below the folder of runs. */
export const CACHE_FILE = "model-answers.jsonl";

type Asker = "trader" | "adviser";

export interface CappedModelOptions {
  readonly cacheFile: string;
  /** Both count cached answers too, so that repeating a command never spends more. */
  readonly usdMax: number;
  readonly tokensMax: number;
  /** Stops the run before its next paid request. */
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
  /** Whether the failures that a stopped command or an earlier release has left are asked again. */
  readonly asksAnew?: boolean | undefined;
  /** Whether a reply is a failure by what only its asker knows, such as an adviser's bounds. */
  readonly isUnusable?: ((request: ModelRequest, reply: ModelReply) => boolean) | undefined;
  /** Called as a request leaves. What it returns is called once the answer is on disk. */
  readonly onBuying?: (() => () => void) | undefined;
}

/** Answers a command's requests from the cache, and else from the model while the cap allows. */
export class CappedModel {
  readonly paid = { requests: 0, microUsd: 0, tokens: 0 };
  readonly cached = { requests: 0, microUsd: 0, tokens: 0 };
  readonly #options: CappedModelOptions;
  readonly #probed = new Set<string>();
  /** Traders that are compared share answers until they differ. */
  readonly #counted = new WeakSet<ModelAnswer>();
  /** The worst that the requests under way may take. */
  readonly #reserved = { requests: 0, microUsd: 0, tokens: 0 };
  /** Purchases that wait for one of those to end. */
  readonly #waiting: (() => void)[] = [];
  /** Advisers' questions that are being bought. */
  readonly #buying = new Map<string, Promise<ModelAnswer>>();
  /** By key: the conversation of each failure that this command's traders have met. */
  readonly #failuresOnPath = new Map<string, string>();
  #hasUsableAnswer = false;
  /** The stated costs of services, cached or not. */
  #serviceMicroUsd = 0;
  /** The advisers that have had a reply, by model and prompt. */
  readonly #working = new Set<string>();
  readonly #warnings = new Set<string>();
  /** Once it is set, nothing more is bought. */
  #stop: ModelStop | undefined;
  #opening: Promise<AnswerCache> | undefined;
  #opened: AnswerCache | undefined;
  #isPriceUnknown = false;

  constructor(options: CappedModelOptions) {
    this.#options = options;
  }

  get usdMax(): number {
    return this.#options.usdMax;
  }

  get spending(): string {
    const text = ({ requests, microUsd, tokens }: typeof this.paid, noun: string): string =>
      `${plural(requests, noun)} (${this.#isPriceUnknown ? plural(tokens, "token") : `${moneyText(microUsd / 1e6)} USD`})`;
    return `${text(this.paid, "new request")}, ${text(this.cached, "cached answer")}`;
  }

  /** For an AI trader. @throws {ModelStop} at the cap, at an interrupt, or if the provider keeps failing */
  async answer(request: ModelRequest, repeat?: number): Promise<ModelAnswer> {
    if (request.model.provider === "standIn") return modelService(request, NEVER);
    const answer = (await this.known(request, repeat)) ?? (await this.#buyAndKeep(request, "trader", repeat));
    if (this.#isFailed(request, answer))
      this.#failuresOnPath.set(requestKeyOf(request, repeat), conversationOf(request, repeat));
    else this.#onUsable(request, repeat);
    return answer;
  }

  /** A slip that the model has mended when it was told of it belongs to a decision that succeeded. */
  #onUsable(request: ModelRequest, repeat: number | undefined): void {
    this.#hasUsableAnswer = true;
    if (this.#failuresOnPath.size === 0 || request.messages.length === 1) return;
    const conversation = conversationOf(request, repeat);
    for (const [key, ofFailure] of this.#failuresOnPath) {
      if (ofFailure !== conversation) continue;
      this.#opened?.keepMended(key);
      this.#failuresOnPath.delete(key);
    }
  }

  /** For advisers, of which many may ask at a time. They need no tools. @throws {ModelStop} */
  readonly advise = async (request: ModelRequest, repeat?: number): Promise<ModelAnswer> => {
    const key = requestKeyOf(request, repeat);
    const earlier = this.#buying.get(key);
    if (earlier !== undefined) return earlier;
    const coming = this.known(request, repeat).then((known) => known ?? this.#buyAndKeep(request, "adviser", repeat));
    this.#buying.set(key, coming);
    try {
      const answer = await coming;
      if ("reply" in answer) this.#working.add(request.model.name + request.system);
      return answer;
    } finally {
      this.#buying.delete(key);
    }
  };

  /** Calls a service of the user's, whose question costs that much, if the cap allows. @throws {ModelStop} */
  async payService<Answer>(microUsd: number, call: () => Promise<Answer>): Promise<Answer> {
    using _ = await this.#reserve({ tokens: 0, microUsd });
    this.#checkUninterrupted();
    const onKept = this.#options.onBuying?.();
    try {
      return await call();
    } finally {
      this.#serviceMicroUsd += microUsd;
      onKept?.();
    }
  }

  countCachedService(microUsd: number): void {
    this.#serviceMicroUsd += microUsd;
  }

  /** Buys nothing more, and waits until the answers that are under way are on disk. */
  async close(): Promise<void> {
    this.#stop ??= new ModelStop("the command has ended");
    await Promise.allSettled(this.#buying.values());
  }

  /** The cached answer, which counts towards the cap from now on. */
  async known(request: ModelRequest, repeat?: number): Promise<ModelAnswer | undefined> {
    const cache = await this.cache();
    const key = requestKeyOf(request, repeat);
    const stored = cache.find(key) as ModelAnswer | undefined;
    const { asksAnew = false } = this.#options;
    // The caches of earlier releases hold failures too, which have been paid for.
    const isWanted = stored !== undefined && !(asksAnew && this.#isFailed(request, stored));
    const known = isWanted ? stored : (cache.findFailure(key) as ModelAnswer | undefined);
    if (known === undefined || this.#counted.has(known)) return known;
    if (!isWanted && asksAnew) return undefined;
    this.#count(this.cached, request.model, known.usage ?? worstUsage(request));
    this.#counted.add(known);
    return known;
  }

  async cache(): Promise<AnswerCache> {
    this.#opened = await (this.#opening ??= AnswerCache.open(this.#options.cacheFile));
    return this.#opened;
  }

  #isFailed(request: ModelRequest, answer: ModelAnswer): boolean {
    if ("failure" in answer || isUnusableReply(request, answer)) return true;
    return this.#options.isUnusable?.(request, answer.reply) === true;
  }

  /** Probes a model once. @throws {UserError} */
  async #probe({ model, timeoutMs }: ModelRequest): Promise<void> {
    const key = JSON.stringify(model);
    if (!this.#probed.has(key)) await requireModel(model, { log: this.#options.log, timeoutMs });
    this.#probed.add(key);
  }

  async #buyAndKeep(request: ModelRequest, asker: Asker, repeat: number | undefined): Promise<ModelAnswer> {
    const cache = await this.cache();
    const onKept = this.#options.onBuying?.();
    try {
      const answer = await this.#buy(request, asker);
      const key = requestKeyOf(request, repeat);
      if (this.#isFailed(request, answer)) cache.noteFailure(key, answer);
      else if (request.model.provider !== "standIn") cache.keep(key, answer);
      this.#counted.add(answer);
      return answer;
    } finally {
      onKept?.();
    }
  }

  /** Today's outage is no part of history: the agent never hears of it, and so a resumed run takes the same path. */
  async #buy(request: ModelRequest, asker: Asker): Promise<ModelAnswer> {
    const { signal, log } = this.#options;
    const { model } = request;
    const worst = worstUsage(request);
    for (let retries = 0; ; retries++) {
      // A pause keeps its place, so that a provider which asks for one gets no other requests instead.
      using _ = await this.#reserve(billFor(model, worst));
      if (asker === "trader") await this.#probe(request);
      else await loadClient(model);
      this.#checkUninterrupted();
      const startMs = performance.now();
      const answer = { ...(await modelService(request, NEVER)), tookMs: Math.ceil(performance.now() - startMs) };
      this.#count(this.paid, model, answer.usage ?? worst);
      if ("reply" in answer) return answer;
      const { kind, message, retryAfterMs = RETRY_MS << retries } = answer.failure;
      const problem = `${model.name}: ${printable(message)}`;
      // One headline that a content filter refuses must not stop the run for good.
      const isOfFacts = kind === "badRequest" && this.#working.has(model.name + request.system);
      if (kind === "tooSlow" || kind === "promptCut" || (asker === "adviser" && isOfFacts)) {
        const effect = asker === "adviser" ? "the adviser's otherwise holds" : "the decision fails";
        if (!this.#warnings.has(kind)) log(`warning: ${problem} (${kind}); ${effect}`);
        this.#warnings.add(kind);
        return answer;
      }
      if (kind === "refused" || (kind === "brokenAnswer" && (answer.usage !== null || retries === RETRIES_MAX)))
        return { ...answer, usage: answer.usage ?? worst };
      if (FAILURES[kind] === "lasting" || retries === RETRIES_MAX)
        throw this.#stopWith(
          `${problem}; the same command goes on from here`,
          kind === "spendingCap" ? ExitCode.inconclusive : ExitCode.failed,
        );
      log(`warning: ${problem}; trying again in ${Math.ceil(retryAfterMs / 1_000)} s`);
      await sleep(retryAfterMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Waits until a request's worst bill fits under the cap, beside those that are under way. @throws {ModelStop} */
  async #reserve(worst: Bill): Promise<Disposable> {
    const reserved = this.#reserved;
    for (;;) {
      if (this.#stop !== undefined) throw this.#stop;
      const shortfall = this.#shortfall(worst);
      if (shortfall === undefined && reserved.requests < UNDER_WAY_MAX) break;
      if (shortfall !== undefined && reserved.requests === 0) throw this.#stopWith(shortfall, ExitCode.inconclusive);
      await new Promise<void>((wake) => void this.#waiting.push(wake));
    }
    const change = (sign: 1 | -1): void => {
      reserved.requests += sign;
      reserved.microUsd += sign * (worst.microUsd ?? 0);
      reserved.tokens += sign * worst.tokens;
    };
    change(1);
    return {
      [Symbol.dispose]: () => {
        change(-1);
        for (const wake of this.#waiting.splice(0)) wake();
      },
    };
  }

  #shortfall({ tokens, microUsd = 0 }: Bill): string | undefined {
    const { usdMax, tokensMax } = this.#options;
    const taken = (unit: "microUsd" | "tokens"): number => this.paid[unit] + this.cached[unit] + this.#reserved[unit];
    const text = (cap: string, flag: string): string =>
      `the cap of ${cap} is reached, as the next request could pass it; the same command with a higher ${flag} goes on from here`;
    if (taken("microUsd") + this.#serviceMicroUsd + microUsd > usdMax * 1e6)
      return text(`${moneyText(usdMax)} USD`, "--max-cost");
    if (taken("tokens") + tokens > tokensMax) return text(`${numberText(tokensMax, 0)} tokens`, "--max-tokens");
    return undefined;
  }

  #checkUninterrupted(): void {
    if (this.#options.signal.aborted)
      throw this.#stopWith("interrupted; the same command goes on from here", ExitCode.interrupted);
  }

  #stopWith(message: string, exitCode: ExitCode): ModelStop {
    // A model that has never answered is broken, and its user starts over once it is mended.
    if (this.#hasUsableAnswer) this.#opened?.leaveFailures(this.#failuresOnPath.keys());
    return (this.#stop ??= new ModelStop(message, { exitCode }));
  }

  #count(sum: typeof this.paid, model: ModelSettings, usage: TokenUsage): void {
    const microUsd = knownCostMicroUsd(model, usage);
    this.#isPriceUnknown ||= microUsd === undefined;
    sum.requests++;
    sum.microUsd += microUsd ?? 0;
    sum.tokens += tokensOf(usage);
  }
}

/** Equal for all requests of one decision. */
function conversationOf(request: ModelRequest, repeat: number | undefined): string {
  return requestKeyOf({ ...request, messages: request.messages.slice(0, 1) }, repeat);
}
