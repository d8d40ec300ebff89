import type { Limits } from "./limits.ts";
import type { ScopeKind } from "./scope-kind.ts";

/** The subject of a limit: a set of agents and markets. */
export interface Scope {
  readonly kind: ScopeKind;
  readonly name: string;
  /** Its number among all scopes: where what is counted for it stands. */
  readonly number: number;
  /** Whose positions count: a row of `Exposure`. */
  readonly row: number;
  /** The markets that it covers. */
  readonly markets: readonly number[];
  limits: Limits;
}
