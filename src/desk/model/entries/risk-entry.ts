import type { Lots, Nanos, Ticks, Units } from "../../../core/units.ts";
import type { LimitChange } from "../limits.ts";
import type { ScopeKind } from "../scope-kind.ts";

export type EquityMark = readonly [scope: ScopeKind, name: string, equity: Units, dayStart: Units, peak: Units];

/**
 * What a scope's limits in per cent go by: what turns its equity into its capital, by which the next start sees that the
 * budget has changed, and the parts of its losses that belong to money which has been taken out.
 */
export type ShareMark = readonly [scope: ScopeKind, name: string, offset: Units, ofDay: Units, ofPeak: Units];

/** The price at which a holding at a real exchange was last valued. Its market may have none after a restart. */
export interface LastPrice {
  readonly market: number;
  readonly priceTicks: Ticks;
}

/** Journal entries of the risk stage, other than approved orders. */
export type RiskEntry =
  /** A change after those that the configuration makes. */
  | { readonly kind: "limitsChanged"; readonly change: LimitChange }
  /** Equity, and from where losses and drawdowns are measured, where that has changed. */
  | {
      readonly kind: "equityMarked";
      readonly marks: readonly EquityMark[];
      readonly shares?: readonly ShareMark[];
      readonly isOfOtherAssets?: true;
      readonly lastPrices?: readonly LastPrice[];
    }
  /** The number of the next order, working lots in each market, and by scope until when its order rate is used up. */
  | {
      readonly kind: "riskKept";
      readonly nextOrder: number;
      readonly working: readonly (readonly [buys: Lots, sells: Lots])[];
      readonly rates: readonly (readonly [scope: ScopeKind, name: string, fullNs: Nanos])[];
    }
  /** By agent: the number of its last intent, approved or not. */
  | { readonly kind: "intentsKept"; readonly lastIntents: readonly number[] };
