import type { Nanos, Units } from "../../../core/units.ts";
import type { ScopeKind } from "../scope-kind.ts";
import type { KillGrade } from "../kill-grade.ts";

/** Journal entries of the kill switch and the circuit breakers. */
export type KillEntry =
  | {
      readonly kind: "killEngaged";
      readonly scope: ScopeKind;
      readonly name: string;
      readonly grade: KillGrade;
      readonly by: string;
      readonly atNs: Nanos;
      readonly orders: readonly number[];
    }
  | {
      readonly kind: "killReleased";
      readonly scope: ScopeKind;
      readonly name: string;
      /** Releases only this source's kills; all kills at the scope if undefined. */
      readonly by: string | undefined;
      /** Set if a person has released that source's kill of this grade, and no other. */
      readonly grade?: KillGrade | undefined;
    }
  /** When halts have lately ended by themselves. */
  | { readonly kind: "recoveriesKept"; readonly timesNs: readonly Nanos[] }
  /** The drawdown from which the breaker of a scope and grade counts after a release. */
  | {
      readonly kind: "drawdownForgiven";
      readonly scope: ScopeKind;
      readonly name: string;
      readonly grade: KillGrade;
      readonly units: Units;
    };
