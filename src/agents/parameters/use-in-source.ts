// Guesses from an agent's text, where its reads leave a doubt. They cannot see into the functions that it calls.
import type { AgentFactory } from "../port.ts";

/** How code seems to treat a parameter. `stored` means that it assigns the value to something that outlives the call. */
export type SourceUse = "absent" | "used" | "stored";

const STRING = /(["'`])(?:\\[^]|[^\\])*?\1/;
/** A slash begins a regular expression where no value stands before it. */
const REGULAR_EXPRESSION = /\/(?<=(?:[(,=:[!&|?{;>]|\breturn)\s*\/)(?![/*])(?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])+\//;
const COMMENT = /\/\*[^]*?\*\/|\/\/.*/;
const LITERAL_OR_COMMENT = new RegExp(`${STRING.source}|${REGULAR_EXPRESSION.source}|(${COMMENT.source})`, "g");
const DECLARATIONS = /\b(?:const|let|var)\s+(?:\{[^}]*\}|[^=;]*)\s*=/g;
/** `=`, `??=` or `||=`, but no comparison, arrow or arithmetic. */
const ASSIGNMENT = /(?<![-+*/=!<>])=(?![=>])/;
/** As in `const { size = 1 } = parameters`, or `parameters: { size }` among the arguments. */
const UNPACKING = /\{[^{}:]*\}\s*=\s*(?:\w+\.)?parameters\b(?![.[])|\bparameters\s*:\s*\{[^{}:]*\}/g;
/** The whole object is spread, or passed to a function. */
const WHOLE_USE = /(?:\.\.\.|\()(?:\w+\.)?parameters\b(?![.[])|\bparameters\)/;
const PROPERTIES = /(?<!\.)\.[\w$]+/g;
/** Statements that keep nothing of what they read. */
const PASSING_USES = /\bif \([^;\n]*\)\s*\{?\s*throw [^;\n]*|\b(?:console\.\w+|\w+\.setTimer)\([^;\n]*/g;

const ownFactories = new WeakMap<AgentFactory, AgentFactory>();

/** Notes which factory of the user's a wrapper stands for. @returns the wrapper */
export function standingFor(own: AgentFactory, wrapper: AgentFactory): AgentFactory {
  ownFactories.set(wrapper, own);
  return wrapper;
}

export function sourceOfFactory(create: AgentFactory): string {
  return (ownFactories.get(create) ?? create).toString();
}

/** @param handlers the text of each function */
export function useInSource(handlers: Iterable<string>, name: string): SourceUse {
  const statements = [...handlers].flatMap((handler) => withoutComments(handler).split(/[;\n]/));
  let use: SourceUse = "absent";
  for (const statement of statements) {
    if (!hasWord(statement, name)) continue;
    const [, ...assigned] = statement.replaceAll(DECLARATIONS, "").split(ASSIGNMENT);
    if (assigned.some((value) => hasWord(value, name) || /\bparameters\b(?![.[])/.test(value))) return "stored";
    use = "used";
  }
  return use;
}

/**
 * Whether a factory and its `onStart` plainly keep nothing of a parameter that they read: they only check it, log it, set a
 * timer by it, or unpack it into a variable that nothing uses.
 * @param handlers the text of each later handler
 */
export function startKeepsNothing(factory: string, handlers: Iterable<string>, name: string): boolean {
  let start = withoutComments(factory);
  let later = "";
  for (const handler of handlers) {
    const code = withoutComments(handler);
    start = start.replace(code, "");
    const hasOwnVariable = code.match(DECLARATIONS)?.some((declaration) => hasWord(declaration, name)) === true;
    if (!hasOwnVariable) later += `${code}\n`;
  }
  if (!hasWord(start, name)) return false;
  const rest = start.replaceAll(PASSING_USES, "").replaceAll(UNPACKING, "");
  const isVariableUsed = hasWord(later.replaceAll(PROPERTIES, ""), name);
  return !hasWord(rest, name) && !WHOLE_USE.test(rest) && !isVariableUsed;
}

/**
 * Steps over literals, in which `/*` begins no comment. A simulation also runs in a browser and cannot wait for a module,
 * so using the parser here would load it at every start.
 */
function withoutComments(source: string): string {
  return source.replaceAll(LITERAL_OR_COMMENT, (token, _quote, comment?: string) =>
    comment === undefined ? token : "",
  );
}

function hasWord(text: string, word: string): boolean {
  return text.split(/[^\w$]+/).includes(word);
}
