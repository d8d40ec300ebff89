import type { OwnHandlers, OwnSetup } from "../define-agent.ts";
import type { OrderEvent, RunningAgent } from "../port.ts";
import type { BarSettings } from "../strategy/bar-settings.ts";
import type { Action, ActionSpace } from "./action-space.ts";

/** Each observed number is clipped to this size. */
export const OBSERVATION_MAX = 5;

/** A problem for reinforcement learning. The same agent observes and acts in training, in evaluation and on paper. */
export interface Task {
  /** With all defaults filled in, as a policy's file keeps them. */
  readonly settings: { readonly task: string } & Readonly<Record<string, unknown>>;
  readonly observations: readonly string[];
  readonly actions: ActionSpace;
  readonly rewardUnit: string;
  /** The simple rules that a learner should beat, the usual one first. */
  readonly baselines: Readonly<Record<string, Policy>>;
  readonly bars?: BarSettings;
  create(setup: TaskSetup, decide: Decide): TaskHandlers;
}

/** An environment names the time of the first decision. */
export type TaskSetup = OwnSetup<{ readonly startNs?: number }>;

export interface TaskHandlers extends OwnHandlers<Record<string, unknown>> {
  readonly act: (agent: RunningAgent, action: Action) => void;
}

/** Leads to a call of `act`, unless the view is terminal. */
export type Decide = (agent: RunningAgent, view: View) => void;

export type Policy = (observation: readonly number[]) => Action;

/** What a learner is shown before a decision, or at the end. */
export interface View {
  readonly observation: readonly number[];
  /** The sum of the episode's rewards so far. */
  readonly score: number;
  readonly isTerminal: boolean;
  readonly info: TaskInfo;
}

/** Money counts from the episode's start. */
export interface TaskInfo {
  /** After fees, with the position valued at the mid or the close. */
  readonly profit: number;
  readonly fees: number;
  /** The profit of trading everything at the first mid. Only execution is measured against it. */
  readonly benchmark: number;
  readonly penalty: number;
  /** In lots, for a task with one market. */
  readonly position?: number;
  /** On candles: the close that was observed, in Unix milliseconds. */
  readonly timeMs?: number;
  /** Why orders were denied or rejected since the last view. */
  readonly denied: readonly string[];
}

/** Rounds to float32, so that a policy gets the same bits in Node as in Python. */
export function observed(value: number): number {
  return Math.fround(Math.max(-OBSERVATION_MAX, Math.min(OBSERVATION_MAX, value))) || 0;
}

export function isRefusal({ status }: OrderEvent): boolean {
  return status === "denied" || status === "rejected";
}
