import { parse } from "@babel/parser";
import { messageOf } from "../../../agents/guard/isolation.ts";
import { UserError } from "../../../core/errors.ts";
import { stripTypes } from "../../../loading/inputs/module-hooks.ts";

export const CODE_CHARS_MAX = 12_000;
const PROBLEMS_MAX = 8;

/** Each global with its allowed members. `()` stands for a call, with or without `new`. */
export const GLOBALS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    Math: "abs min max floor ceil round trunc sign sqrt pow exp log log2 log10 log1p tanh sin cos atan hypot PI E",
    Number: "() isFinite isNaN isInteger EPSILON",
    Object: "keys values entries fromEntries",
    Array: "() from isArray",
    ...Object.fromEntries(["Map", "Set", "Date", "Error", "Boolean", "isNaN", "isFinite"].map((name) => [name, "()"])),
  }).map(([name, members]) => [name, members.split(" ")]),
);

const SYNTAX = new RegExp(
  `^(?:${[
    "Program|Identifier|VariableDeclarator|SwitchCase|ObjectProperty|ObjectMethod",
    "(?:Block|Expression|If|For|ForOf|While|DoWhile|Switch|Break|Continue|Return|Throw|Empty)Statement",
    "(?:Variable|Function|Import|ExportNamed|ExportDefault)Declaration",
    "(?:Array|Object|Function|ArrowFunction|Unary|Update|Binary|Logical|Assignment|Conditional)Expression",
    "(?:Sequence|New|Call|OptionalCall|Member|OptionalMember)Expression",
    "(?:Numeric|String|Boolean|Null|Template)Literal|(?:Template|Spread|Rest)Element|(?:Array|Object|Assignment)Pattern",
  ].join("|")})$`,
);
/** These lead to `Function` or into the host, or depend on the engine, the locale or the time zone. */
const REFUSED_MEMBER =
  /^(?:__.*|constructor|prototype|caller|arguments|stack|toJSON|host|desk|ask|random|localeCompare|toLocale.*|to(?:Date|Time)String|[gs]et(?:FullYear|Year|Month|Date|Day|Hours|Minutes|TimezoneOffset))$/;

type Child = "id" | "key" | "value" | "left" | "right" | "argument" | "object" | "property" | "callee" | "declaration";
type Children = "params" | "declarations" | "properties" | "elements" | "specifiers" | "arguments" | "quasis";

interface SyntaxNode
  extends
    Readonly<Partial<Record<Child | "source" | "local" | "imported" | "discriminant", SyntaxNode | null>>>,
    Readonly<Partial<Record<Children, readonly (SyntaxNode | null)[]>>>,
    Readonly<Partial<Record<"name" | "kind" | "operator" | "cooked", string>>>,
    Readonly<Partial<Record<"computed" | "async" | "generator" | "await", boolean>>> {
  readonly type: string;
  readonly extra?: { readonly rawValue?: string | number };
  readonly loc: { readonly start: { readonly line: number } };
}

/**
 * Refuses what could act differently in Node, also where a trial never reaches it. The sandbox does not rely on this.
 * @returns the file as JavaScript, with the same line numbers
 * @throws {UserError}
 */
export function checkedScript(code: string): string {
  if (code.length > CODE_CHARS_MAX)
    throw new UserError(`expected at most ${CODE_CHARS_MAX} characters of code, found ${code.length}`);
  if (/[^\P{C}\n\t]|[\u2028\u2029]/u.test(code.replaceAll("\r\n", "\n")))
    throw new UserError("the code has invisible characters, which could mislead its reader");
  const problems = new Set<string>();
  const visit = (node: SyntaxNode, parent: SyntaxNode, outer: readonly string[]): void => {
    const problem = node.type === "Identifier" ? refusedName(node, parent, outer) : refusedSyntax(node);
    if (problem !== undefined) problems.add(`line ${node.loc.start.line}: ${problem}`);
    if (!SYNTAX.test(node.type) || node.type === "ImportDeclaration") return;
    const inner = [...outer, ...declaredIn(node)];
    for (const child of childrenOf(node)) {
      const isKey = child === (node.key ?? node.property);
      if (!isKey || node.computed === true) visit(child, node, isKey || child === node.discriminant ? outer : inner);
    }
  };
  let script: string;
  try {
    // Babel's errors name the line, and Node's do not.
    parse(code, { sourceType: "module", plugins: ["typescript"] });
    script = stripTypes(code, "strategy.ts");
    const program = parse(script, { sourceType: "module", attachComment: false }).program as unknown as SyntaxNode;
    visit(program, program, ["undefined", "NaN", "Infinity"]);
  } catch (error) {
    throw new UserError(`the code does not compile: ${messageOf(error)}`);
  }
  if (problems.size === 0) return script;
  const more = problems.size > PROBLEMS_MAX ? `; and ${problems.size - PROBLEMS_MAX} more` : "";
  throw new UserError(`not allowed in research: ${[...problems].slice(0, PROBLEMS_MAX).join("; ")}${more}`);
}

function refusedName(node: SyntaxNode, parent: SyntaxNode, scope: readonly string[]): string | undefined {
  const { name = "" } = node;
  if (scope.includes(name)) return undefined;
  const member = parent.object === node && parent.computed !== true ? parent.property?.name : undefined;
  if (GLOBALS.get(name)?.includes(parent.callee === node ? "()" : (member ?? "")) !== true)
    return `the global ${name}${member === undefined ? "" : `.${member}`}`;
  const [time, ...rest] = parent.arguments ?? [];
  const isGivenTime = parent.type === "NewExpression" && rest.length === 0 && time && time.type !== "SpreadElement";
  return name === "Date" && isGivenTime !== true ? "Date, except as new Date(milliseconds)" : undefined;
}

function refusedSyntax(node: SyntaxNode): string | undefined {
  const { type, kind = "", operator = "", specifiers = [] } = node;
  if (!SYNTAX.test(type)) return type;
  if (node.async === true || node.generator === true || node.await === true) return "async code or a generator";
  if (!["", "const", "let", "method"].includes(kind)) return `the keyword ${kind}`;
  if (operator === "in" || operator === "instanceof") return `the operator ${operator}`;
  const changed = type === "AssignmentExpression" ? node.left?.object?.name : undefined;
  if (GLOBALS.has(changed ?? "")) return `a change to ${changed}`;
  if (type === "ImportDeclaration")
    return node.source?.extra?.rawValue === "tradeswarm/agents" &&
      specifiers.every((each) => each?.imported?.name === "defineAgent")
      ? undefined
      : 'an import other than { defineAgent } from "tradeswarm/agents"';
  if (type === "ExportNamedDeclaration")
    return boundBy(node).join(",") === "bars" ? undefined : "an export other than const bars and the default";
  return refusedKey(node);
}

function refusedKey(node: SyntaxNode): string | undefined {
  const key = node.key ?? node.property;
  if (!key) {
    const computed = node.type === "ObjectPattern" && node.properties?.some((each) => each?.computed === true);
    return computed === true ? "a computed key in a pattern" : undefined;
  }
  if (node.computed !== true || key.type === "StringLiteral") {
    const name = key.name ?? String(key.extra?.rawValue);
    return REFUSED_MEMBER.test(name) ? `the member ${name}` : undefined;
  }
  // A key in an object literal reads nothing, and no built-in member has a colon in its name.
  const isHarmless =
    key === node.key ||
    isNumeric(key) ||
    key.quasis?.some((part) => part?.value?.cooked?.includes(":") === true) === true;
  return isHarmless ? undefined : "an index that may be any text: write list[+i], or use a Map";
}

function isNumeric({ type, operator = "", left, right }: SyntaxNode): boolean {
  if (type === "BinaryExpression" && operator === "+")
    return [left, right].some((side) => (side ? isNumeric(side) : false));
  return type === "NumericLiteral" || ["+", "-", "*", "/", "%", "|", ">>", "++", "--"].includes(operator);
}

function childrenOf(node: SyntaxNode): SyntaxNode[] {
  return (Object.values(node) as unknown[])
    .flat()
    .filter((child): child is SyntaxNode => typeof child === "object" && child !== null && "type" in child);
}

/** The names of the scope that a node opens. */
function declaredIn(node: SyntaxNode): string[] {
  if (node.params !== undefined) return [node.id, ...node.params].flatMap(boundBy);
  const children = childrenOf(node).flatMap((child) => (child.type === "SwitchCase" ? childrenOf(child) : child));
  return children.filter(({ type }) => type.endsWith("Declaration")).flatMap(boundBy);
}

function boundBy(node: SyntaxNode | null | undefined): string[] {
  if (!node) return [];
  if (node.type === "Identifier") return [node.name ?? ""];
  if (node.type.startsWith("Export"))
    return node.declaration?.type.endsWith("Declaration") === true ? boundBy(node.declaration) : [];
  const parts = node.declarations ?? node.properties ?? node.elements ?? node.specifiers;
  return (parts ?? [node.id ?? node.local ?? node.left ?? node.argument ?? node.value]).flatMap(boundBy);
}
