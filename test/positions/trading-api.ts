// Names the parts of a strategy's API, once as the types have them and once as a call uses them.
//
//     buy                        a method
//     buy.price                  a field of one of its arguments
//     submit.timeInForce=IOC     one of the words that a field takes
//     exits.stopLoss             a field of a nested object, whichever call it is given to
import { fileURLToPath } from "node:url";
import { API, ModuleKind, SignatureKind } from "typescript/sync";
import type { Checker, Type } from "typescript/sync";
import { assert } from "../../src/core/assert.ts";

const PORT = fileURLToPath(new URL("../../src/agents/port.ts", import.meta.url));

/** All parts of the agent that a strategy's handlers get. @param isOpaque whether to leave out what lies within a part */
export function declaredParts(isOpaque: (part: string) => boolean): Set<string> {
  const api = new API();
  try {
    const program = api.createProgram([PORT], {
      strict: true,
      module: ModuleKind.NodeNext,
      lib: ["es2025"],
      types: [],
    });
    const { checker } = program.getProject();
    const file = program.getSourceFile(PORT);
    const module = file && checker.getSymbolAtLocation(file);
    const agent = module && checker.getMemberInModuleExports(module, "RunningAgent");
    assert(agent !== undefined, "port.ts exports RunningAgent");
    return new Set(partsOfAgent(checker.getDeclaredTypeOfSymbol(agent), { checker, isOpaque }));
  } finally {
    api.close();
  }
}

/** The parts that a call uses, and some that no type has, such as the symbols of a target. */
export function* usedParts([method, ...parts]: readonly [string, ...unknown[]]): Generator<string> {
  yield method;
  for (const part of parts) yield* partsOfValue(method, part);
}

function* partsOfValue(owner: string, value: unknown): Generator<string> {
  if (typeof value !== "object" || value === null) return;
  for (const item of [value].flat())
    for (const [field, inner] of Object.entries(item)) {
      yield `${owner}.${field}`;
      if (typeof inner === "string") yield `${owner}.${field}=${inner}`;
      yield* partsOfValue(field, inner);
    }
}

interface Reader {
  readonly checker: Checker;
  readonly isOpaque: (part: string) => boolean;
}

function* partsOfAgent(agent: Type, reader: Reader): Generator<string> {
  const { checker, isOpaque } = reader;
  for (const member of checker.getPropertiesOfType(agent)) {
    const type = checker.getTypeOfSymbol(member);
    const signatures = type === undefined ? [] : checker.getSignaturesOfType(type, SignatureKind.Call);
    if (signatures.length === 0) continue;
    yield member.name;
    if (isOpaque(member.name)) continue;
    for (const parameter of signatures.flatMap((signature) => signature.getParameters()))
      if (parameter.name !== "market") yield* partsOfType(member.name, checker.getTypeOfSymbol(parameter), reader);
  }
}

function* partsOfType(owner: string, type: Type | undefined, reader: Reader): Generator<string> {
  const { checker, isOpaque } = reader;
  for (const choice of choicesOf(type, checker)) {
    // Units such as `Ticks` are numbers with a brand.
    const isNumber = checker.isTypeAssignableTo(choice, checker.getNumberType());
    if (isNumber || (!choice.isObjectType() && !choice.isIntersectionType())) continue;
    for (const field of checker.getPropertiesOfType(choice)) {
      const part = `${owner}.${field.name}`;
      const inner = checker.getTypeOfSymbol(field);
      yield part;
      if (isOpaque(part)) continue;
      for (const word of choicesOf(inner, checker)) if (word.isStringLiteralType()) yield `${part}=${word.value}`;
      yield* partsOfType(field.name, inner, reader);
    }
  }
}

/** The members of a union, and the items of a list. */
function choicesOf(type: Type | undefined, checker: Checker): Type[] {
  if (type === undefined) return [];
  if (type.isUnionType()) return type.getTypes().flatMap((member) => choicesOf(member, checker));
  if (!type.isTypeReference() || !checker.isArrayType(type)) return [type];
  return checker.getTypeArguments(type).flatMap((item) => choicesOf(item, checker));
}
