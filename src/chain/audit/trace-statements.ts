import { UserError } from "../../core/errors.ts";
import type { Scope } from "./scope.ts";
import { type Node, type Program, typeOf } from "./syntax-tree.ts";
import { traceAssembly } from "./trace-assembly.ts";
import { traceCall } from "./trace-calls.ts";
import { bind, traceExpression } from "./trace-expressions.ts";
import { type History, join, Trace } from "./trace.ts";
import { FIXED_GUARD, from, merge, negate, NOTHING, type Value } from "./value.ts";

/** Internal calls are inlined, and their number can grow exponentially with their depth. */
const INLINED_CALLS_MAX = 50_000;

/**
 * Follows every path through a function of `contract`. A loop's body is followed once, and recursion not at all.
 * @throws {UserError} if the function is too large
 */
export function traceFunction(program: Program, contract: Node, entry: Node): Trace {
  const trace = new Trace(entry, contract);
  const args = entry.parameters.parameters.map(() => from("input"));
  new Activation({ program, contract, trace, stack: [], inlined: 0 }, entry, args).runFunction();
  return trace;
}

interface Context {
  readonly program: Program;
  readonly contract: Node;
  readonly trace: Trace;
  readonly stack: Node[];
  inlined: number;
}

class Activation implements Scope {
  readonly program: Program;
  readonly trace: Trace;
  readonly locals = new Map<number, Value>();
  private readonly context: Context;
  private readonly definition: Node;
  /** What `_` stands for in a modifier. */
  private readonly placeholder: (() => void) | undefined;
  /** A finding in a library or a dependency is reported where that is called. */
  private readonly isReported: boolean;
  private result = NOTHING;
  private returned: History | undefined;
  private leftLoop: History | undefined;

  constructor(context: Context, definition: Node, args: readonly Value[], placeholder?: () => void) {
    const { program } = context;
    this.context = context;
    this.program = program;
    this.trace = context.trace;
    this.definition = definition;
    this.placeholder = placeholder;
    this.isReported =
      program.unitOf(definition).isAudited && program.node(definition.scope)?.contractKind !== "library";
    for (const [index, parameter] of definition.parameters.parameters.entries())
      bind(this, parameter, args[index] ?? NOTHING);
  }

  runFunction(): Value {
    this.context.stack.push(this.definition);
    this.runModifiers(this.definition.modifiers ?? []);
    this.context.stack.pop();
    const named = this.definition.returnParameters?.parameters ?? [];
    return merge(this.result, ...named.map(({ id }) => this.locals.get(id) ?? NOTHING));
  }

  invoke(declared: Node, callee: Node, args: readonly Value[]): Value {
    const { context, program } = this;
    const isSuper = callee.nodeType === "MemberAccess" && callee.expression.name === "super";
    const isVirtual = isSuper || callee.nodeType === "Identifier";
    const target = isVirtual
      ? program.overrideOf(declared, context.contract, isSuper ? this.definition.scope : undefined)
      : declared;
    const isArithmetic =
      target.stateMutability === "pure" &&
      /^t_u?int\d+$/.test(target.returnParameters?.parameters.map(typeOf).join() ?? "");
    if (isArithmetic || context.stack.includes(target)) return merge(...args);
    if (++context.inlined > INLINED_CALLS_MAX) {
      throw new UserError(`${this.trace.name} makes more than ${INLINED_CALLS_MAX} internal calls, too many to follow`);
    }
    return new Activation(context, target, args).runFunction();
  }

  run(node: Node | null | undefined): Value {
    if (!node || this.trace.history === undefined) return NOTHING;
    const outer = this.trace.site;
    if (this.isReported) this.trace.site = node;
    const value = this.step(node) ?? NOTHING;
    this.trace.site = outer;
    return value;
  }

  private runModifiers([first, ...rest]: readonly Node[]): void {
    if (first === undefined) return this.runBody();
    const declared = this.program.node(first.modifierName.referencedDeclaration);
    if (declared?.nodeType !== "ModifierDefinition") return this.runModifiers(rest);
    const isLibrary = this.program.node(this.definition.scope)?.contractKind === "library";
    const modifier = isLibrary ? declared : this.program.overrideOf(declared, this.context.contract);
    const args = (first.arguments ?? []).map((argument) => this.run(argument));
    new Activation(this.context, modifier, args, () => this.runModifiers(rest)).runBody();
  }

  private runBody(): void {
    const { body, returnParameters } = this.definition;
    // An abstract hook such as `_authorizeUpgrade` may check the caller. The contract that implements it will show.
    if (!body && !returnParameters?.parameters.length) this.trace.assume({ ...NOTHING, ifTrue: [FIXED_GUARD] });
    this.run(body);
    this.trace.history = join(this.trace.history, this.returned);
  }

  private step(node: Node): Value | undefined {
    const { trace } = this;
    switch (node.nodeType) {
      case "Block":
      case "UncheckedBlock":
        for (const statement of node.statements) this.run(statement);
        break;
      case "IfStatement":
      case "Conditional":
        return this.branch(node);
      case "ForStatement":
      case "WhileStatement":
      case "DoWhileStatement":
        this.loop(node);
        break;
      case "TryStatement":
        this.run(node.externalCall);
        this.either(
          node.clauses.map(
            ({ block }) =>
              () =>
                this.run(block),
          ),
        );
        break;
      case "Break":
      case "Continue":
        this.leftLoop = join(this.leftLoop, trace.history);
        trace.history = undefined;
        break;
      case "Return":
        // `if (caller == owner) return true` hands the check on to the function's caller.
        this.result = merge(this.result, this.run(node.expression), {
          ...NOTHING,
          ifTrue: node.expression?.value === "true" ? trace.all.guards : [],
        });
        this.returned = join(this.returned, trace.history);
        trace.history = undefined;
        break;
      case "RevertStatement":
      case "Throw":
        trace.history = undefined;
        break;
      case "PlaceholderStatement":
        this.placeholder?.();
        break;
      case "VariableDeclarationStatement": {
        const value = this.run(node.initialValue);
        for (const declaration of node.declarations) if (declaration !== null) bind(this, declaration, value);
        break;
      }
      case "InlineAssembly":
        traceAssembly(this, node);
        break;
      case "FunctionCall":
        return traceCall(this, node);
      default:
        return traceExpression(this, node);
    }
    return undefined;
  }

  private branch(node: Node): Value {
    const condition = this.run(node.condition);
    const arm = (assumed: Value, body: Node | null | undefined) => (): Value => {
      this.trace.assume(assumed);
      return this.run(body);
    };
    return this.either([
      arm(condition, node.trueBody ?? node.trueExpression),
      arm(negate(condition), node.falseBody ?? node.falseExpression),
    ]);
  }

  private either(arms: readonly (() => Value)[]): Value {
    const start = this.trace.history;
    let end: History | undefined;
    const values = arms.map((arm) => {
      this.trace.history = start;
      const value = arm();
      end = join(end, this.trace.history);
      return value;
    });
    this.trace.history = end;
    return merge(...values);
  }

  private loop(node: Node): void {
    const outer = this.leftLoop;
    this.leftLoop = undefined;
    this.run(node.initializationExpression);
    this.run(node.condition);
    const skipped = this.trace.history;
    this.run(node.body);
    // The body is taken to run, so that a loop over signatures counts as a guard.
    this.trace.history = join(this.trace.history, this.leftLoop) ?? skipped;
    this.leftLoop = outer;
  }
}
