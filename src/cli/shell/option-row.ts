import { Option } from "commander";
import { type PathUse, usedAs } from "./path-use.ts";

/** The one declaration of an option that several commands take. */
export interface OptionRow {
  /** As commander takes them, such as `-o, --out <file>`. */
  readonly flags: string;
  readonly help: string;
  /** Gets the option's text, and the value that its earlier texts have given. */
  readonly parse?: (text: string, earlier: never) => unknown;
  readonly choices?: readonly string[];
  readonly use?: PathUse;
}

/** A new option each time, so that a command can add its own default or conflicts. */
export function optionOf({ flags, help, parse, choices, use }: OptionRow): Option {
  const option = new Option(flags, help);
  if (parse !== undefined) option.argParser(parse as (text: string, earlier: unknown) => unknown);
  if (choices !== undefined) option.choices(choices);
  return use === undefined ? option : usedAs(use, option);
}
