import type { Command } from "commander";

import type { AdviceRequest } from "../../backtest/advice/advised.ts";
import { UserError } from "../../core/errors.ts";
import { pairs } from "./backtest-options.ts";

export interface AdviceFlags {
  readonly model?: string | undefined;
  readonly modelOption?: readonly string[] | undefined;
  readonly modelBudget?: readonly string[] | undefined;
  readonly maxCost?: number | undefined;
  readonly maxTokens?: number | undefined;
}

const more = (text: string, texts: readonly string[] = []): string[] => [...texts, text];

export function addAdviceFlags(command: Command): Command {
  return command
    .option("--model <name>", "the language model of the strategy's advisers; without one, their otherwise answers")
    .option("--model-option <field=value>", "a setting of that model, such as provider=openai; may be repeated", more)
    .option(
      "--model-budget <field=value>",
      "the advisers' usdPerDay (default: 5), tokensPerDay or usdRate; may be repeated",
      more,
    );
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
