import { numberText, percentText, plural } from "../../core/figure-text.ts";
import { resultsOf } from "../../results/performance/results.ts";
import { deflatedSharpe } from "../../results/performance/statistics/deflated-sharpe.ts";
import type { Luck } from "../../backtest/luck/luck.ts";
import { behaviourOf } from "./behaviour.ts";
import { countBets } from "./bets.ts";
import { type TrialRun, yearlyEdge } from "./edge.ts";
import type { Figures, ResearchTrial, Verdict } from "./search-files.ts";

export const BETS_MIN = 10;
/** It is shorter, and must not be lost to a candidate that merely keeps its pace. */
export const HOLD_OUT_BETS_MIN = 3;
/** A hold-out is not spent on less than the best of as many worthless trials would show. */
export const DEFLATED_MIN = 0.5;
const CONFIDENCE = 0.95;

export function figuresOf(run: TrialRun): Figures {
  const { record, edge: estimate } = run;
  const { performance, findings } = resultsOf(record);
  const { totalReturn, sharpe, maxDrawdown } = performance;
  const hasShorts = record.trades.some(({ side }) => side === "short");
  return {
    totalReturn,
    sharpe,
    maxDrawdown,
    fills: record.fills.length,
    bets: countBets(record),
    barMs: record.barMs,
    behaviour: behaviourOf(record),
    hasShorts,
    edge: yearlyEdge(run),
    estimate,
    findings,
  };
}

/**
 * The probability that an edge exceeds the best of so many worthless ones. Their variance is that of independent
 * trials: the observed one would shrink with each near copy or failure.
 */
export function deflated(figures: Figures | undefined, trials: number): number {
  const estimate = figures?.estimate;
  return (estimate && deflatedSharpe(estimate, { trials, variance: 1 / (estimate.periods - 1) })) ?? 0;
}

/** The trials that ran to their end, the highest edge first. */
export function byEdge(trials: readonly ResearchTrial[]): ResearchTrial[] {
  return trials
    .filter(({ figures }) => figures !== undefined)
    .sort((a, b) => (b.figures?.edge ?? 0) - (a.figures?.edge ?? 0));
}

/** The highest edge among the trials that made a profit with enough bets. */
export function bestOf(trials: readonly ResearchTrial[]): ResearchTrial | undefined {
  return byEdge(trials).find(({ figures }) => figures !== undefined && lackOf(figures, BETS_MIN) === undefined);
}

/** Whether a candidate meets every condition but the luck test. */
export function passesHoldOut(holdOut: Figures): boolean {
  return lackOf(holdOut, HOLD_OUT_BETS_MIN) === undefined && deflated(holdOut, 1) >= CONFIDENCE;
}

export function judgeHoldOut(trial: number, holdOut: Figures, luck: Luck | undefined): Verdict {
  const isFound = passesHoldOut(holdOut) && luck?.verdict === "beats luck";
  const evidence = `has an edge of ${numberText(holdOut.edge)}, which is above zero with a confidence of ${percentText(deflated(holdOut, 1))} (needed: ${100 * CONFIDENCE}%)`;
  const result = `${headlineOf({ isFound, luck })}: on the hold-out, trial ${trial} ${lackOf(holdOut, HOLD_OUT_BETS_MIN) ?? evidence}.`;
  return { isFound, sentence: luck === undefined ? result : `${result} ${luck.sentence}`, holdOut, luck };
}

/** The first words of a verdict on the hold-out. */
export function headlineOf({ isFound, luck }: Pick<Verdict, "isFound" | "luck">): string {
  if (isFound) return "Edge found";
  return luck?.verdict === "cannot tell" ? "Cannot tell" : "Nothing found";
}

/** A sentence to append to a verdict, or nothing. */
export function hindsightText(dependsOn: readonly string[] = []): string {
  if (dependsOn.length === 0) return "";
  return ` Warning: this trial's result depends on ${dependsOn.join(" and ")}. That may be hindsight, which no hold-out can rule out.`;
}

/** A stored trial whose bets were never counted has at most one for each fill. */
export function lackOf({ fills, bets = fills, totalReturn }: Figures, betsMin: number): string | undefined {
  if (bets < betsMin) return `has only ${bets} of the ${betsMin} bets that a verdict needs`;
  return (totalReturn ?? 0) > 0 ? undefined : `returns ${percentText(totalReturn)}`;
}

export function outcomeText({ figures, error, refused }: ResearchTrial): string {
  if (refused !== undefined) return `failed before it saw any data, which does not raise the bar: ${error}`;
  if (figures === undefined) return `failed: ${error}`;
  const { edge, sharpe, totalReturn, maxDrawdown, fills, bets } = figures;
  const activity = bets === undefined ? `${fills} fills` : `${plural(bets, "bet")} in ${plural(fills, "fill")}`;
  return `edge ${numberText(edge)}, Sharpe ${numberText(sharpe)}, return ${percentText(totalReturn)}, drawdown ${percentText(maxDrawdown)}, ${activity}`;
}
