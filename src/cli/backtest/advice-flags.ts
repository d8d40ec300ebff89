import type { Command } from "commander";

import type { AdviceRequest } from "../../backtest/advice/advised.ts";
import { UserError } from "../../core/errors.ts";
import { pairs } from "./backtest-options.ts";
import { sharedOption } from "../shell/shared-options.ts";

export interface AdviceFlags {
  readonly model?: string | undefined;
  readonly modelOption?: readonly string[] | undefined;
  readonly modelBudget?: readonly string[] | undefined;
  readonly maxCost?: number | undefined;
  readonly maxTokens?: number | undefined;
}

export function addAdviceFlags(command: Command): Command {
  for (const name of ["model", "modelOption", "modelBudget"] as const) command.addOption(sharedOption(name));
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
