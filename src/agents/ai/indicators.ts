import { formatDuration } from "../../core/duration.ts";
import type { Nanos } from "../../core/units.ts";
import type { FeatureDeclaration } from "../../desk/signal/features/feature-spec.ts";
import { settleFeature } from "../../desk/signal/features/feature-spec.ts";
import type { IndicatorName } from "./settings.ts";

/** An indicator on one timeframe: a feature of the desk. */
export interface Indicator {
  readonly feature: FeatureDeclaration;
  /** Its name with its parameters, such as `rsi_14`. */
  readonly label: string;
  /** The most time that it needs before its first value. */
  readonly warmUpNs: Nanos;
}

export function indicatorOf(kind: IndicatorName, everyNs: Nanos): Indicator {
  const feature = { name: `ai.${kind}.${formatDuration(everyNs)}`, kind, everyNs };
  const { fast, length, signal } = settleFeature(feature).parameters;
  const label = [kind, ...[fast, length, signal].filter((bars) => bars > 0)].join("_");
  return { feature, label, warmUpNs: (length + signal + 1) * everyNs };
}
