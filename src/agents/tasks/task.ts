import type { Lots, Ticks } from "../../core/units.ts";
import type { SideName } from "../../model/side.ts";
import type { Market } from "../market.ts";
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
  /** What `info.filledShare` is a share of. An order must be filled whole; quotes need not be. */
  readonly fills?: "order" | "quotes";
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
  readonly leftover?: Leftover;
}

/** What a task in a book has yet to trade. The score values it at the mid, and the environment charges for it at the end. */
export interface Leftover {
  readonly market: Market;
  readonly side: SideName;
  readonly lots: Lots;
  /** The size of the task's usual orders. */
  readonly sliceLots: Lots;
  readonly midTicks: number;
  /** The best price for a taker on that side. */
  readonly touchTicks: Ticks;
  /** Of the learner's own last fill on that side. */
  readonly lastFillTicks: Ticks | undefined;
  /** What the task would add to its penalty if the deadline were now, in ticks times lots. */
  readonly pendingPenalty: number;
  /** The score counts ticks for each of this many lots. */
  readonly unitLots: Lots;
  /** One tick on one lot, as money. */
  readonly tickLotValue: number;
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
  /** From 0 to 1: of the order in execution, and of all the lots that an episode can quote in market making. */
  readonly filledShare?: number;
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
