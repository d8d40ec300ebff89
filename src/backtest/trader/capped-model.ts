import { setTimeout as sleep } from "node:timers/promises";
import { FAILURES, NO_USAGE } from "../../agents/ai/model-protocol.ts";
import type { ModelAnswer, ModelRequest, TokenUsage } from "../../agents/ai/model-protocol.ts";
import { knownCostMicroUsd, tokensOf, worstUsage } from "../../agents/ai/prices.ts";
import type { ModelSettings } from "../../agents/ai/settings.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { printable } from "../../core/printable.ts";
import { AnswerCache } from "../../llm/answer-cache.ts";
import { modelService } from "../../llm/model-service.ts";
import { requireModel } from "../../llm/probe.ts";
import { moneyText, numberText, plural } from "../../runs/performance/figure-text.ts";

const RETRIES_MAX = 5;
const RETRY_MS = 1_000;
/** A request that is under way will be billed, so it is never given up. */
const NEVER = new AbortController().signal;

export interface CappedModelOptions {
  readonly cacheFile: string;
  /** Both count cached answers too, so that repeating a command never spends more. */
  readonly usdMax: number;
  readonly tokensMax: number;
  /** Stops the run before its next paid request. */
  readonly signal: AbortSignal;
  readonly log: (text: string) => void;
}

/** The end of a backtest that can go on later. */
export class ModelStop extends UserError {}

/** Answers a command's requests from the cache, and else from the model while the cap allows. */
export class CappedModel {
  readonly paid = { requests: 0, microUsd: 0, tokens: 0 };
  readonly cached = { requests: 0, microUsd: 0, tokens: 0 };
  readonly #options: CappedModelOptions;
  readonly #probed = new Set<string>();
  /** Traders that are compared share answers until they differ. */
  readonly #counted = new WeakSet<ModelAnswer>();
  #cache: AnswerCache | undefined;
  #isPriceUnknown = false;

  constructor(options: CappedModelOptions) {
    this.#options = options;
  }

  get spending(): string {
    const text = ({ requests, microUsd, tokens }: typeof this.paid, noun: string): string =>
      `${plural(requests, noun)} (${this.#isPriceUnknown ? plural(tokens, "token") : `${moneyText(microUsd / 1e6)} USD`})`;
    return `${text(this.paid, "new request")}, ${text(this.cached, "cached answer")}`;
  }

  /** @throws {ModelStop} at the cap, at an interrupt, or if the provider keeps failing */
  async answer(request: ModelRequest): Promise<ModelAnswer> {
    if (request.model.provider === "standIn") return modelService(request, NEVER);
    const answer =
      (await this.known(request)) ?? (await (await this.#open()).answer(request, NEVER, () => this.#buy(request)));
    this.#counted.add(answer);
    return answer;
  }

  /** The cached answer, which counts towards the cap from now on. */
  async known(request: ModelRequest): Promise<ModelAnswer | undefined> {
    const known = (await this.#open()).get(request);
    if (known === undefined || this.#counted.has(known)) return known;
    this.#count(this.cached, request.model, known.usage ?? worstUsage(request));
    this.#counted.add(known);
    return known;
  }

  async #open(): Promise<AnswerCache> {
    return (this.#cache ??= await AnswerCache.open(this.#options.cacheFile));
  }

  /** Probes a model once. @throws {UserError} */
  async #probe(model: ModelSettings): Promise<void> {
    const key = JSON.stringify(model);
    if (!this.#probed.has(key)) await requireModel(model, this.#options.log);
    this.#probed.add(key);
  }

  /** Today's outage is no part of history: the trader never hears of it, and so a resumed run takes the same path. */
  async #buy(request: ModelRequest): Promise<ModelAnswer> {
    const [{ signal, log }, { model }, worst] = [this.#options, request, worstUsage(request)];
    for (let retries = 0; ; retries++) {
      this.#requireRoom(model, worst);
      await this.#probe(model);
      if (signal.aborted)
        throw new ModelStop("interrupted; the same command goes on from here", { exitCode: ExitCode.interrupted });
      const answer = await modelService(request, NEVER);
      this.#count(this.paid, model, answer.usage ?? worst);
      if ("reply" in answer) return answer;
      const { kind, message, retryAfterMs = RETRY_MS << retries } = answer.failure;
      // The cache keeps only failures that took tokens.
      if (kind === "refused" || (kind === "brokenAnswer" && (answer.usage !== null || retries === RETRIES_MAX)))
        return tokensOf(answer.usage ?? NO_USAGE) > 0
          ? answer
          : { ...answer, usage: answer.usage ? { ...NO_USAGE, input: 1 } : worst };
      const problem = `${model.name}: ${printable(message)}`;
      if (FAILURES[kind] === "lasting" || retries === RETRIES_MAX)
        throw new ModelStop(`${problem}; the same command goes on from here`, { exitCode: ExitCode.failed });
      log(`warning: ${problem}; trying again in ${Math.ceil(retryAfterMs / 1_000)} s`);
      await sleep(retryAfterMs, undefined, { signal }).catch(() => undefined);
    }
  }

  #requireRoom(model: ModelSettings, worst: TokenUsage): void {
    const [{ paid, cached }, { usdMax, tokensMax }] = [this, this.#options];
    const stop = (cap: string, flag: string): ModelStop =>
      new ModelStop(
        `the cap of ${cap} is reached, as the next request could pass it; the same command with a higher ${flag} goes on from here`,
        { exitCode: ExitCode.inconclusive },
      );
    if (paid.microUsd + cached.microUsd + (knownCostMicroUsd(model, worst) ?? 0) > usdMax * 1e6)
      throw stop(`${moneyText(usdMax)} USD`, "--max-cost");
    if (paid.tokens + cached.tokens + tokensOf(worst) > tokensMax)
      throw stop(`${numberText(tokensMax, 0)} tokens`, "--max-tokens");
  }

  #count(sum: typeof this.paid, model: ModelSettings, usage: TokenUsage): void {
    const microUsd = knownCostMicroUsd(model, usage);
    this.#isPriceUnknown ||= microUsd === undefined;
    sum.requests++;
    sum.microUsd += microUsd ?? 0;
    sum.tokens += tokensOf(usage);
  }
}
