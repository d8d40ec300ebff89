import type { StrategySetting } from "../../desk/strategies/strategies.ts";
import type { DeskSpec } from "../scenario/desk-schema.ts";
import { millionthsOf } from "../scenario/amounts.ts";
import { limitValue } from "./limit-value.ts";

/** The default for a strategy: enabled, with no criteria beyond the limits. */
const FREE: StrategySetting = { state: "enabled", criteria: undefined, otherwise: "disabled" };

/** How a scenario has a strategy. `decimals` are of the reporting asset. */
export function strategySettingOf(spec: DeskSpec, name: string, decimals: number): StrategySetting {
  const fields = spec.strategies.find((strategy) => strategy.name === name);
  if (fields === undefined) return FREE;
  const { state, otherwise, criteria } = fields;
  const share = (percent: number | undefined): number | undefined => percent && millionthsOf(percent);
  return {
    state,
    otherwise,
    criteria: {
      lossMax: criteria.loss === undefined ? undefined : limitValue("money", criteria.loss, decimals),
      fillRateMin: share(criteria.fillRate),
      slippageMax: share(criteria.slippage),
      errorRateMax: share(criteria.errorRate),
      ordersMin: criteria.afterOrders,
    },
  };
}
