import type { Nanos } from "../../core/units.ts";
import { NS_PER_HOUR, NS_PER_MILLISECOND, NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { ExclusionPolicy } from "../model/venue-health.ts";

/** How patient the execution is. */
export interface ExecutionPolicy extends ExclusionPolicy {
  /**
   * How long a venue has to answer before an order's fate counts as unknown and the venue is asked. Each further question
   * is given twice as long, up to the second.
   */
  readonly answerNs: Nanos;
  readonly queryNsMax: Nanos;
  /**
   * How long an order may wait to leave: for the journal, for the venue's session and for its rate limits. Later the market
   * is another one.
   */
  readonly waitNsMax: Nanos;
  /** How long a message may be on its way at the most: an order that a venue does not know after that never arrived. */
  readonly arrivalNs: Nanos;
  /** Unanswered queries before an alarm is raised. Querying continues afterwards. */
  readonly queriesUntilAlarm: number;
  /** The maximum attempts for an order that is refused with a retryable error. */
  readonly attemptsMax: number;
  readonly retryPauseNs: Nanos;
  /**
   * How far back fills are requested. Finished orders are retained twice as long, so that a repeated fill finds its
   * order.
   */
  readonly fillsNs: Nanos;
  /**
   * The same, counted back from the last reconciliation that found both sides equal. It keeps the checkpoints of a desk
   * process small. If left out, only `fillsNs` applies.
   */
  readonly settledFillsNs?: Nanos;
}

export const DEFAULT_EXECUTION_POLICY: ExecutionPolicy = {
  answerNs: NS_PER_SECOND,
  queryNsMax: 30 * NS_PER_SECOND,
  waitNsMax: 5 * NS_PER_SECOND,
  arrivalNs: 5 * NS_PER_SECOND,
  queriesUntilAlarm: 5,
  attemptsMax: 3,
  retryPauseNs: 200 * NS_PER_MILLISECOND,
  fillsNs: NS_PER_HOUR,
  failuresMax: 5,
  exclusionNs: 60 * NS_PER_SECOND,
};

export const SETTLED_FILLS_NS: Nanos = NS_PER_MINUTE;

/** For a desk whose journal has checkpoints, each of which holds every remembered order. */
export const CHECKPOINTED_EXECUTION_POLICY: ExecutionPolicy = {
  ...DEFAULT_EXECUTION_POLICY,
  settledFillsNs: SETTLED_FILLS_NS,
};
