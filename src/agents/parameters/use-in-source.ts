// Guesses from an agent's text, where its reads leave a doubt. They cannot see into the functions that it calls.
import type { AgentFactory } from "../port.ts";

/** How code seems to treat a parameter. `stored` means that it assigns the value to something that outlives the call. */
export type SourceUse = "absent" | "used" | "stored";

const COMMENTS = /\/\*[^]*?\*\/|(?<!:)\/\/.*/g;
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

export function useInSource(source: string, name: string): SourceUse {
  const statements = source.replaceAll(COMMENTS, "").split(/[;\n]/);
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
  let start = factory;
  let later = "";
  for (const handler of handlers) {
    start = start.replace(handler, "");
    const code = handler.replaceAll(COMMENTS, "");
    const hasOwnVariable = code.match(DECLARATIONS)?.some((declaration) => hasWord(declaration, name)) === true;
    if (!hasOwnVariable) later += `${code}\n`;
  }
  start = start.replaceAll(COMMENTS, "");
  if (!hasWord(start, name)) return false;
  const rest = start.replaceAll(PASSING_USES, "").replaceAll(UNPACKING, "");
  const isVariableUsed = hasWord(later.replaceAll(PROPERTIES, ""), name);
  return !hasWord(rest, name) && !WHOLE_USE.test(rest) && !isVariableUsed;
}

function hasWord(text: string, word: string): boolean {
  return text.split(/[^\w$]+/).includes(word);
}
