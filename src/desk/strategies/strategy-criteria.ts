import type { Units } from "../../core/units.ts";
import type { StrategyScore } from "../model/entries/score-entry.ts";
import { errorRateMillionths, fillRateMillionths, slippageMillionths } from "./strategy-score.ts";
import type { SwitchReason } from "../model/switch-reason.ts";

/** Criteria that an enabled strategy must meet; omitted ones are not checked. Shares are in millionths. */
export interface StrategyCriteria {
  /** In the reporting asset, since the strategy was last enabled. */
  readonly lossMax?: Units | undefined;
  readonly fillRateMin?: number | undefined;
  readonly slippageMax?: number | undefined;
  readonly errorRateMax?: number | undefined;
  /** How many orders must be done before shares are checked. */
  readonly ordersMin: number;
}

/** A criterion that a strategy has not met. */
export interface BrokenCriterion {
  readonly reason: SwitchReason;
  readonly limit: number;
  readonly found: number;
}

/** @param profitUnits since the strategy was last enabled */
export function brokenCriterion(
  criteria: StrategyCriteria,
  score: StrategyScore,
  profitUnits: Units,
): BrokenCriterion | undefined {
  const { lossMax, fillRateMin, slippageMax, errorRateMax, ordersMin } = criteria;
  const loss = 0 - profitUnits;
  if (lossMax !== undefined && loss >= lossMax) return { reason: "loss", limit: lossMax, found: loss };
  if (score.orders < ordersMin) return undefined;
  const fillRate = fillRateMillionths(score);
  if (fillRateMin !== undefined && fillRate !== undefined && fillRate < fillRateMin)
    return { reason: "fillRate", limit: fillRateMin, found: fillRate };
  const slippage = slippageMillionths(score);
  if (slippageMax !== undefined && slippage !== undefined && slippage > slippageMax)
    return { reason: "slippage", limit: slippageMax, found: slippage };
  const errorRate = errorRateMillionths(score);
  if (errorRateMax !== undefined && errorRate !== undefined && errorRate > errorRateMax)
    return { reason: "errorRate", limit: errorRateMax, found: errorRate };
  return undefined;
}
