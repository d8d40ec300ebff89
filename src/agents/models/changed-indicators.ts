import type { Indicators } from "../strategy/indicators/declare-indicators.ts";
import type { IndicatorName } from "../strategy/indicators/indicator-table.ts";

/** These ignored their `source` when model cards had no `trials` yet. */
const CHANGED: readonly IndicatorName[] = ["donchian", "cci", "vwap", "mfi", "aroon", "awesome"];

/** The indicators for a model whose card has no `trials`. One that would give it other values than it has learned throws a TypeError. */
export function withoutChangedIndicators(indicators: Indicators, model: string): Indicators {
  const checked = CHANGED.map((name) => {
    const declare = indicators[name] as (...given: unknown[]) => unknown;
    const refusing = (...given: unknown[]): unknown => {
      if (given.some((each) => each instanceof Object && "source" in each && each.source !== undefined))
        throw new TypeError(`models.${model}: it was trained when ${name} ignored its source: train again`);
      return declare(...given);
    };
    return [name, refusing] as const;
  });
  return { ...indicators, ...Object.fromEntries(checked) };
}
