import type { Nanos } from "../../core/units.ts";
import type { Expense } from "../../desk/model/entries/expense-entry.ts";
import type { Bill, ModelBudget } from "../ai/model-budget.ts";
import { billFor, billOf, dailyShareOf, dailyShortfall, expenseOf, usdOf } from "../ai/model-budget.ts";
import type { ModelAnswer, ModelFailure, ModelRequest } from "../ai/model-protocol.ts";
import { NO_USAGE } from "../ai/model-protocol.ts";
import { bytesOf, requestBytesMax, worstUsage } from "../ai/prices.ts";

/** Of the questions and replies that are remembered. Those that were used longest ago go first. */
const REMEMBERED_CHARS_MAX = 8_000_000;
const FREE: Bill = { tokens: 0, microUsd: 0 };

/** One agent's way to a model, and to the budget of its strategy. */
export interface Payer {
  readonly budget: ModelBudget;
  /** Both count all agents of the strategy, and what they have reserved. */
  spentToday(): Expense;
  millionthsInAll(): number;
  reserve(expense: Expense): void;
  settle(reserved: Expense, paid: Expense): void;
  /** It calls back even if the agent has failed meanwhile, so that the request is settled. */
  send(
    request: ModelRequest,
    latencyNs: Nanos | undefined,
    done: (sent: { readonly answer?: unknown; readonly error?: string }) => void,
  ): void;
}

/** @param bill what this asker has paid */
export type OnModelAnswer = (answer: ModelAnswer, bill: Bill) => void;

/** Sends the requests of a host's advisers. Each is paid in advance at its worst cost, and equal ones are sent once. */
export class ModelLine {
  readonly #openMax: number;
  /** By request: those who have asked the same since it left. */
  readonly #open = new Map<string, OnModelAnswer[]>();
  readonly #replies = new Map<string, string>();
  #rememberedChars = 0;

  constructor(openMax = Infinity) {
    this.#openMax = openMax;
  }

  /** It calls back at once if nothing needs to be sent. @returns what it has reserved, if a request has left */
  ask(request: ModelRequest, latencyNs: Nanos | undefined, payer: Payer, done: OnModelAnswer): Bill | undefined {
    const key = identityOf(request);
    const text = this.#recall(key);
    if (text !== undefined) {
      done({ reply: { text, calls: [] }, usage: NO_USAGE }, FREE);
      return undefined;
    }
    const joined = this.#open.get(key);
    if (joined !== undefined) return void joined.push(done);

    const bytes = bytesOf(request);
    const worst = worstUsage(request, bytes);
    const worstBill = billFor(request.model, worst);
    const reserved = expenseOf(worstBill, payer.spentToday().day, payer.budget);
    const failure = this.#refusalOf(request, bytes) ?? shortfallOf(payer, reserved);
    if (failure !== undefined) {
      done({ failure, usage: NO_USAGE }, FREE);
      return undefined;
    }

    const others: OnModelAnswer[] = [];
    this.#open.set(key, others);
    payer.reserve(reserved);
    payer.send(request, latencyNs, ({ answer: given, error }) => {
      const answer: ModelAnswer =
        error === undefined
          ? (given as ModelAnswer)
          : { failure: { kind: "brokenAnswer", message: error }, usage: null };
      const bill = billOf(answer, request.model, worst);
      payer.settle(reserved, expenseOf(bill, reserved.day, payer.budget));
      this.#open.delete(key);
      if ("reply" in answer) this.#remember(key, answer.reply.text);
      done(answer, bill);
      for (const other of others) other(answer, FREE);
    });
    return worstBill;
  }

  /** For a reply that was of no use, so that the same question gets another try. */
  forget(request: ModelRequest): void {
    const key = identityOf(request);
    const text = this.#replies.get(key);
    if (text === undefined) return;
    this.#replies.delete(key);
    this.#rememberedChars -= key.length + text.length;
  }

  #refusalOf({ model }: ModelRequest, bytes: number): ModelFailure | undefined {
    if (bytes > requestBytesMax(model))
      return { kind: "badRequest", message: `the question has ${bytes} bytes, and may have ${requestBytesMax(model)}` };
    if (this.#open.size >= this.#openMax)
      return { kind: "tooManyRequests", message: `${this.#openMax} earlier requests are unanswered` };
    return undefined;
  }

  #recall(key: string): string | undefined {
    const text = this.#replies.get(key);
    if (text === undefined) return undefined;
    this.#replies.delete(key);
    this.#replies.set(key, text);
    return text;
  }

  #remember(key: string, text: string): void {
    this.#replies.set(key, text);
    this.#rememberedChars += key.length + text.length;
    for (const [oldKey, oldText] of this.#replies) {
      if (this.#rememberedChars <= REMEMBERED_CHARS_MAX) return;
      this.#replies.delete(oldKey);
      this.#rememberedChars -= oldKey.length + oldText.length;
    }
  }
}

/** Two requests of advisers are the same question if this is equal. */
export function identityOf({ model, system, messages }: ModelRequest): string {
  const { provider, name, baseUrl, effort, temperature, outputTokensMax, strict } = model;
  return JSON.stringify([messages, system, provider, name, baseUrl, effort, temperature, outputTokensMax, strict]);
}

/** Why the budget has no room for an expense; undefined if it has. */
export function shortfallOf(payer: Payer, wanted: Expense): ModelFailure | undefined {
  const { budget } = payer;
  const { usdInAll = Infinity } = budget;
  const message =
    usdOf(payer.millionthsInAll() + wanted.millionths, budget) > usdInAll
      ? `the cap of ${usdInAll} USD (--max-cost) is reached, as the next request could pass it`
      : dailyShortfall(budget, payer.spentToday(), wanted);
  return message === undefined ? undefined : { kind: "overBudget", message };
}

/** What is spent of the tightest bound, from 0 to 1. */
export function budgetShareOf(payer: Payer): { budgetShare: number; isOfCap: boolean } {
  const { budget } = payer;
  const ofDay = dailyShareOf(payer.spentToday(), budget);
  const ofCap = usdOf(payer.millionthsInAll(), budget) / (budget.usdInAll ?? Infinity) || 0;
  return { budgetShare: Math.min(1, Math.max(ofDay, ofCap)), isOfCap: ofCap > ofDay };
}
