import { parse } from "@babel/parser";

type Node = Readonly<Record<string, unknown>>;
type NumberParameter = readonly [name: string, fallback: number];

const PYTHON_CONSTRUCTOR = /^\s*def __init__\(([^)]*)\)/m;
const PYTHON_NUMBER_ARGUMENT = /(\w+)\s*(?::[^=,]+)?=\s*([\d_.]+)\s*(?:,|$)/g;

/**
 * The parameters to which a strategy's file gives a number as their default, in their order: `const { fast = 20 } = parameters`,
 * `parameters.fast ?? 20`, or an argument of `__init__` in Python. It finds none in code that cannot be parsed.
 */
export function numberParameters(file: string, source: string): NumberParameter[] {
  if (file.endsWith(".py")) {
    const [, signature = ""] = PYTHON_CONSTRUCTOR.exec(source) ?? [];
    const found = signature.replaceAll(/#.*/g, "").matchAll(PYTHON_NUMBER_ARGUMENT);
    return Array.from(found, ([, name, digits]) => [name, Number(digits.replaceAll("_", ""))]);
  }
  try {
    return parametersIn(parse(source, { sourceType: "module", plugins: ["typescript"], attachComment: false }).program);
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}

function parametersIn(tree: unknown): NumberParameter[] {
  if (typeof tree !== "object" || tree === null) return [];
  const { type, id, init, key, value, operator, left, right } = tree as Node;
  if (type === "VariableDeclarator" && isParameters(init)) return unpacked(id);
  if (type === "ObjectProperty" && isParameters(key)) return unpacked(value);
  if (operator === "??" && isParameters(nodeOf(left)["object"]) && nodeOf(left)["computed"] === false)
    return withNumber(nodeOf(left)["property"], right);
  return Object.values(tree).flatMap((child) => parametersIn(child));
}

/** Either `parameters` or `setup.parameters`. */
function isParameters(node: unknown): boolean {
  const { name, property } = nodeOf(node);
  return (name ?? nodeOf(property)["name"]) === "parameters";
}

function unpacked(pattern: unknown): NumberParameter[] {
  const properties = (nodeOf(pattern)["properties"] ?? []) as readonly Node[];
  return properties.flatMap(({ key, value }) => withNumber(key, nodeOf(value)["right"]));
}

function withNumber(identifier: unknown, literal: unknown): NumberParameter[] {
  const { name } = nodeOf(identifier);
  const { value } = nodeOf(literal);
  return typeof name === "string" && typeof value === "number" ? [[name, value]] : [];
}

function nodeOf(value: unknown): Node {
  return (value ?? {}) as Node;
}
