import { LOSS_LIMITS } from "../../desk/model/limits.ts";
import { quantile } from "../../core/statistics/descriptive.ts";
import type { Span } from "./spans.ts";

/** Of fractions, where a loss is negative. */
export interface Quantiles {
  readonly worst: number;
  /** The 95% line: one in twenty is worse. */
  readonly p5: number;
  readonly median: number;
  readonly p95: number;
}

/** How many spans of one length turned out. */
export interface Spread extends Readonly<Record<"worstHour" | "worstDay" | "drawdown" | "totalReturn", Quantiles>> {
  readonly count: number;
  /** The shares of them that reach the default limits of `paper` and `live`, that lose half or everything, and in which nothing happens. */
  readonly chances: Readonly<Record<"dailyLossLimit" | "drawdownLimit" | "halved" | "ruin" | "idle", number>>;
}

/** Null for no spans. */
export function spreadOf(spans: readonly Span[]): Spread | null {
  if (spans.length === 0) return null;
  const quantilesOf = (figure: keyof Span): Quantiles => {
    const values = spans.map((span) => span[figure]);
    const at = (share: number): number => quantile(values, share) ?? NaN;
    return { worst: at(0), p5: at(0.05), median: at(0.5), p95: at(0.95) };
  };
  const shareWith = (holds: (span: Span) => boolean): number =>
    spans.filter((span) => holds(span)).length / spans.length;
  return {
    count: spans.length,
    worstHour: quantilesOf("worstHour"),
    worstDay: quantilesOf("worstDay"),
    drawdown: quantilesOf("drawdown"),
    totalReturn: quantilesOf("totalReturn"),
    chances: {
      dailyLossLimit: shareWith(({ worstDay }) => -worstDay >= LOSS_LIMITS.dailyLoss.defaultPercent / 100),
      drawdownLimit: shareWith(({ drawdown }) => -drawdown >= LOSS_LIMITS.drawdown.defaultPercent / 100),
      halved: shareWith(({ drawdown }) => drawdown <= -0.5),
      ruin: shareWith(({ drawdown }) => drawdown <= -1),
      idle: shareWith(({ drawdown, totalReturn }) => drawdown === 0 && totalReturn === 0),
    },
  };
}
