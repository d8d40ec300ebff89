import { didYouMean } from "../../core/suggestion.ts";
import { withoutComments } from "../../runs/code/without-comments.ts";

/** Such a file also takes settings that it never mentions, and its loader checks each name and value. */
const IS_FREQTRADES = /^[ \t]*(?:(?:from|import) freqtrade\b|def populate_(?:entry|buy)_trend\()/m;

/** What looks wrong about the values of `--set`, judged by the text of a strategy and its imports. @param member its name in a swarm */
export function parameterDoubts(
  parameters: Readonly<Record<string, unknown>>,
  source: string,
  file: string,
  member?: string,
): string[] {
  if (Object.keys(parameters).length === 0 || IS_FREQTRADES.test(source)) return [];
  const code = withoutComments(source);
  const words = new Set(code.match(/[\w$]+/g));
  return Object.entries(parameters).flatMap(([name, value]) => {
    const place = member === undefined ? `--set ${name}` : `the parameter ${member}.${name}`;
    const isWord = /^\w+$/.test(name);
    if (!(isWord ? words.has(name) : code.includes(name)))
      return `${place}: ${file} never mentions this parameter${didYouMean(name, [...words])}`;
    if (typeof value !== "string" || !isWord) return [];
    // As text, Python's False counts as true, and 5% as no number.
    const given = new RegExp(String.raw`[{,]\s*${name}\s*=\s*(true|false|-?[\d.][\d._e-]*)\s*[,}]`).exec(code)?.[1];
    const expected = /^(?:true|false)$/i.test(given ?? value) ? "true or false" : given && `a number such as ${given}`;
    return expected === undefined ? [] : `${place}: expected ${expected}, found the text "${value}"`;
  });
}
