import type { Scope } from "./scope.ts";
import type { Node } from "./syntax-tree.ts";
import { FIXED_GUARD, from, merge, NOTHING, type Value } from "./value.ts";

const OPERAND = String.raw`\s*((?:[^(),]|\((?:[^()]|\([^()]*\))*\))+)`;
const INSTRUCTION = new RegExp(
  String.raw`\b([st]load|[st]store|call|delegatecall|selfdestruct)(?=\(${OPERAND}(?:,${OPERAND})?(?:,${OPERAND})?)`,
  "g",
);

/**
 * Traces storage access and calls in an assembly block, in the order of its text, ignoring its branches. A slot is named
 * after the constant that holds its position, which covers locks, proxies and namespaced storage.
 */
export function traceAssembly({ program, trace, locals }: Scope, node: Node): void {
  const text = program.textOf(node);
  // The shape of a reference differs between compilers.
  const variables = [...JSON.stringify(node.externalReferences).matchAll(/"declaration":(\d+)/g)].flatMap(
    ([, id]) => program.node(Number(id)) ?? [],
  );
  const valueOf = (code = ""): Value => {
    const words = code.split(/[^\w$]+/);
    const values = variables
      .filter(({ name }) => words.includes(name))
      .map(({ id, name }) => locals.get(id) ?? { ...NOTHING, constants: [name] });
    return { ...merge(...values, words.includes("caller") ? from("sender") : NOTHING), pointer: undefined };
  };
  const slotOf = (code: string): string | undefined =>
    valueOf(code).constants.at(0) ?? (/^\d/.test(code) ? `slot ${code}` : undefined);

  let loaded = NOTHING;
  for (const [, instruction, first, second, third] of text.matchAll(INSTRUCTION)) {
    const slot = slotOf(first);
    if (instruction.endsWith("load")) {
      if (slot !== undefined) loaded = merge(loaded, trace.read({ slot }));
      if (/\brevert\(/.test(text))
        trace.assume({ ...loaded, ifTrue: /\bcaller\b/.test(text) ? [slot ?? FIXED_GUARD] : [] });
    } else if (instruction.endsWith("store")) {
      if (slot !== undefined) trace.write({ slot, value: valueOf(second), overwrites: true });
    } else if (instruction === "selfdestruct") {
      trace.call({ kind: instruction, target: valueOf(first), method: "" });
    } else if (instruction === "delegatecall") {
      trace.call({ kind: instruction, target: valueOf(second), method: "" });
    } else {
      trace.call({
        kind: "call",
        target: valueOf(second),
        method: "",
        ether: Number(third) === 0 ? undefined : valueOf(third),
      });
    }
  }
  for (const [, name, isPointer, code] of text.matchAll(/([\w$]+?)([._]slot)?\s*:=\s*(.*)/g)) {
    const variable = variables.find((candidate) => candidate.name === name);
    if (variable === undefined) continue;
    const pointer = { slot: slotOf(code) ?? variable.typeDescriptions?.typeString ?? name };
    const value = /\b[st]load\(/.test(code) ? loaded : valueOf(code);
    locals.set(
      variable.id,
      isPointer === undefined ? merge(locals.get(variable.id) ?? NOTHING, value) : { ...NOTHING, pointer },
    );
  }
}
