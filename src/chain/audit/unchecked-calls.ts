import type { Report } from "./finding.ts";
import { calleeOf, descendants, type Node, offsetOf, typeOf } from "./syntax-tree.ts";

const TOKEN_METHODS = new Set(["transfer", "transferFrom"]);

/** Reports calls that signal failure by returning false, where that result is dropped or never read. */
export function checkCallResults(file: Node, report: Report): void {
  for (const definition of descendants(file)) {
    if (!/^(Function|Modifier)Definition$/.test(definition.nodeType)) continue;
    const nodes = descendants(definition);
    for (const statement of nodes) {
      const [call, variable] = callAndVariable(statement);
      if (call?.nodeType !== "FunctionCall") continue;
      const { kind, node, options } = calleeOf(call);
      const isToken = kind === "external" && TOKEN_METHODS.has(node.memberName ?? "") && typeOf(call) === "t_bool";
      if (!isToken && kind !== "send" && !kind.startsWith("bare")) continue;
      if (variable && isRead(variable, statement, definition, nodes)) continue;
      const consequence = isToken ? "some tokens return false instead of reverting" : "execution continues if it fails";
      const severity = kind === "send" || options["value"] !== undefined ? "high" : "medium";
      report(call, "unchecked-call", severity, `the result of ${node.memberName}() is never checked; ${consequence}`);
    }
  }
}

/** A statement's expression, and the variable that receives its first result. */
function callAndVariable(statement: Node): (Node | null | undefined)[] {
  if (statement.nodeType === "VariableDeclarationStatement") return [statement.initialValue, statement.declarations[0]];
  if (statement.nodeType !== "ExpressionStatement") return [];
  const { expression } = statement;
  return expression.nodeType === "Assignment" ? [expression.rightHandSide, firstTarget(expression)] : [expression];
}

function firstTarget({ leftHandSide }: Node): Node | null {
  return leftHandSide.components === undefined ? leftHandSide : leftHandSide.components[0];
}

function isRead(variable: Node, statement: Node, definition: Node, nodes: readonly Node[]): boolean {
  const id = variable.referencedDeclaration ?? variable.id;
  const isLocal = nodes.some((node) => node.id === id && node.nodeType === "VariableDeclaration");
  if (!isLocal || definition.returnParameters?.parameters.some((parameter) => parameter.id === id)) return true;
  const targets = nodes.filter(({ nodeType }) => nodeType === "Assignment").map(firstTarget);
  // Only a later statement of the same block is sure to overwrite the result.
  const siblings = nodes.find(({ statements }) => statements?.includes(statement))?.statements ?? [];
  const overwrite = siblings
    .slice(siblings.indexOf(statement) + 1)
    .find((next) => callAndVariable(next)[1]?.referencedDeclaration === id);
  const end = overwrite === undefined ? Infinity : Math.max(...descendants(overwrite).map(offsetOf));
  return nodes
    .filter((node) => offsetOf(node) > offsetOf(statement) && offsetOf(node) <= end && !targets.includes(node))
    .some(
      (node) =>
        node.referencedDeclaration === id ||
        JSON.stringify(node.externalReferences ?? []).includes(`"declaration":${id},`),
    );
}
