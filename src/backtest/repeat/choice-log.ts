// What one run has decided, in a form that can be held against another run.
import type { AnswerValues } from "../../agents/advice/adviser.ts";
import type { DecisionEvent } from "../../agents/decision-event.ts";
import type { OrderRequest } from "../../agents/order-request.ts";
import type { Answer } from "../../agents/port.ts";
import { exactJson } from "../../core/exact-json.ts";
import { Side } from "../../model/side.ts";
import type { NamedAdviser } from "../advice/advised.ts";

/** What a strategy got from an adviser. */
export interface Advised {
  /** The answer without its free text, as JSON. */
  readonly fields: string;
  readonly hasFailed: boolean;
}

/** A question whose answer has no schema. What was decided shows in the agent's orders up to its next question. */
export interface Turn {
  readonly agent: string;
  readonly timeMs: number;
  /** By symbol, as the question was asked: negative if short, and in the unit of the orders. A flat market is left out. */
  readonly positions: ReadonlyMap<string, number>;
  /** By symbol: the sizes of its orders, summed for each side. */
  readonly orders: Map<string, Record<"buy" | "sell", number>>;
  hasFailed: boolean;
  /** Of a service: its requests and its answers, as JSON. The answers lack their free text. */
  readonly requests: string[];
  readonly verdicts: string[];
}

interface ChosenOrder {
  readonly symbol: string;
  readonly side: "buy" | "sell";
  readonly size: number;
}

/** Listens to one backtest. */
export class ChoiceLog {
  /** By agent, adviser, time, tag and number among those. */
  readonly advice = new Map<string, Advised>();
  /** By agent and time. */
  readonly turns = new Map<string, Turn>();
  readonly #latestTurns = new Map<string, Turn>();
  /** The key in `advice` of each open question, by its name in the record of decisions. */
  readonly #openKeys = new Map<string, string>();
  readonly #counts = new Map<string, number>();
  /** By adviser: its fields that are not free text. */
  readonly #decidingFields = new Map<string, Set<string>>();
  /** Whether all advisers answer in free text alone. Only the orders then show what was decided. */
  readonly #isAllText: boolean;

  constructor(advisers: readonly NamedAdviser[]) {
    for (const { adviser } of advisers) {
      const earlier = this.#decidingFields.get(adviser.name) ?? [];
      this.#decidingFields.set(adviser.name, new Set([...earlier, ...decidingFieldsOf(adviser.answerSchema)]));
    }
    this.#isAllText = this.#decidingFields.values().every(({ size }) => size === 0);
  }

  /** An agent asks a service, or an AI trader asks its model. */
  onAsk(agent: string, timeMs: number, positions: Turn["positions"]): void {
    const key = `${agent} ${timeMs}`;
    const turn = this.turns.get(key) ?? {
      agent,
      timeMs,
      positions,
      orders: new Map(),
      hasFailed: false,
      requests: [],
      verdicts: [],
    };
    this.turns.set(key, turn);
    this.#latestTurns.set(agent, turn);
  }

  /** A service has answered a question of the agent's latest turn. */
  onServiceAnswer(agent: string, request: unknown, { answer, error }: Answer): void {
    if (error !== undefined) this.onFailure(agent);
    const turn = this.#latestTurns.get(agent);
    turn?.requests.push(exactJson(request ?? null));
    turn?.verdicts.push(...decidingValuesOf(answer));
  }

  /** The agent's latest question has had no usable answer. */
  onFailure(agent: string): void {
    const turn = this.#latestTurns.get(agent);
    if (turn !== undefined) turn.hasFailed = true;
  }

  onRequest(agent: string, symbol: string, request: OrderRequest): void {
    this.onOrder(agent, { symbol, side: request.side === Side.buy ? "buy" : "sell", size: sizeOf(request) });
  }

  onClose(agent: string, symbol: string): void {
    const held = this.#latestTurns.get(agent)?.positions.get(symbol);
    if (held !== undefined) this.onOrder(agent, { symbol, side: held > 0 ? "sell" : "buy", size: Math.abs(held) });
  }

  onOrder(agent: string, { symbol, side, size }: ChosenOrder): void {
    const turn = this.#latestTurns.get(agent);
    if (turn === undefined) return;
    const sizes = turn.orders.get(symbol) ?? { buy: 0, sell: 0 };
    sizes[side] += size;
    turn.orders.set(symbol, sizes);
  }

  /** @param positionsNow tells what the asking agent holds */
  onAdvice(event: DecisionEvent, positionsNow: () => Turn["positions"]): void {
    const { agent, adviser = "", decision } = event;
    // The host tells of the questions to services.
    if (!this.#decidingFields.has(adviser)) return;
    if (event.kind === "begun" && this.#isAllText) this.onAsk(agent, Date.parse(event.time), positionsNow());
    if (event.kind === "ended" && event.failure !== null && this.#isAllText) this.onFailure(agent);
    const deciding = this.#decidingFields.get(adviser);
    if (deciding === undefined || deciding.size === 0) return;
    if (event.kind === "begun") {
      const moment = JSON.stringify([agent, adviser, event.time, event.tag]);
      const count = (this.#counts.get(moment) ?? 0) + 1;
      this.#counts.set(moment, count);
      this.#openKeys.set(decision, `${moment} ${count}`);
    }
    const key = this.#openKeys.get(decision);
    if (event.kind !== "ended" || key === undefined) return;
    this.#openKeys.delete(decision);
    this.advice.set(key, { fields: fieldsText(event.answer ?? {}, deciding), hasFailed: event.failure !== null });
  }
}

function decidingFieldsOf(answerSchema: NamedAdviser["adviser"]["answerSchema"]): string[] {
  const fields = answerSchema["properties"] as Readonly<Record<string, { readonly type: string }>>;
  return Object.keys(fields).filter((name) => fields[name].type !== "string" || "enum" in fields[name]);
}

/** The numbers, truth values and single words of an answer that has no schema. */
function decidingValuesOf(answer: unknown): string[] {
  if (typeof answer === "object" && answer !== null) return Object.values(answer).flatMap(decidingValuesOf);
  const isText = typeof answer === "string" && !/^\S+$/.test(answer.trim());
  return isText || answer === undefined ? [] : [exactJson(answer)];
}

function fieldsText(answer: AnswerValues, names: ReadonlySet<string>): string {
  return JSON.stringify(Array.from(names, (name) => answer[name]));
}

/** In lots, or as the share of equity that the order's rule of sizing names. */
function sizeOf({ size, qtyLots }: OrderRequest): number {
  if (size === undefined) return qtyLots;
  if (size.kind === "fixedFraction") return size.fraction;
  return size.kind === "kelly" ? size.fractionMax : size.dailyVolatility;
}
