import type { Nanos } from "../../core/units.ts";
import type { ModelSettings } from "../ai/settings.ts";
import type { DecisionEnded } from "../decision-event.ts";
import type { AnswerValues, LoadedAdviser } from "./adviser.ts";
import type { LoadedService } from "./own-service.ts";

export interface Failure {
  readonly kind: string;
  readonly message: string;
}

/** The model's answer, what a service has returned, or why `otherwise` holds. */
export type Outcome =
  | { readonly answer: AnswerValues }
  | { readonly returned: unknown }
  | { readonly failure: Failure };

/** Whom a strategy can ask. */
export type Answerer = LoadedAdviser | LoadedService;

export function isService(answerer: Answerer): answerer is LoadedService {
  return "address" in answerer;
}

export function outcomeOfStep({ failure, answer = {} }: DecisionEnded): Outcome {
  return failure === null ? { answer } : { failure };
}

export interface Question {
  readonly number: number;
  readonly adviser: Answerer;
  readonly tag: string | undefined;
  /** How many answers in a row have led to it. */
  readonly depth: number;
  /** Undefined if it was asked with orders off, or by an earlier life. It then reaches no model and no record. */
  readonly terms: Terms | undefined;
  outcome: Outcome | undefined;
}

export interface Terms {
  /** Its name in the record. */
  readonly decision: string;
  /** The handler that has asked, or the decision whose answer has led to it. */
  readonly cause: string;
  readonly model: ModelSettings | undefined;
  /** As JSON. */
  readonly facts: string;
  /** The same as a value, for a service. */
  readonly request?: unknown;
  readonly latencyNs: Nanos | undefined;
  readonly deadlineNs: Nanos;
  /** Set if it goes back to a close. Its answer must then come before the next one. */
  readonly round: Round | undefined;
}

/** The time between two closes. */
export interface Round {
  readonly nextCloseMs: number;
  readonly endNs: Nanos;
}

export const WARMING_UP: Failure = { kind: "warmingUp", message: "nobody is asked while orders are off" };
export const NO_MODEL: Failure = { kind: "noModel", message: "there is no model: name one with --model" };
export const HALTED: Failure = { kind: "halted", message: "no model is asked while trading is halted" };
export const RESTARTED: Failure = { kind: "restarted", message: "the strategy was restarted before the answer came" };
export const BAR_IS_OVER: Failure = { kind: "tooSlow", message: "no answer before the next bar closed" };

/** Whether a failure is of the model or its budget. In the other cases nobody wanted to ask it. */
export function isOfModel({ kind }: Pick<Failure, "kind">): boolean {
  return kind !== NO_MODEL.kind && kind !== HALTED.kind;
}

/** NaN, as of an indicator without a value, becomes null. @throws {TypeError} for what JSON would lose */
export function factsText(facts: unknown): string {
  return JSON.stringify(facts ?? {}, (name, value: unknown) => {
    if (ArrayBuffer.isView(value)) return Array.from(value as Float64Array);
    const kind = typeof value === "object" && value !== null ? lostKindOf(value) : typeof value;
    if (kind === undefined || ["string", "number", "boolean", "undefined", "object"].includes(kind)) return value;
    throw new TypeError(`ask: ${name || "facts"}: expected plain data, such as rsi.value or a list, found a ${kind}`);
  });
}

function lostKindOf(value: object): string | undefined {
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = Array.isArray(value) || prototype === Object.prototype || prototype === null;
  return isPlain ? undefined : value.constructor.name;
}
