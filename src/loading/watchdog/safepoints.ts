import { parse } from "@babel/parser";

/** The global function that throws once the running agent has to stop. */
export const SAFEPOINT = "tradeswarmSafepoint";

/** Optional, because an agent may send a function's text to a worker. */
const CALL = `globalThis.${SAFEPOINT}?.()`;
const LOOP = /^(?:For|ForIn|ForOf|While|DoWhile)Statement$/;

interface SyntaxNode {
  readonly type?: string;
  readonly start: number;
  readonly end: number;
  readonly body?: SyntaxNode;
  readonly directives?: readonly SyntaxNode[];
}

type Insertion = readonly [at: number, text: string];

/**
 * Inserts a safepoint at the top of each loop and function of a module. Nothing else can end a loop in a generator, an
 * async function or a callback without ending its callers too. Line numbers stay as they are.
 */
export function withSafepoints(source: string): string {
  const insertions: Insertion[] = [];
  try {
    collect(parse(source, { sourceType: "unambiguous", plugins: ["typescript"], attachComment: false }), insertions);
  } catch {
    // Node reports the syntax error.
    return source;
  }
  let result = "";
  let copied = 0;
  for (const [at, text] of insertions.sort(([a], [b]) => a - b)) {
    result += source.slice(copied, at) + text;
    copied = at;
  }
  return result + source.slice(copied);
}

/** Of insertions at one place, an outer node's opens first and closes last. */
function collect(node: unknown, insertions: Insertion[]): void {
  if (typeof node !== "object" || node === null) return;
  const [opening, closing] = insertionsOf(node as SyntaxNode);
  if (opening !== undefined) insertions.push(opening);
  for (const child of Object.values(node)) collect(child, insertions);
  if (closing !== undefined) insertions.push(closing);
}

function insertionsOf(node: SyntaxNode): readonly [opening?: Insertion, closing?: Insertion] {
  const { type = "", body } = node;
  const isLoop = LOOP.test(type);
  if (body === undefined || !(isLoop || "params" in node)) return [];
  if (body.type === "BlockStatement") return [[body.directives?.at(-1)?.end ?? body.start + 1, `;${CALL};`]];
  return [
    [body.start, isLoop ? `{${CALL};` : `(${CALL},`],
    [body.end, isLoop ? "}" : ")"],
  ];
}
