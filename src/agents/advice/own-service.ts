// A strategy's own functions that run outside of it. Its questions to them go the way of those to advisers: the warm-up asks
// none, each gets one answer also after a restart, and its cost, answer and orders are recorded.
import { exactJson } from "../../core/exact-json.ts";
import { structuredProblem } from "../../model/structured.ts";
import { type Bill, expenseOf } from "../ai/model-budget.ts";
import type { AdvicePort } from "./advice-port.ts";
import type { AdviceRecord } from "./advice-record.ts";
import type { AnswerValues } from "./adviser.ts";
import { shortfallOf } from "./model-line.ts";
import type { Outcome, Terms } from "./question.ts";

/** Stands in the record of decisions where an adviser has the name of its model. */
export const OWN_FUNCTION = "your function";

/** One entry of a file's `export const services`, if it is more than the function alone. */
export interface ServiceTerms {
  readonly call: (request: never, signal: AbortSignal) => unknown;
  /** The answer that holds if the function throws, takes too long, or returns what JSON cannot hold. */
  readonly otherwise?: unknown;
  /** Such as "20m". The default is an hour. */
  readonly timeout?: string;
  /** What one question costs at most. It counts towards `--max-cost` and the day's budget, and is taken from the profit. */
  readonly costUsd?: number;
}

/** A service whose declaration has been checked. */
export interface LoadedService {
  readonly name: string;
  /** What the run knows it by. All services of a file in Python share one address, and get their name with the request. */
  readonly address: string;
  readonly otherwise: unknown;
  readonly timeoutNs: number;
  /** Undefined if it has not been stated. */
  readonly costMicroUsd: number | undefined;
}

/** What goes to an address that several services share. */
export interface NamedRequest extends Pick<LoadedService, "name" | "timeoutNs"> {
  readonly request: unknown;
}

export function requestAt({ name, address, timeoutNs }: LoadedService, request: unknown): unknown {
  return address === name ? request : ({ name, timeoutNs, request } satisfies NamedRequest);
}

/** A copy, since the question leaves only once its handler has returned. @throws {TypeError} */
export function serviceRequestOf(request: unknown): Pick<Terms, "facts" | "request"> {
  const problem = structuredProblem({ request });
  if (problem !== undefined) throw new TypeError(`ask: ${problem}`);
  return { facts: exactJson(request ?? {}), request: structuredClone(request) };
}

interface ServiceCall {
  readonly service: LoadedService;
  readonly terms: Terms;
  readonly port: AdvicePort;
  readonly record: AdviceRecord;
  readonly done: (outcome: Outcome) => void;
}

/** Asks once. The stated cost is paid in advance, and also if the function fails, since it may have spent it by then. */
export function callService({ service, terms, port, record, done }: ServiceCall): void {
  const { payer } = port;
  const bill: Bill = { tokens: 0, microUsd: service.costMicroUsd };
  const expense = expenseOf(bill, payer.spentToday().day, payer.budget);
  const isPaid = expense.millionths > 0;
  const failure = port.serviceRefusal?.() ?? (isPaid ? shortfallOf(payer, expense) : undefined);
  if (failure !== undefined) return done({ failure });

  const askedNs = port.nowNs();
  if (isPaid) payer.reserve(expense);
  const release = isPaid ? port.countOpen?.(service.name, bill) : undefined;
  return port.askService(service, terms, ({ answer, error }) => {
    release?.();
    if (isPaid) payer.settle(expense, expense);
    const outcome: Outcome =
      error === undefined ? { returned: answer } : { failure: { kind: "serviceFailed", message: error } };
    record.onServiceAnswer({ decision: terms.decision, adviser: service.name }, outcome, bill, port.nowNs() - askedNs);
    done(outcome);
  });
}

/** A service may answer with any JSON, and the record of decisions shows named numbers and texts. */
export function shownValues(answer: unknown): AnswerValues {
  const hasFields = typeof answer === "object" && answer !== null && !Array.isArray(answer);
  const shown = (value: unknown): AnswerValues[string] =>
    typeof value === "number" || typeof value === "string" || typeof value === "boolean"
      ? value
      : exactJson(value ?? null);
  const fields = Object.entries(hasFields ? answer : { answer });
  return Object.fromEntries(fields.map(([name, value]) => [name, shown(value)]));
}
