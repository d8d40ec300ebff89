import type { Nanos } from "../core/units.ts";

export type LogSource = "venue" | "delivery" | "desk";

/** What of a log is wanted. What is left out lets everything pass; of a list, one of its members must apply. */
export interface LogQuery {
  /** From this time on, and before that one. */
  readonly fromNs?: Nanos | undefined;
  readonly toNs?: Nanos | undefined;
  /** Names of agents. A trade is of its taker and its maker, a message of its sender and its receiver. */
  readonly agents?: readonly string[] | undefined;
  readonly instruments?: readonly string[] | undefined;
  readonly venues?: readonly string[] | undefined;
  readonly kinds?: readonly string[] | undefined;
  readonly source?: LogSource | undefined;
}
