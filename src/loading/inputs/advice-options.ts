import type { AdviceSettings } from "../../agents/advice/adviser.ts";
import { adviceSchema, modelSchema } from "../../world/scenario/advice-schema.ts";
import { checkKnown, parsed } from "./load-advisers.ts";

type Fields = Readonly<Record<string, unknown>>;

interface AdviceOptions {
  readonly model?: string | Fields | undefined;
  readonly modelBudget?: Fields | undefined;
}

/** Checks what `--model`, `--model-option` and `--model-budget` say. @throws {UserError} */
export function adviceSettingsOf({ model, modelBudget = {} }: AdviceOptions): AdviceSettings {
  const fields = typeof model === "string" ? { name: model } : model;
  checkKnown("--model-option", fields, Object.keys(modelSchema.shape));
  checkKnown("--model-budget", modelBudget, ["usdPerDay", "tokensPerDay", "usdRate"]);
  const budget = parsed("--model-budget", adviceSchema.shape.budget, modelBudget);
  return fields === undefined ? { budget } : { model: parsed("--model-option", modelSchema, fields), budget };
}
