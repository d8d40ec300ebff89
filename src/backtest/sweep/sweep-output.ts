import { stateKind } from "../../results/kinds/run-files.ts";
import type { Finding } from "../../model/finding.ts";
import { summaryOf } from "../../results/performance/result-summary.ts";
import { resultFigures } from "../../results/performance/results.ts";
import { writeEquityTable, writeResults } from "../../results/report/results/write-results.ts";
import { RunDirectory } from "../../runs/run-directory.ts";
import { withStoreUrls } from "../../store/s3/store-paths.ts";
import type { JudgedSweep } from "./judge-sweep.ts";
import type { Variant } from "./run-sweep.ts";
import { sweepPage } from "./sweep-page.ts";
import { sweepCsv } from "./sweep-tables.ts";
import type { Objective, WalkForward } from "./walk-forward.ts";
import type { ResultFigures } from "../../results/performance/results.ts";
import { printedFindings } from "../../results/performance/findings/finding-text.ts";

type Row = Pick<Variant, "parameters" | "score" | "spread" | "performance">;

/** What `sweep --json` prints. */
export interface SweepSummary extends Pick<
  JudgedSweep,
  "runs" | "cached" | "trials" | "deflatedSharpe" | "overfitting" | "failures" | "luck" | "shortCut"
> {
  /** Set if the prices are made up: one sentence on how. */
  readonly madeUp?: string;
  readonly best: Row;
  /** The best variant under the default loss limits of `paper` and `live`, where they would change its result. */
  readonly withDefaultLimits?: ResultFigures["withDefaultLimits"];
  /** Where all variants start, if a warm-up has moved that. A backtest with this `from` repeats any of them. */
  readonly from?: string;
  readonly benchmarkPerformance: ResultFigures["benchmarkPerformance"];
  /** Of the best variant. */
  readonly tradeGroups: ResultFigures["tradeGroups"];
  /** Of the best variant, if it is a swarm. */
  readonly members?: ResultFigures["members"];
  /** Of the best variant, if it makes markets. */
  readonly maker?: ResultFigures["maker"];
  /** Of the best variant, if it has advisers. */
  readonly advisers?: JudgedSweep["best"]["advisers"];
  /** What the scores are: `totalReturn` if the one that was asked for is undefined. */
  readonly objective: Objective;
  /** The figures out of sample. All others are in sample. */
  readonly walkForward: (Omit<WalkForward, "record"> & { readonly record?: undefined }) | null;
  readonly findings: readonly Finding[];
  /** The best first. */
  readonly variants: readonly Row[];
  /** Its folder, if it was stored. */
  readonly run?: string;
}

export function storeSweep(sweep: JudgedSweep, command: string): { directory: RunDirectory; summary: SweepSummary } {
  const { runs, inputs } = sweep.plan;
  const directory = RunDirectory.create(runs, `${inputs.name}-sweep`, new Date());
  const summary = { ...sweepSummary(sweep), run: withStoreUrls(directory.path) };
  stateKind(directory.path, sweep.walkForward === undefined ? "sweep" : "walk-forward");
  directory.writeJson("sweep.json", summary);
  directory.writeText("sweep.csv", sweepCsv(sweep));
  if (sweep.walkForward !== undefined) writeEquityTable(directory.path, sweep.walkForward.record);
  const best = directory.child("best");
  const results = writeResults(best.path, sweep.results.record);
  best.writeJson("performance.json", { ...resultFigures(results), summary: summaryOf(results) });
  directory.writeReport(sweepPage(sweep, command));
  return { directory, summary };
}

export function sweepSummary(sweep: JudgedSweep): SweepSummary {
  const { objective, runs, cached, trials, deflatedSharpe, overfitting, walkForward, failures } = sweep;
  const variants = sweep.variants.map(({ parameters, score, spread, performance }) => ({
    parameters,
    score,
    spread,
    performance,
  }));
  return {
    ...(sweep.best.madeUp !== undefined && { madeUp: sweep.best.madeUp }),
    walkForward: walkForward === undefined ? null : { ...walkForward, record: undefined },
    best: variants[0],
    ...(sweep.results.withDefaultLimits && { withDefaultLimits: sweep.results.withDefaultLimits }),
    ...(sweep.start && { from: sweep.start.from }),
    benchmarkPerformance: sweep.results.benchmarkPerformance,
    tradeGroups: sweep.results.tradeGroups,
    ...(sweep.results.members && { members: sweep.results.members }),
    ...(sweep.results.maker && { maker: sweep.results.maker }),
    ...(sweep.best.advisers && { advisers: sweep.best.advisers }),
    objective,
    runs,
    cached,
    ...(sweep.shortCut && { shortCut: sweep.shortCut }),
    trials,
    deflatedSharpe,
    overfitting,
    ...(sweep.luck && { luck: sweep.luck }),
    findings: printedFindings(sweep.results.findings),
    failures,
    variants,
  };
}
