import { parse } from "@babel/parser";

type Comments = NonNullable<ReturnType<typeof parse>["comments"]>;

const PYTHON_FUNCTION = /^\s*def \w+\(/m;
const SCRIPT_EXPORT = /^export /m;
/** Python has no other token in which a `#` can stand. */
const PYTHON_STRING_OR_COMMENT = /("""|''')(?:\\[^]|[^\\])*?\1|(["'])(?:\\[^]|[^\\\n])*?\2|#.*/g;

/**
 * The text of one or more modules, in TypeScript, JavaScript or Python, without its comments.
 * Text that cannot be parsed stays whole.
 * @param path tells the language, which is otherwise guessed
 */
export function withoutComments(source: string, path?: string): string {
  const isPython = path?.endsWith(".py") ?? (PYTHON_FUNCTION.test(source) && !SCRIPT_EXPORT.test(source));
  if (isPython) return source.replaceAll(PYTHON_STRING_OR_COMMENT, (token) => (token.startsWith("#") ? "" : token));
  if (!/\/[/*]/.test(source)) return source;

  let code = "";
  let copied = 0;
  for (const { start = 0, end = 0 } of commentsIn(source)) {
    code += source.slice(copied, start);
    copied = end;
  }
  return code + source.slice(copied);
}

function commentsIn(program: string): Comments {
  try {
    // Recovery lets several modules stand in one text, although each has a default export.
    const options = { sourceType: "module", errorRecovery: true, attachComment: false } as const;
    return parse(program, { ...options, plugins: ["typescript"] }).comments ?? [];
  } catch {
    return [];
  }
}
