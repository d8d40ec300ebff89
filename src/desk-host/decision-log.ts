import type { DecisionEvent, Rung } from "../agents/decision-event.ts";
import type { HistoryStamp } from "../agents/ai/history.ts";
import { isOfModel } from "../agents/advice/question.ts";
import type { Bill } from "../agents/ai/model-budget.ts";
import type { ModelSettings } from "../agents/ai/settings.ts";
import { assert } from "../core/assert.ts";
import type { Nanos } from "../core/units.ts";

/** The sum of one agent's decisions, or of its questions to one adviser. */
export interface DecisionTotals {
  readonly agent: string;
  readonly adviser?: string;
  readonly model: string;
  readonly isStandIn: boolean;
  readonly history?: HistoryStamp;
  decisions: number;
  /** By kind of failure. */
  readonly abstentions: Record<string, number>;
  lastFailure: string | null;
  rung: Rung;
  /** Tool calls that were denied or malformed. */
  refusedCalls: number;
  tokens: number;
  costMicroUsd: number;
  /** An adviser's requests that count at the most that they could take. */
  worstCases?: number;
  /** Whether the cost lacks some requests. */
  isPriceUnknown?: true;
  /** Whether a decision has completed or called a tool. Left out until one has done so, or has failed. */
  hasAnswered?: boolean;
  expectations: number;
  expectationsMet: number;
}

export interface AdviserModel {
  readonly model: ModelSettings;
  /** The longest among the advisers that ask it. */
  timeoutNs: Nanos;
}

/** Passes the steps of agents' decisions to listeners, and keeps only their totals. */
export class DecisionLog {
  readonly listeners = new Set<(event: DecisionEvent) => void>();
  readonly #totals = new Map<string, DecisionTotals>();
  readonly #adviserModels = new Map<string, AdviserModel>();

  /** The models that the advisers of started strategies may ask. Equal settings are listed once, as the same object each time. */
  get adviserModels(): readonly AdviserModel[] {
    return [...this.#adviserModels.values()];
  }

  get totals(): readonly DecisionTotals[] {
    return [...this.#totals.values()];
  }

  expectAdviser(expected: AdviserModel): void {
    const key = JSON.stringify(expected.model);
    const known = this.#adviserModels.get(key);
    if (known === undefined) this.#adviserModels.set(key, expected);
    else known.timeoutNs = Math.max(known.timeoutNs, expected.timeoutNs);
  }

  /** Counts an adviser's request at its worst cost. @returns what takes that back, once its true cost is known */
  countOpen(agent: string, adviser: string, { tokens, microUsd = 0 }: Bill): () => void {
    const totals = this.#totals.get(`${agent} ${adviser}`);
    assert(totals !== undefined, "a question is recorded before it leaves");
    const change = (sign: 1 | -1): void => {
      totals.tokens += sign * tokens;
      totals.costMicroUsd += sign * microUsd;
      totals.worstCases = (totals.worstCases ?? 0) + sign;
    };
    change(1);
    return () => change(-1);
  }

  add(event: DecisionEvent): void {
    const { agent, adviser } = event;
    const key = adviser === undefined ? agent : `${agent} ${adviser}`;
    if (event.kind === "begun" && !this.#totals.has(key)) {
      const { model, isStandIn, history } = event;
      const counts = { decisions: 0, refusedCalls: 0, tokens: 0, costMicroUsd: 0, expectations: 0, expectationsMet: 0 };
      this.#totals.set(key, {
        agent,
        ...(adviser !== undefined && { adviser }),
        model,
        isStandIn,
        ...(history && { history }),
        ...counts,
        abstentions: {},
        lastFailure: null,
        rung: "normal",
      });
    }
    const totals = this.#totals.get(key);
    if (totals !== undefined) count(totals, event);
    for (const listener of this.listeners) listener(event);
  }
}

/** Whether every decision failed before it did anything. Such a run must not exit with 0. An adviser has its `otherwise`. */
export function neverAnswered({ hasAnswered, adviser }: Pick<DecisionTotals, "hasAnswered" | "adviser">): boolean {
  return hasAnswered === false && adviser === undefined;
}

function count(totals: DecisionTotals, event: DecisionEvent): void {
  switch (event.kind) {
    case "begun":
      if (event.adviser === undefined) totals.decisions++;
      break;
    case "request":
      totals.tokens += event.tokens;
      totals.costMicroUsd += event.costMicroUsd;
      if (event.isWorstCase) totals.worstCases = (totals.worstCases ?? 0) + 1;
      if (event.isPriceUnknown) totals.isPriceUnknown = true;
      break;
    case "call":
      if (event.adviser === undefined && event.result["status"] !== "invalid") totals.hasAnswered = true;
      if (event.result["status"] === "denied" || event.result["status"] === "invalid") totals.refusedCalls++;
      break;
    case "ended":
      totals.rung = event.rung;
      // A question at a backtest's last close never leaves, so questions count with their answers.
      if (event.adviser !== undefined) totals.decisions++;
      if (event.failure === null || isOfModel(event.failure)) totals.hasAnswered ||= event.failure === null;
      if (event.failure === null) break;
      totals.abstentions[event.failure.kind] = (totals.abstentions[event.failure.kind] ?? 0) + 1;
      totals.lastFailure = event.failure.message;
      break;
    case "outcome":
      totals.expectations += event.expectations.length;
      totals.expectationsMet += event.expectations.filter(({ isRight }) => isRight).length;
      break;
    case "fill":
  }
}
