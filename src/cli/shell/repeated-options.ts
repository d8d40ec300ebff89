import { isDeepStrictEqual } from "node:util";
import type { Command, Option } from "commander";
import { UserError } from "../../core/errors.ts";

const MAY_BE_SECRET = /key|secret|password|url|address|json/;
/** A number, a name or a short path. Anything else may hold a password. */
const PLAIN_VALUE = /^[\w.,%/=+-]{1,30}$/;

/** Before a command's action, refuses an option that takes one value and was given different ones. */
export function refuseRepeatedOptions(command: Command): void {
  const given = new Map<Option, string[]>();
  for (const option of command.options)
    if ((option.required || option.optional) && !option.variadic)
      command.on(`option:${option.name()}`, (text: string | null) => {
        given.set(option, [...(given.get(option) ?? []), text ?? ""]);
      });
  command.hook("preAction", () => {
    for (const [option, texts] of given)
      for (const rivals of rivalsAmong(texts, option))
        if (new Set(rivals).size > 1) throw new UserError(repeatText(option, rivals));
  });
  for (const child of command.commands) refuseRepeatedOptions(child);
}

/** The groups of values in which each would replace the others. */
function rivalsAmong(texts: string[], option: Option): string[][] {
  if (texts.length < 2) return [];
  const groups: string[][] = [];
  for (const text of texts) {
    const rivals = groups.find(([earlier]) => replaces(option, earlier, text) && replaces(option, text, earlier));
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
  const isShown = texts.every((text) => PLAIN_VALUE.test(text)) && !MAY_BE_SECRET.test(option.flags);
  return `--${option.name()} takes one value, found ${isShown ? texts.join(" and ") : `${texts.length} values`}: keep one`;
}
