import { isDeepStrictEqual } from "node:util";
import type { Command, Option } from "commander";

const MAY_BE_SECRET = /key|secret|password|url|address|json/;
/** A number, a name or a short path. Anything else may hold a password. */
const PLAIN_VALUE = /^[\w.,%/=+-]{1,30}$/;

/** Before a command's action, says which value counts of each option that takes one and was given several. */
export function warnOfRepeatedOptions(command: Command, warn: (text: string) => void): void {
  const given = new Map<Option, string[]>();
  for (const option of command.options)
    if ((option.required || option.optional) && !option.variadic)
      command.on(`option:${option.name()}`, (text: string | null) => {
        given.set(option, [...(given.get(option) ?? []), text ?? ""]);
      });
  command.hook("preAction", () => {
    for (const [option, texts] of given)
      for (const rivals of rivalsAmong(texts, option, command.getOptionValue(option.attributeName())))
        if (rivals.length > 1) warn(repeatText(option, rivals));
  });
  for (const child of command.commands) warnOfRepeatedOptions(child, warn);
}

/** The groups of values in which the last one replaces the others. */
function rivalsAmong(texts: string[], option: Option, value: unknown): string[][] {
  if (texts.length < 2) return [];
  if (typeof value !== "object") return [texts];
  const groups: string[][] = [];
  for (const text of texts) {
    const rivals = groups.find(([earlier]) => replaces(option, earlier, text));
    if (rivals === undefined) groups.push([text]);
    else rivals.push(text);
  }
  return groups;
}

/** Whether the option's parser keeps nothing of the earlier value, as of two fees for one venue. */
function replaces(option: Option, earlier: string, later: string): boolean {
  const parse = (text: string, before: unknown = option.defaultValue): unknown => option.parseArg?.(text, before);
  return isDeepStrictEqual(parse(later, parse(earlier)), parse(later));
}

function repeatText(option: Option, texts: readonly string[]): string {
  const last = texts[texts.length - 1];
  const times = texts.length === 2 ? "twice" : `${texts.length} times`;
  const isShown = PLAIN_VALUE.test(last) && !MAY_BE_SECRET.test(option.flags);
  return `--${option.name()} was given ${times}, and the last value counts${isShown ? `: ${last}` : ""}`;
}
