// The parts of a strategy's question to an adviser, for the terminal and the dashboard.
import type { ToolCalled } from "../../agents/decision-event.ts";
import type { DecisionRecord } from "./decision-record.ts";

/** Where the instructions begin that every adviser gets. */
const COMMON_PART = "\n\nThe next message holds the facts";
const REFUSALS: ReadonlySet<string> = new Set(["cut", "denied", "rejected"]);

/** An order that `onAnswer` has sent, or what has become of one. */
export interface OrderStep {
  readonly orderId: number;
  /** `sent`, `cut`, or how it has ended unfilled. */
  readonly status: string;
  readonly symbol: string;
  readonly side: string;
  readonly orderType?: string;
  readonly qty?: number;
  readonly price?: number;
  readonly tag?: string;
  readonly reason?: string;
}

export function orderStepOf({ input, result }: ToolCalled): OrderStep {
  return { ...(input as OrderStep), ...result };
}

/** Empty for an AI trader's decision. */
export function orderSteps({ adviser, calls }: DecisionRecord): OrderStep[] {
  return adviser === undefined ? [] : calls.map((call) => orderStepOf(call));
}

export function isRefusal({ status }: OrderStep): boolean {
  return REFUSALS.has(status);
}

export function orderStepText({ status, symbol, side, orderType, qty, price, tag, reason }: OrderStep): string {
  if (status === "cut") return `${side} ${symbol} was cut to ${qty}`;
  if (status !== "sent") return `${side} ${symbol} ${status}${reason ? `: ${reason}` : ""}`;
  const amount = qty === undefined ? symbol : `${qty} ${symbol}`;
  const terms = price === undefined ? orderType : `${orderType} ${price}`;
  return `${side} ${amount}, ${terms}${tag === undefined ? "" : `, tag ${JSON.stringify(tag)}`}`;
}

/** The prompt as the strategy has it. */
export function ownPrompt({ prompt = "" }: DecisionRecord): string {
  const end = prompt.lastIndexOf(COMMON_PART);
  return end < 0 ? prompt : prompt.slice(0, end);
}

/** What the model has said, if that came too late, did not fit, or answered a cut prompt. */
export function unusedReply({ failure, requests }: DecisionRecord): string | undefined {
  if (failure === null) return undefined;
  return requests.at(-1)?.said ?? requests.findLast((request) => request.failure === null)?.text;
}

/** The Unix time of one of a question's steps. */
export function unixMsOf({ time, atNs }: DecisionRecord, step: { readonly atNs: number }): number {
  return Date.parse(time) + Math.round((step.atNs - atNs) / 1e6);
}

/** Whether a fact is a list from `indicators.texts`, with something in it. */
export function isTextList(fact: unknown): fact is readonly { readonly text: string; readonly ageMs: number }[] {
  const isText = (item: unknown): boolean => {
    const { text, ageMs, ...rest } = Object(item) as Record<string, unknown>;
    return typeof text === "string" && typeof ageMs === "number" && ageMs >= 0 && Object.keys(rest).length === 0;
  };
  return Array.isArray(fact) && fact.length > 0 && fact.every(isText);
}

/** Like JSON, without its quotes. */
export function valueText(value: unknown): string {
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(valueText).join(", ")}]`;
  const fields = Object.entries(value).map(([name, part]) => `${name}: ${valueText(part)}`);
  return `{${fields.join(", ")}}`;
}
