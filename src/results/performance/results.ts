import { benchmarkPerformanceOf } from "./benchmark-performance.ts";
import { numberText, percentText } from "../../core/figure-text.ts";
import type { Evidence, Outcome } from "./findings/evidence.ts";
import {
  checkLength,
  checkOverfitting,
  checkSampleSize,
  checkSignificance,
  checkTiming,
  checkTrials,
} from "./findings/luck.ts";
import { checkBenchmark, checkBestDays, checkBestTrades, checkFees, checkProfit } from "./findings/profit.ts";
import { type MemberResult, membersOf } from "./member-results.ts";
import { dailyReturns, performanceOf, periodsPerYear, excessReturns } from "./performance.ts";
import { portfolioOf, type PortfolioResults } from "./portfolio-results.ts";
import { estimateSharpe, sharpeError } from "./statistics/probabilistic-sharpe.ts";
import type { LimitedRerun, TrackRecord } from "./track-record.ts";
import type { Finding } from "../../model/finding.ts";
import { tradeGroupsOf, type TradeGroups } from "./trade-groups.ts";
import { staysInvested } from "./statistics/exposure.ts";
import { carryOf } from "./carry.ts";
import { withPairsJoined } from "./hedged-trades.ts";
import { isMaker, makerResultOf } from "./maker/maker-result.ts";

/** A track record with its statistics and their criticism. */
export interface Results extends Evidence {
  /** The 95% interval of the annualised Sharpe ratio. */
  readonly sharpeInterval: readonly [number, number] | null;
  /** The most severe first, but a strategy's own notes come before all warnings. */
  readonly findings: readonly Finding[];
  readonly checklist: readonly ChecklistItem[];
  readonly portfolio: PortfolioResults;
  readonly tradeGroups: TradeGroups;
  /** Of a swarm. */
  readonly members?: readonly MemberResult[] | undefined;
  /** A rerun under the default loss limits of `paper` and `live`, where they would change the result. */
  readonly withDefaultLimits?: Omit<LimitedRerun, "figures"> | undefined;
}

/** What the JSON of every kind of run says about its results. */
export type ResultFigures = Pick<
  Results,
  "performance" | "withDefaultLimits" | "benchmarkPerformance" | "tradeGroups" | "members" | "carry" | "maker"
>;

export interface ChecklistItem {
  readonly target: string;
  readonly found: string;
  /** An undefined statistic fails, except the profit factor of wins without a loss. */
  readonly passed: boolean;
}

/** The checks that need no second run, in order of weight. */
const CHECKS: Readonly<Record<string, (evidence: Evidence) => Outcome>> = {
  profit: checkProfit,
  length: checkLength,
  trials: checkTrials,
  overfitting: checkOverfitting,
  "sample size": checkSampleSize,
  significance: checkSignificance,
  "best trades": checkBestTrades,
  "best days": checkBestDays,
  fees: checkFees,
  timing: checkTiming,
  benchmark: checkBenchmark,
};

/** The worst first. */
const SEVERITIES: readonly Finding["severity"][] = ["critical", "warning", "not checked", "note", "passed"];

/** Judges a track record. A search over many runs needs only `performanceOf`, which is much cheaper. */
export function resultsOf(record: TrackRecord): Results {
  const performance = performanceOf(record);
  const returns = dailyReturns(record);
  const estimate = estimateSharpe(excessReturns(record));
  const benchmarkPerformance = benchmarkPerformanceOf(record);
  const joined = withPairsJoined(record);
  const evidence = {
    record: joined,
    ...(joined !== record && { carry: carryOf(record) }),
    ...(record.maker && isMaker(record.maker) && { maker: makerResultOf(record.maker) }),
    performance,
    returns,
    isInvested: staysInvested(joined),
    estimate,
    benchmarkPerformance,
    benchmarkReturn: benchmarkPerformance.totalReturn,
  };
  const margin = estimate === null ? NaN : 1.96 * sharpeError(estimate) * Math.sqrt(periodsPerYear(record));
  const { sharpe } = performance;
  const { limited } = record;
  return {
    ...evidence,
    record,
    sharpeInterval: sharpe === null ? null : [sharpe - margin, sharpe + margin],
    findings: findingsOf(evidence),
    checklist: checklistOf(evidence),
    portfolio: portfolioOf(record),
    tradeGroups: tradeGroupsOf(joined),
    members: membersOf(joined),
    withDefaultLimits: limited && { limits: limited.limits, performance: limited.performance, costs: limited.costs },
  };
}

export function resultFigures({
  performance,
  withDefaultLimits,
  benchmarkPerformance,
  tradeGroups,
  members,
  carry,
  maker,
}: ResultFigures): ResultFigures {
  return {
    performance,
    ...(withDefaultLimits && { withDefaultLimits }),
    benchmarkPerformance,
    tradeGroups,
    ...(members && { members }),
    ...(carry && { carry }),
    ...(maker && { maker }),
  };
}

function findingsOf(evidence: Evidence): Finding[] {
  const given = evidence.record.findings ?? [];
  const own = Object.entries(CHECKS).flatMap(([check, run]) => {
    const outcome = given.some((finding) => finding.check === check) ? undefined : run(evidence);
    return outcome === undefined ? [] : [{ check, severity: outcome[0], sentence: outcome[1] }];
  });
  return [...given, ...own].toSorted((a, b) => rankOf(a, evidence) - rankOf(b, evidence));
}

/** The order of all findings, as `--json` lists them. A summary chooses its doubts by `weighFindings`. */
function rankOf({ check, severity }: Finding, { record: { warmUp }, carry }: Evidence): number {
  // The heading tells of that warm-up, so its note need not come before the warnings.
  if (check === "history" && warmUp !== undefined) return SEVERITIES.indexOf(severity);
  // A look ahead would void all the other findings.
  if (check === "look-ahead" && severity === "not checked") return 0.75;
  // A hedged pair's smooth curve meets every target, and needs its caveat beside them.
  if (check === "significance" && severity === "warning" && carry !== undefined) return 0.9;
  // Funding that was not paid is missing from every figure above the findings.
  if (check === "funding" && severity === "warning") return 0.6;
  return Math.min(SEVERITIES.indexOf(severity), check === "history" || check === "universe" ? 0.5 : Infinity);
}

function checklistOf({ performance, record: { limitsBroken = 0 } }: Evidence): ChecklistItem[] {
  const { sharpe, winRate, profitFactor, maxDrawdown } = performance;
  return [
    { target: "Sharpe above 1.5", found: numberText(sharpe), passed: (sharpe ?? 0) > 1.5 },
    { target: "Win rate above 55%", found: percentText(winRate), passed: (winRate ?? 0) > 0.55 },
    {
      target: "Profit factor above 1.5",
      found: numberText(profitFactor),
      passed: profitFactor === null ? (winRate ?? 0) > 0 : profitFactor > 1.5,
    },
    { target: "Drawdown below 15%", found: percentText(-maxDrawdown), passed: maxDrawdown > -0.15 },
    { target: "No limit broken", found: numberText(limitsBroken, 0), passed: limitsBroken === 0 },
  ];
}
