import type { Node, Program } from "./syntax-tree.ts";
import type { Trace } from "./trace.ts";
import type { Value } from "./value.ts";

/** One activation of a function or a modifier, as expressions see it. */
export interface Scope {
  readonly program: Program;
  readonly trace: Trace;
  /** By the id of their declaration. */
  readonly locals: Map<number, Value>;
  /** Traces a statement or an expression. */
  run(node: Node | null | undefined): Value;
  /** Traces an internal call. `callee` is the expression that names the function. */
  invoke(declared: Node, callee: Node, args: readonly Value[]): Value;
}
