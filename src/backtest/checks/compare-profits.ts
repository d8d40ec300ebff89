// The checks that ask whether the profit holds under another assumption. Under a budget they compare the start of both runs.
import { firstFrom } from "../../core/first-from.ts";
import { timeText } from "../../data/time/bar-time.ts";
import { EquityPath } from "../../results/performance/equity-path.ts";
import { numberText } from "../../core/figure-text.ts";
import { netProfit } from "../../results/performance/performance.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import type { Finding } from "../../model/finding.ts";
import type { BacktestOptions, BacktestRecord } from "../backtest-record.ts";
import { BUDGET_ADVICE } from "./budget.ts";
import type { CheckSubject } from "./subject.ts";

/** What the bars of a rerun cost at least, in passes. Fewer would tell too little. */
const SPAN_COST_MIN = 0.05;

/** The backtest and its rerun, over the same time. */
export interface Comparison {
  readonly own: Earnings;
  readonly other: Earnings;
  readonly rerun: BacktestRecord;
  /**
   * The profit against which a change counts as large. It is the backtest's own. Where only its start was compared and earned
   * little, it is what that time would have earned at the pace of the whole.
   */
  readonly stake: number;
  /** Set if only the start was compared: a sentence that says how much. */
  readonly coverage?: string;
}

interface Earnings {
  readonly profit: number;
  readonly fills: number;
}

export interface ProfitCheck {
  readonly name: string;
  readonly change: Partial<BacktestOptions>;
  /** Among how many checks the rest of the budget is divided, including this one. */
  readonly sharers: number;
}

/** A loss already makes the verdict as bad as it can be, so a long backtest spends nothing on doubting its profit. */
export function skipsProfitChecks({ budget, record }: CheckSubject): boolean {
  return budget !== undefined && netProfit(record) < 0;
}

/** @returns the finding of a check that was left out, in place of a comparison @throws {UserError} if the rerun fails */
export async function compareProfits(
  subject: CheckSubject,
  { name, change, sharers }: ProfitCheck,
): Promise<Comparison | Omit<Finding, "check">> {
  const { record, budget } = subject;
  if (budget === undefined) {
    const rerun = await subject.rerun(change);
    return { own: earningsOf(record), other: earningsOf(rerun), rerun, stake: netProfit(record) };
  }
  const leftOut = (severity: Finding["severity"], reason: string): Omit<Finding, "check"> => ({
    severity,
    sentence: `The ${name} check was left out, because ${reason}: ${BUDGET_ADVICE}.`,
  });
  if (skipsProfitChecks(subject)) return leftOut("note", "the strategy has lost money anyway");

  const { curve, fills, startingCash } = record;
  const startCost = budget.costToStart(-Infinity);
  const spanCost = Math.max(SPAN_COST_MIN, budget.left / sharers - startCost);
  if (startCost + SPAN_COST_MIN > budget.left) return leftOut("not checked", "no time was left for it");
  // The rerun ends at a point of the curve, where the backtest's own equity is known.
  const point = firstFrom(curve.timeMs, budget.endAfter(-Infinity, spanCost) + 1) - 1;
  const toMs = point < 0 ? -Infinity : curve.timeMs[point];
  const own = { profit: curve.equity[point] - startingCash, fills: fillsBefore(record, toMs) };
  if (own.fills === 0) return leftOut("not checked", "a short rerun would end before the first fill");

  budget.spend(budget.costOf({ toMs }));
  // A row that opens before the end may close after it, so the rerun's last mark can be a later one.
  const path = new EquityPath();
  const rerun = await subject.rerun({ ...change, toMs, equityPath: path });
  const mark = Math.max(0, firstFrom(path.timeMs, toMs + 1) - 1);
  const other = { profit: path.equity[mark] - startingCash, fills: fillsBefore(rerun, toMs) };
  const growth = (1 + netProfit(record) / startingCash) ** (point / (curve.timeMs.length - 1));
  const covered = `${numberText(own.fills, 0)} of the ${numberText(fills.length, 0)} fills`;
  return {
    own,
    other,
    rerun,
    stake: Math.max(own.profit, (growth - 1) * startingCash),
    coverage: `Both figures end at ${timeText(toMs)}, after ${covered}: ${BUDGET_ADVICE}.`,
  };
}

/** Warns if the rerun loses half of the profit, and passes a change of up to a fifth. */
export function judgedChange(
  { own, other, stake, coverage }: Comparison,
  { figures, advice }: Readonly<Record<"figures" | "advice", string>>,
): Omit<Finding, "check"> {
  const covered = coverage === undefined ? "" : ` ${coverage}`;
  const lost = own.profit - other.profit;
  if (stake > 0 && lost > stake / 2) return { severity: "warning", sentence: `${figures}: ${advice}.${covered}` };
  if (Math.abs(lost) <= Math.abs(own.profit) / 5)
    return {
      severity: "passed",
      sentence: `${figures}.${covered}`,
      ...(coverage !== undefined && { kind: "shortened" }),
    };
  return { severity: "note", sentence: `${figures}: treat differences of that size as noise.${covered}` };
}

function earningsOf(record: TrackRecord): Earnings {
  return { profit: netProfit(record), fills: record.fills.length };
}

function fillsBefore({ fills }: TrackRecord, toMs: number): number {
  return fills.findLastIndex(({ timeMs }) => timeMs < toMs) + 1;
}
