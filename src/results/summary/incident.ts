import type { Nanos } from "../../core/units.ts";

/** A halt or a fault. Times count from the run's start. */
export interface Incident {
  /** The kind of fault, or the reason for the halt. */
  readonly name: string;
  readonly fromNs: Nanos;
  /** Null if it lasted to the end. */
  readonly untilNs: Nanos | null;
  /** What was halted; left out if it concerns all venues, or all symbols. */
  readonly venue?: string;
  readonly symbol?: string;
  readonly cause: string;
  /** Actors by name, or counted by group. */
  readonly hit: readonly string[];
  readonly changes: readonly string[];
}
