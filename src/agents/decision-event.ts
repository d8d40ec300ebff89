import type { Nanos } from "../core/units.ts";
import type { HistoryStamp } from "./ai/history.ts";
import type { Lesson } from "./ai/settings.ts";

/** One step of a decision. Steps are recorded as they happen, so that a decision that was cut off is on record too. */
export type DecisionEvent = DecisionStep & {
  /** The agent's name and the millisecond at which the decision began. */
  readonly decision: string;
  readonly agent: string;
  /** Set if the decision is a strategy's question to this adviser. */
  readonly adviser?: string;
  readonly atNs: Nanos;
};

export type DecisionStep = DecisionBegun | ModelAsked | ToolCalled | DecisionEnded | OrderFilled | DecisionScored;

/** A JSON object as a model reads it: decimal strings, and units in the names. */
export type Facts = Readonly<Record<string, unknown>>;

export interface DecisionBegun {
  readonly kind: "begun";
  /** The time as people read it. */
  readonly time: string;
  readonly model: string;
  /** Whether a script answered in a model's place, or an adviser has no model. */
  readonly isStandIn: boolean;
  /** Left out unless the market is a recording. */
  readonly history?: HistoryStamp;
  readonly wokenBy: readonly string[];
  readonly snapshot: Facts;
  /** What the news reader was given. The first request of the decision is then the reader's. */
  readonly outsideTexts?: readonly string[];
  /** Of the system prompt and the tools. */
  readonly promptHash: string;
  /** An adviser's, with the first question after each start. */
  readonly prompt?: string;
  /** That of a question to an adviser. */
  readonly tag?: string;
}

export interface ModelAsked {
  readonly kind: "request";
  readonly latencyNs: Nanos;
  readonly tokens: number;
  readonly costMicroUsd: number;
  /** The cost is then 0. */
  readonly isPriceUnknown?: true;
  /** Of an adviser: its server has not said what the request took, so the most is counted. */
  readonly isWorstCase?: true;
  /** The reply, or the message of the failure. */
  readonly text: string;
  readonly failure: string | null;
  /** With a failure: the start of what the model has written. */
  readonly said?: string;
  /** Of an AI trader: the reply had nothing to use, although the decision may have gone on. */
  readonly isUnusable?: true;
  /** In a backtest: how long the model took by the wall clock, when the answer was bought. */
  readonly tookMs?: number;
}

export interface ToolCalled {
  readonly kind: "call";
  readonly tool: string;
  readonly input: unknown;
  readonly result: Facts;
}

/** A model's account of a decision. */
export interface Conclusion {
  readonly observation: string;
  readonly reason: string;
  readonly expectations: readonly { readonly symbol: string; readonly direction: Direction }[];
}

export type Direction = "up" | "down" | "flat";

/** How far an agent has withdrawn because its model fails. */
export type Rung = "normal" | "abstain" | "noEntries" | "close";

/** How an agent's model is doing, for alerts and metrics. */
export interface ModelStanding {
  rung: Rung;
  /** The latest. */
  failure: string;
  /** What is spent of today's budget, from 0 to 1. */
  budgetShare: number;
  /** Whether that is the share of a cap over all days instead. */
  isOfCap?: boolean;
  /** When a decision last had to wait for the budget. */
  pacedNs: Nanos;
}

export interface DecisionEnded {
  readonly kind: "ended";
  /** Null if the agent abstained. */
  readonly conclusion: Conclusion | null;
  readonly failure: { readonly kind: string; readonly message: string } | null;
  readonly rung: Rung;
  /** All lessons of the agent, after a start and after each review. */
  readonly lessons?: readonly Lesson[];
  /** What the strategy got from its adviser. After a failure, that is `otherwise`. */
  readonly answer?: Readonly<Record<string, number | boolean | string>>;
}

/** A fill of one of the decision's orders, or of the exits that it set. */
export interface OrderFilled {
  readonly kind: "fill";
  readonly symbol: string;
  readonly side: string;
  readonly quantity: string;
  readonly price: string;
  readonly isExit: boolean;
  /** After an adviser's answer: which exit it was, such as `stop`. */
  readonly exit?: string;
}

/** What had come of a decision at its horizon. */
export interface DecisionScored {
  readonly kind: "outcome";
  /** The result of the lots that the decision opened, after fees. */
  readonly profit: string;
  readonly expectations: readonly {
    readonly symbol: string;
    readonly direction: Direction;
    readonly moveBps: number;
    readonly isRight: boolean;
  }[];
}
