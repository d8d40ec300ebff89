import type { Limits } from "./limits.ts";
import type { ScopeKind } from "./scope-kind.ts";
import type { About } from "./agent-names.ts";

/** The subject of a limit: a set of agents and markets. */
export interface Scope extends About {
  readonly kind: ScopeKind;
  readonly name: string;
  /** What people call it, where that is not its name. */
  readonly title?: string;
  /** Its number among all scopes: where what is counted for it stands. */
  readonly number: number;
  /** Whose positions count: a row of `Exposure`. */
  readonly row: number;
  /** The markets that it covers. */
  readonly markets: readonly number[];
  limits: Limits;
}
