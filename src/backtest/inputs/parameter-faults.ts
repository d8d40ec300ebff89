import { basename } from "node:path";
import { sourceOfFactory } from "../../agents/parameters/use-in-source.ts";
import type { AgentFactory } from "../../agents/port.ts";
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { isFile } from "../../loading/code/source-files.ts";
import { withoutComments } from "../../loading/code/without-comments.ts";
import { isSwarmFile, isTrader, readSwarmFile, withChanges } from "../../loading/inputs/swarm-file.ts";
import { isPythonFile } from "../../loading/python/python-modules.ts";
import { strategySources } from "../replay/strategy-sources.ts";
import type { Space } from "../sweep/space.ts";

type Parameters = Readonly<Record<string, unknown>>;
type Strategy = string | AgentFactory<never>;

/** Such a file also takes settings that it never mentions, and its loader checks each name and value. */
const IS_FREQTRADES = /^[ \t]*(?:(?:from|import) freqtrade\b|def populate_(?:entry|buy)_trend\()/m;
/** Python checks the parameters of any other class against its signature. */
const TAKES_ANY_KEYWORD = /def __init__\([^)]*\*\*/;
const BRACES = String.raw`\{(?:[^{}]|\{[^{}]*\})*\}`;
/** `parameters.size`, `parameters: { size }` and `{ size } = parameters`. */
const NAMED_READ = new RegExp(
  String.raw`\bparameters(?:\??\.([\w$]+)|\s*:\s*(${BRACES}))|(${BRACES})\s*=\s*(?:[\w$]+\.)?parameters\s*;`,
  "g",
);
/** `parameters` among the members of a factory's argument. */
const BINDING = /(?<=\(\s*\{(?:[^{}()]*,)?\s*)parameters(?=\s*(?:,[^{}()]*)?\}[^()=]*\)[^()=;]*(?:=>|\{))/g;

export interface ParameterReader {
  /** The text of a strategy and its imports. */
  readonly source: string;
  readonly file: string;
  /** Its name in a swarm or a scenario. */
  readonly member?: string | undefined;
  /** The option that gave the values. */
  readonly option?: string;
  /** Further names that are right. */
  readonly known?: readonly string[];
  /** Whether the names are keys within a parameter. */
  readonly isNested?: boolean;
}

/** A strategy would run with the default that such a value was meant to replace. @throws {UserError} */
export function checkParameters(strategy: Strategy, parameters: Parameters, option = "--set"): void {
  const faults =
    typeof strategy === "string" && isSwarmFile(strategy)
      ? withChanges(readSwarmFile(strategy), { parameters })
          .members.filter((member) => !isTrader(member))
          .flatMap((member) => faultsOf(member.file, member.parameters, { member: member.name }))
      : faultsOf(strategy, parameters, { option });
  if (faults.length > 0) throw new UserError(faults.join("\n"));
}

/** `checkParameters` for the axes of a sweep. Only a text can have the wrong type. @throws {UserError} */
export function checkVaried(strategy: Strategy, { axes }: Space, option = "--vary"): void {
  const tried = axes.map(({ name, values }) => [name, values.find((each) => typeof each === "string") ?? values[0]]);
  checkParameters(strategy, Object.fromEntries(tried) as Parameters, option);
}

/** What is wrong with parameters, judged by the text of a strategy. */
export function parameterFaults(parameters: Parameters, reader: ParameterReader): string[] {
  const { source, file, member, option = "--set", known = [], isNested = false } = reader;
  if (Object.keys(parameters).length === 0 || IS_FREQTRADES.test(source)) return [];
  const code = withoutComments(source);
  const read = isNested || isPythonFile(file) ? undefined : namesReadIn(code);
  const words = [...new Set([...(read ?? code.match(/[\w$]+/g) ?? []), ...known])];
  return Object.entries(parameters).flatMap(([name, value]) => {
    const place = member === undefined ? `${option} ${name}` : `the parameter ${member}.${name}`;
    const isWord = /^\w+$/.test(name);
    if (!words.includes(name) && (isWord || !code.includes(name))) {
      const listed = read === undefined || read.length === 0 ? "" : `; it has ${namesText(read)}`;
      return `${place}: ${file} never reads this parameter${didYouMean(name, words) || listed}`;
    }
    if (typeof value !== "string" || !isWord) return [];
    // As text, Python's False counts as true, and 5% as no number.
    const given = defaultIn(code, name);
    const expected = /^(?:true|false)$/i.test(given ?? value) ? "true or false" : given && `a number such as ${given}`;
    return expected === undefined ? [] : `${place}: expected ${expected}, found the text "${value}"`;
  });
}

/** A default that is a number, true or false, as in `{ size = 5 }` or `{ size: 5, ...parameters }`. */
function defaultIn(code: string, name: string): string | undefined {
  const literal = String.raw`\s*(true|false|-?[\d.][\d._e-]*)\s*`;
  const found = new RegExp(String.raw`[{,]\s*${name}\s*(?:=${literal}[,}]|:${literal},[^{}]*\.\.\.parameters\b)`).exec(
    code,
  );
  return found?.[1] ?? found?.[2];
}

function faultsOf(
  strategy: Strategy,
  parameters: Parameters,
  given: Pick<ParameterReader, "member" | "option">,
): string[] {
  if (Object.keys(parameters).length === 0) return [];
  if (typeof strategy !== "string") {
    const source = sourceOfFactory(strategy as AgentFactory);
    // The text of a function lacks that of the functions to which it hands its setup or its parameters.
    const isWhole =
      /^[^(]*\(\s*(?:\)|\{(?![^)]*\.\.\.))/.test(source) && namesReadIn(withoutComments(source)) !== undefined;
    return isWhole ? parameterFaults(parameters, { ...given, source, file: "the strategy" }) : [];
  }
  // Loading the file reports that it is missing.
  if (!isFile(strategy)) return [];
  const source = strategySources(strategy)
    .map(({ text }) => text)
    .join("\n");
  if (isPythonFile(strategy) && !TAKES_ANY_KEYWORD.test(source)) return [];
  return parameterFaults(parameters, { ...given, source, file: basename(strategy) });
}

/** The parameters that a script reads. @returns undefined if it also hands them on, or computes their names */
function namesReadIn(code: string): string[] | undefined {
  const names: string[] = [];
  const rest = code.replaceAll(NAMED_READ, (read, ...[property, argument, declared]: (string | undefined)[]) => {
    const pattern = argument ?? declared ?? `{${property}}`;
    if (/\.\.\.|[{,]\s*\[/.test(pattern)) return read;
    names.push(...Array.from(pattern.matchAll(/[{,;]\s*(?:readonly\s+)?["']?([\w$]+)/g), ([, name]) => name));
    return "";
  });
  return /\bparameters\b/.test(rest.replaceAll(BINDING, "")) ? undefined : [...new Set(names)];
}
