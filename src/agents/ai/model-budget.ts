import type { Expense } from "../../desk/model/entries/expense-entry.ts";
import type { ModelAnswer, TokenUsage } from "./model-protocol.ts";
import { knownCostMicroUsd, tokensOf } from "./prices.ts";
import type { ModelSettings } from "./settings.ts";

export interface ModelBudget {
  readonly usdPerDay: number;
  readonly tokensPerDay: number;
  /** One dollar in the account's currency. */
  readonly usdRate?: number | undefined;
  /** Of advisers on a desk: over all days and restarts. */
  readonly usdInAll?: number | undefined;
}

/** What a request takes. The cost is undefined if the model's price is unknown. */
export interface Bill {
  readonly tokens: number;
  readonly microUsd: number | undefined;
}

export function billFor(model: ModelSettings, usage: TokenUsage): Bill {
  return { tokens: tokensOf(usage), microUsd: knownCostMicroUsd(model, usage) };
}

/** An answer that does not say what it took counts as the worst. */
export function billOf(answer: ModelAnswer, model: ModelSettings, worst: TokenUsage): Bill {
  const { tokens, microUsd } = billFor(model, answer.usage ?? worst);
  return { tokens, microUsd: microUsd ?? answer.billedMicroUsd };
}

/** An unknown cost is not booked. */
export function expenseOf({ tokens, microUsd = 0 }: Bill, day: number, { usdRate = 1 }: ModelBudget): Expense {
  return { day, millionths: Math.ceil(microUsd * usdRate), tokens };
}

/** What turns a reservation into the true expense. It counts on the day of the reservation. */
export function correctionOf(reserved: Expense, paid: Expense): Expense {
  return {
    day: reserved.day,
    millionths: paid.millionths - reserved.millionths,
    tokens: paid.tokens - reserved.tokens,
  };
}

export function usdOf(millionths: number, { usdRate = 1 }: ModelBudget): number {
  return millionths / usdRate / 1e6;
}

/** The share of a day's dollars or tokens, whichever is larger. */
export function dailyShareOf({ millionths, tokens }: Expense, budget: ModelBudget): number {
  return Math.max(usdOf(millionths, budget) / budget.usdPerDay || 0, tokens / budget.tokensPerDay || 0);
}

/** Why the day's budget has no room for a request; undefined if it has. */
export function dailyShortfall(budget: ModelBudget, spent: Expense, wanted: Expense): string | undefined {
  const { usdPerDay, tokensPerDay } = budget;
  if (spent.tokens + wanted.tokens > tokensPerDay)
    return `budget.tokensPerDay is ${tokensPerDay}: ${spent.tokens} are spent, and the next request may take ${wanted.tokens}`;
  const spentUsd = usdOf(spent.millionths, budget);
  const wantedUsd = usdOf(wanted.millionths, budget);
  if (spentUsd + wantedUsd > usdPerDay)
    return `budget.usdPerDay is ${usdPerDay}: ${spentUsd.toFixed(4)} are spent, and the next request may cost ${wantedUsd.toFixed(4)}`;
  return undefined;
}
