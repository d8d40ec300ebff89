/** What JSON's grammar allows next. The `first` ones allow a closing bracket too. */
type Expected = "value" | "firstValue" | "key" | "firstKey" | "colon" | "comma";

const SPACE = /[ \t\n\r]*/y;
const LITERAL = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;

/** Finds where JSON objects end inside other text, which `JSON.parse` cannot tell. */
export class JsonSpans {
  readonly #text: string;
  /** Marks the brackets that were open at a syntax error. Skipping them keeps a search of the whole text linear. */
  readonly #isBroken: Uint8Array;

  constructor(text: string) {
    this.#text = text;
    this.#isBroken = new Uint8Array(text.length);
  }

  /** @returns the index after the object whose brace is at `start`, or undefined if it is not valid JSON */
  endOf(start: number): number | undefined {
    if (this.#isBroken[start] === 1) return undefined;
    const text = this.#text;
    const open: number[] = [start];
    let expected: Expected | undefined = "firstKey";
    let end: number | undefined = start + 1;
    while (expected !== undefined && end !== undefined) {
      if (open.length === 0) return end;
      const at: number = matchEnd(SPACE, text, end) ?? end;
      const first = text.charAt(at);
      expected = expectedAfter(first, expected, text[open[open.length - 1]] === "{" ? "}" : "]");
      if (expected === undefined) break;
      if (first === "{" || first === "[") open.push(at);
      if (first === "}" || first === "]") open.pop();
      end = tokenEnd(text, at);
    }
    for (const at of open) this.#isBroken[at] = 1;
    return undefined;
  }
}

/** @returns undefined if a token with this first character may not stand here */
function expectedAfter(first: string, expected: Expected, closer: "}" | "]"): Expected | undefined {
  const mayClose = expected === "comma" || expected === "firstKey" || expected === "firstValue";
  if (first === closer && mayClose) return "comma";
  if (expected === "key" || expected === "firstKey") return first === '"' ? "colon" : undefined;
  if (expected === "colon") return first === ":" ? "value" : undefined;
  if (expected === "comma") {
    if (first !== ",") return undefined;
    return closer === "}" ? "key" : "value";
  }
  if (first === "{") return "firstKey";
  if (first === "[") return "firstValue";
  return /["\dtfn-]/.test(first) ? "comma" : undefined;
}

function tokenEnd(text: string, start: number): number | undefined {
  if ("{}[]:,".includes(text[start])) return start + 1;
  if (text[start] !== '"') return matchEnd(LITERAL, text, start);
  // One pattern for a whole string would overflow the stack on a long one.
  let at: number | undefined = start + 1;
  while (at !== undefined && text.charAt(at) >= " ") {
    if (text[at] === '"') return at + 1;
    at = text[at] === "\\" ? matchEnd(ESCAPE, text, at) : at + 1;
  }
  return undefined;
}

function matchEnd(sticky: RegExp, text: string, start: number): number | undefined {
  sticky.lastIndex = start;
  return sticky.test(text) ? sticky.lastIndex : undefined;
}
