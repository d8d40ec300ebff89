// A swarm's backtest after its last close.
import type { BacktestOptions, BacktestRecord } from "../backtest-record.ts";
import type { SwarmPlan } from "./member-options.ts";
import type { MemberRun } from "./member-run.ts";
import type { Transfer } from "./rebalancer.ts";
import type { SwarmImpact } from "./swarm-impact.ts";

/** What the swarm itself has done. */
export interface SwarmEvents {
  readonly transfers: readonly Transfer[];
  readonly rebalancings: number;
  readonly lossLimitsReached: number;
}

export interface PlayedSwarm {
  readonly options: BacktestOptions;
  readonly plan: SwarmPlan;
  /** In the order of their names. */
  readonly runs: readonly MemberRun[];
  readonly events: SwarmEvents;
  /** Undefined unless the members have shared one. */
  readonly impact: SwarmImpact | undefined;
}

export interface FinishedMember {
  readonly run: MemberRun;
  readonly record: BacktestRecord;
}
