import { UserError } from "../../core/errors.ts";
import { knownCostMicroUsd, TYPICAL_DECISION } from "../ai/prices.ts";
import type { ModelSettings } from "../ai/settings.ts";
import type { AdviceSettings, LoadedAdvisers } from "./adviser.ts";

/** @throws {UserError} if a model's cost cannot be booked in the account's currency, or cannot be held to the cap */
export function checkPayable({ byName, services }: LoadedAdvisers, settings: AdviceSettings, currency: string): void {
  const { usdRate, usdInAll } = settings.budget;
  const checkBookable = (payee: string, microUsd = 0): void => {
    if (microUsd > 0 && !currency.includes("USD") && usdRate === undefined)
      throw new UserError(
        `${payee} is paid in dollars, and the account is in ${currency}: add --model-budget usdRate=<${currency} for one dollar>`,
      );
  };
  for (const { name, costMicroUsd } of services.values()) checkBookable(`the service ${name}`, costMicroUsd);
  for (const adviser of byName.values()) {
    const model = adviser.modelUnder(settings.model);
    if (model === undefined) continue;
    if (usdInAll !== undefined) checkPriced(model);
    checkBookable(model.name, knownCostMicroUsd(model, TYPICAL_DECISION));
  }
}

export function isPriced(model: ModelSettings): boolean {
  return knownCostMicroUsd(model, TYPICAL_DECISION) !== undefined;
}

/** @throws {UserError} */
export function checkPriced(model: ModelSettings): void {
  if (isPriced(model)) return;
  throw new UserError(
    `--max-cost: the price of ${model.name} is unknown: state it, as in --model-option 'usdPerMillionTokens={"input":1,"output":4}'`,
  );
}
