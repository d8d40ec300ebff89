import { setTimeout as sleep } from "node:timers/promises";
import type { z } from "zod";
import { readAnswer } from "../../agents/ai/answers/read-answer.ts";
import { jsonSchemaOf } from "../../agents/ai/closed-schema.ts";
import { FAILURES, NO_USAGE } from "../../agents/ai/model-protocol.ts";
import type { ModelAnswer, ModelRequest, TokenUsage } from "../../agents/ai/model-protocol.ts";
import { knownCostMicroUsd, worstUsage } from "../../agents/ai/prices.ts";
import type { ModelSettings } from "../../agents/ai/settings.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import { modelService } from "../../llm/model-service.ts";
import { moneyText, plural } from "../../core/figure-text.ts";
import { briefOf, progressOf } from "./brief.ts";
import { PROPOSAL } from "./search-files.ts";
import type { ResearchTrial } from "./search-files.ts";
import type { Search } from "./search.ts";

/** An estimate. */
const TYPICAL_TRIAL: TokenUsage = { ...NO_USAGE, input: 6_000, output: 2_000 };
const TIMEOUT_MS = 300_000;
const RETRIES_MAX = 3;
const PAUSE_MS_MAX = 60_000;

export interface ModelResearcher {
  readonly model: ModelSettings;
  /** For the whole search, over all restarts. */
  readonly budgetUsd: number;
}

/** @throws {UserError} if the price is unknown */
export function expectedCostText({ trialsLeft, state }: Search, { model, budgetUsd }: ModelResearcher): string {
  const expected = usdText(trialsLeft * costOf(model, TYPICAL_TRIAL));
  return `Expected cost: about ${expected} for ${plural(trialsLeft, "trial")} by ${model.name}. The cap is ${usdText(budgetUsd * 1e6)}, of which ${usdText(state.spentMicroUsd)} are spent.`;
}

/** Asks for one proposal and runs it. The answer is on disk before it runs. @throws {UserError} at the cap, or if the model is down */
export async function modelTrial(search: Search, researcher: ModelResearcher): Promise<ResearchTrial> {
  const text = `${progressOf(search)} Propose the next, as JSON with hypothesis, refutation and code.`;
  const reading = await askModel(search, researcher, {
    text,
    schema: PROPOSAL,
    needs: "hypothesis, refutation and code",
  });
  if ("answer" in reading) return search.runTrial(reading.answer);
  return search.runTrial({ hypothesis: "", refutation: "", code: reading.reply, error: reading.problem });
}

interface Question<Answer> {
  readonly text: string;
  readonly schema: z.ZodType & { strip(): z.ZodType<Answer> };
  /** The schema's fields, in words. */
  readonly needs: string;
}

/** Asks one question under the brief. @throws {UserError} at the cap, or if the model is down */
export async function askModel<Answer>(
  search: Search,
  researcher: ModelResearcher,
  { text, schema, needs }: Question<Answer>,
): Promise<{ readonly answer: Answer } | { readonly problem: string; readonly reply: string }> {
  const { model } = researcher;
  const request: ModelRequest = {
    model,
    system: briefOf(search),
    tools: [],
    answerSchema: jsonSchemaOf(schema),
    messages: [{ role: "user", text }],
    timeoutMs: TIMEOUT_MS,
  };
  for (let retries = 0; ; retries++) {
    const answer = await askWithinBudget(search, request, researcher);
    if ("reply" in answer) {
      const reading = readAnswer(answer.reply.text, schema.strip());
      if ("answer" in reading) return reading;
      return { problem: `the answer needs ${needs}: ${reading.problem}`, reply: answer.reply.text };
    }
    const { kind, message, retryAfterMs = 1_000 << retries } = answer.failure;
    if (FAILURES[kind] === "single" && answer.usage !== null) return { problem: message, reply: "" };
    search.save();
    if (FAILURES[kind] !== "transient" || retries === RETRIES_MAX || retryAfterMs > PAUSE_MS_MAX)
      throw new UserError(`${model.name}: ${message}. The same command resumes the search`, {
        exitCode: ExitCode.failed,
      });
    await sleep(retryAfterMs);
  }
}

/** Books the worst cost first, so that a kill cannot hide a request from the cap. */
async function askWithinBudget(
  search: Search,
  request: ModelRequest,
  { model, budgetUsd }: ModelResearcher,
): Promise<ModelAnswer> {
  const { state } = search;
  const reserved = costOf(model, worstUsage(request));
  if (state.spentMicroUsd + reserved > budgetUsd * 1e6)
    throw new UserError(
      `--budget: ${usdText(state.spentMicroUsd)} of ${usdText(budgetUsd * 1e6)} are spent, and the next request may cost ${usdText(reserved)}. Raise it${search.trialsUsed === 0 ? "" : `, or conclude with --trials ${search.trialsUsed}`}`,
      { exitCode: ExitCode.inconclusive },
    );
  state.spentMicroUsd += reserved;
  search.save();
  const answer = await modelService(request, new AbortController().signal);
  if (answer.usage !== null) state.spentMicroUsd += costOf(model, answer.usage) - reserved;
  return answer;
}

function costOf(model: ModelSettings, usage: TokenUsage): number {
  const cost = knownCostMicroUsd(model, usage);
  if (cost !== undefined) return cost;
  throw new UserError(
    `the price of ${model.name} is unknown, so --budget cannot be kept: state it, as in --model-option 'usdPerMillionTokens={"input":1,"output":4}'`,
  );
}

export function usdText(microUsd: number): string {
  return `${moneyText(microUsd / 1e6)} USD`;
}
