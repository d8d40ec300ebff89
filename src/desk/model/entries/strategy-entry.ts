import type { Nanos, Units } from "../../../core/units.ts";
import type { StrategyState } from "../strategy-state.ts";
import type { SwitchReason } from "../switch-reason.ts";

/** A strategy switch as journaled: its author, state, time and reason. */
export interface StrategyEntry {
  readonly kind: "strategySwitched";
  readonly strategy: string;
  readonly to: StrategyState;
  readonly by: string;
  readonly reason: SwitchReason;
  /** The failed criterion's limit and measured value; 0 for a requested switch. */
  readonly limit: number;
  readonly found: number;
  readonly atNs: Nanos;
  /** The strategy's real profit at that time. */
  readonly profitUnits: Units;
}
