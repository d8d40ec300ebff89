import type { Nanos } from "../../core/units.ts";

/** Stands between an agent's calls and the run. */
export interface Gate {
  /** Makes a call that changes the run. */
  action<Result>(call: () => Result): Result;
  /** Makes a call that only reads. */
  query<Result>(call: () => Result): Result;
  /** Both throw if the agent takes more than its share. */
  onQuestion(): void;
  onDeskTime(durationNs: Nanos): void;
}
