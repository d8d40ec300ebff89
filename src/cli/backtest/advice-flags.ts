import { type Command, Option } from "commander";

import type { AdviceRequest } from "../../backtest/advice/advised.ts";
import { UserError } from "../../core/errors.ts";
import { pairs } from "./backtest-options.ts";
import { collect } from "../shell/option-values.ts";

export interface AdviceFlags {
  readonly model?: string | undefined;
  readonly modelOption?: readonly string[] | undefined;
  readonly modelBudget?: readonly string[] | undefined;
  readonly maxCost?: number | undefined;
  readonly maxTokens?: number | undefined;
}

export function adviceOptions(): Option[] {
  const many = (flags: string, text: string): Option =>
    new Option(flags, `${text}; may be repeated`).argParser(collect);
  return [
    new Option("--model <name>", "the language model of the strategy's advisers; without one, their otherwise answers"),
    many("--model-option <field=value>", "a setting of that model, such as provider=openai"),
    many("--model-budget <field=value>", "the advisers' usdPerDay (default: 5), tokensPerDay or usdRate"),
  ];
}

export function addAdviceFlags(command: Command): Command {
  for (const option of adviceOptions()) command.addOption(option);
  return command;
}

/** @throws {UserError} */
export function adviceRequestOf({
  model: name,
  modelOption,
  modelBudget,
  maxCost,
  maxTokens,
}: AdviceFlags): AdviceRequest {
  if (name === undefined && modelOption !== undefined) throw new UserError("--model-option: expected --model too");
  return {
    model: name === undefined ? undefined : { ...pairs("--model-option", modelOption ?? []), name },
    modelBudget: modelBudget && pairs("--model-budget", modelBudget),
    maxCost,
    maxTokens,
  };
}
