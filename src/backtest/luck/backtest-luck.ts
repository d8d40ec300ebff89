import { namesText } from "../../core/names-text.ts";
import { numberText, percentText, signed } from "../../core/figure-text.ts";
import { performanceOf } from "../../results/performance/performance.ts";
import { quantile } from "../../core/statistics/descriptive.ts";
import type { Finding } from "../../model/finding.ts";
import { trialOf } from "../../results/performance/trials.ts";
import type { Distribution, ReportTable } from "../../results/report/table.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import type { HistoryRecipe } from "../histories/other-history.ts";
import { inParallel, type Lane, Lanes, type Workers } from "../sweep/lanes.ts";
import { endOfData, openInputs, type RunSummary } from "../sweep/run-variant.ts";
import { FAULT_FINDING, ShortCutWatch } from "../sweep/short-cut/short-cut-watch.ts";
import {
  type Achieved,
  isAsGood,
  LUCK,
  type Luck,
  luckFinding,
  type LuckOutcome,
  type LuckTest,
  mostlyHolds,
  testLuck,
} from "./luck.ts";
import type { LuckRequest } from "./luck-request.ts";
import { trialLogOf } from "../results/trial-log.ts";
import { withPremises } from "./premises.ts";

/**
 * Runs a backtest's strategy on histories without an edge, and adds the verdict to its record.
 * @param runs the folder that records the variants tried
 * @throws {UserError}
 */
export async function withLuck<Checked extends CheckedBacktest>(
  checked: Checked,
  { luck: histories, allHistories = false }: LuckRequest & { readonly luck: number },
  workers: Workers,
  runs: string | undefined,
): Promise<Checked> {
  const { record } = checked;
  const { seed } = workers.inputs.settings;
  await using lanes = new Lanes(workers, histories);
  const real = openInputs(workers.inputs);
  const watch = new ShortCutWatch();
  let done = 0;
  const runOn = async (history: HistoryRecipe, lane: Lane): Promise<LuckOutcome> => {
    // There is no winner to run again, so the first history is run both ways.
    const shortCut = watch.askFor("number" in history ? history.number - 1 : 0);
    const answer = await lane.run({ parameters: {}, seed, history, shortCut });
    workers.onProgress?.(Math.min(++done, histories), histories);
    if ("failure" in answer) return answer;
    watch.onRun(answer);
    return achievedIn(answer);
  };
  const trials =
    runs === undefined
      ? undefined
      : { log: trialLogOf(record, { ...workers.inputs, runs }), repeated: [trialOf(record)] };
  const test: LuckTest = {
    subject: "strategy",
    scoreName: "Sharpe ratio",
    real: achievedIn({ performance: performanceOf(record) }),
    comparesReturns: mostlyHolds(record),
    period: { startMs: record.startMs, endMs: endOfData(workers.inputs) },
    barMs: record.barMs,
    histories,
    seed,
    stopsEarly: !allHistories,
    lanes: lanes.all.length,
    withPremises: (counted) => withPremises(counted, { record, real, trials }),
    runAll: (recipes) => inParallel(lanes.all, recipes, runOn),
  };
  const luck = await watch.runSoundly(() => testLuck(test));
  const findings = [
    ...luckFindings(luck, record.ownColumns),
    ...(watch.hasFault ? [FAULT_FINDING] : []),
    ...(record.findings ?? []),
  ];
  const tables = [...(record.tables ?? []), ...luckTables(luck)];
  return { ...checked, luck, record: { ...record, findings, tables } };
}

/** Where the real result stands among those of the histories. Empty if none has a result. */
export function luckTables(luck: Luck): ReportTable[] {
  const { real, outcomes, method, scoreName, histories, stoppedShortOf } = luck;
  const achieved = outcomes.filter((outcome) => "score" in outcome);
  if (achieved.length === 0) return [];
  const isStopped = stoppedShortOf !== undefined;
  const isReturn = real.score === real.totalReturn;
  // The first few histories cannot show the line that one in twenty passes.
  const shares = { best: 1, ...(!isStopped && { "95% line": 0.95 }), median: 0.5, worst: 0 };
  const valuesOf = (name: keyof Achieved): number[] => achieved.flatMap((each) => each[name] ?? []);
  const rowOf = (name: string, { score, totalReturn }: Achieved): string[] => [
    name,
    ...(isReturn ? [] : [numberText(score)]),
    signed(percentText(totalReturn)),
  ];
  const rows = Object.entries(shares).map(([name, share]) =>
    rowOf(name, { score: quantile(valuesOf("score"), share), totalReturn: quantile(valuesOf("totalReturn"), share) }),
  );
  const distribution = distributionOf(luck);
  return [
    {
      title: "Without an edge",
      remark: isStopped ? `The test stopped after ${histories} of ${stoppedShortOf} histories. ${method}` : method,
      head: ["", ...(isReturn ? [] : [scoreName]), "Return"],
      rows: [rowOf("real history", real), ...rows],
      ...(distribution.others.length > 0 && { distribution }),
    },
  ];
}

/** Each history is either drawn or counted in a remark. */
function distributionOf({ real, outcomes, scoreName, failed, asGood, comparesReturns = false }: Luck): Distribution {
  const others = outcomes.flatMap((outcome) =>
    "score" in outcome && outcome.score !== null
      ? { value: outcome.score, isAsGood: isAsGood(outcome, real, comparesReturns) }
      : [],
  );
  const unscored = outcomes.length - failed - others.length;
  const unscoredAsGood = asGood - failed - others.filter((other) => other.isAsGood).length;
  const remarks = [
    ...(failed > 0 ? [`${failed} failed, which counts as doing as well`] : []),
    ...(unscored > 0 ? [`${unscored} had no ${scoreName}, of which ${unscoredAsGood} did as well`] : []),
  ];
  return { name: scoreName, isShare: real.score === real.totalReturn, real: real.score, others, remarks };
}

/** The verdict, and what the test has found out about the data. */
export function luckFindings(luck: Luck, ownColumns: readonly string[] = []): Finding[] {
  const causes = new Set(luck.doubts?.map(({ cause }) => cause));
  const kept = causes.has("column") ? [] : ownColumns;
  const findings = [luckFinding(luck), ...derivedColumnFindings(kept)];
  if (luck.spreads === undefined) return findings;
  const widestFirst = Object.entries(luck.spreads).toSorted((a, b) => b[1] - a[1]);
  const spreads = widestFirst.map(([symbol, spread]) => `${percentText(spread)} for ${symbol}`);
  const sentence = `The candles suggest a spread of about ${namesText(spreads)}: --slippage should be half of it or more.`;
  return [...findings, { check: "spread", severity: causes.has("spread") ? "warning" : "note", sentence }];
}

/** Not every series that was computed from prices can be recognised. */
export function derivedColumnFindings(names: readonly string[] = [], check = LUCK): Finding[] {
  if (names.length === 0) return [];
  const sentence = `The other histories keep the real values of ${namesText(names)}. A series that was computed from prices does not fit their prices: compute it in the strategy instead.`;
  return [{ check, severity: "not checked", sentence }];
}

function achievedIn({ performance }: Pick<RunSummary, "performance">): Achieved {
  return { score: performance.sharpe, totalReturn: performance.totalReturn };
}
