import type { Nanos } from "../../../core/units.ts";
import type { Interval } from "../../../results/performance/statistics/block-ratio.ts";

export const RULE_KINDS = ["maker", "taker", "execution"] as const;
export type RuleKind = (typeof RULE_KINDS)[number];

/** A stretch of the run's time, without its end. */
export interface Block {
  readonly fromNs: Nanos;
  readonly toNs: Nanos;
}

/** A mean with its confidence interval. */
export type { Interval };

/** One figure in both markets, with 95% intervals; null where there were too few fills. */
export interface Compared {
  readonly real: Interval | null;
  readonly twin: Interval | null;
  /** Twin less real. Its interval is of 99%, since a verdict looks at several. */
  readonly difference: Interval | null;
}

/** In basis points of turnover, positive in the rule's favour. */
export interface AfterFill {
  readonly seconds: number;
  /** From the mid just before the fill to the mid so much later. */
  readonly moveBp: Compared;
  /** From the fill's price to that later mid. */
  readonly markoutBp: Compared;
}

export interface RuleResult {
  readonly name: string;
  readonly kind: RuleKind;
  readonly description: string;
  /** Orders that traded in the judged blocks. */
  readonly filledOrders: { readonly real: number; readonly twin: number };
  /** Lots filled for each lot ordered. */
  readonly fillRate: Compared;
  /** Without the horizons that the recording is too short for. */
  readonly afterFill: readonly AfterFill[];
  /** Before fees. An execution rule's is measured against the mid at the start of its task. */
  readonly profitBp: Compared;
}

export interface KindVerdict {
  readonly kind: RuleKind;
  /** `open`: no difference shows beyond chance. `unknown`: too few fills to compare. */
  readonly verdict: "flatters" | "mixed" | "harsher" | "open" | "unknown";
  readonly sentence: string;
}

/** How large and how fast the rules trade. */
export interface PanelScale {
  readonly orderLots: number;
  readonly paceSeconds: number;
}

export interface PanelResult extends PanelScale {
  /** One way. */
  readonly latencyNs: Nanos;
  readonly blocks: number;
  readonly rules: readonly RuleResult[];
  /** Spearman's, of the rules' profits; null if fewer than five have one in both markets. */
  readonly rankCorrelation: number | null;
  readonly verdicts: readonly KindVerdict[];
  /** Sentences. */
  readonly leftOut: readonly string[];
}
