import { namesText } from "../../core/names-text.ts";
import { numberText, percentText, signed } from "../../runs/performance/figure-text.ts";
import { performanceOf } from "../../runs/performance/performance.ts";
import { quantile } from "../../core/statistics/descriptive.ts";
import type { Finding } from "../../runs/performance/track-record.ts";
import type { ReportTable } from "../../runs/report/table.ts";
import type { CheckedBacktest } from "../checked-backtest.ts";
import { Lanes, type Workers } from "../sweep/lanes.ts";
import { endOfData, type RunAnswer, type RunSummary } from "../sweep/run-variant.ts";
import { type Achieved, LUCK, type Luck, luckFinding, type LuckOutcome, mostlyHolds, testLuck } from "./luck.ts";

/** Runs a backtest's strategy on histories without an edge, and adds the verdict to its record. @throws {UserError} */
export async function withLuck<Checked extends CheckedBacktest>(
  checked: Checked,
  histories: number,
  workers: Workers,
): Promise<Checked> {
  const { record } = checked;
  const { seed } = workers.inputs.settings;
  await using lanes = new Lanes(workers);
  const luck = await testLuck({
    subject: "strategy",
    scoreName: "Sharpe ratio",
    real: achievedIn({ performance: performanceOf(record) }),
    comparesReturns: mostlyHolds(record),
    period: { startMs: record.startMs, endMs: endOfData(workers.inputs) },
    barMs: record.barMs,
    histories,
    seed,
    runAll: (recipes) => {
      const tasks = recipes.map((history) => ({ parameters: {}, seed, history }));
      return lanes.runAll(tasks, outcomeOf);
    },
  });
  const findings = [luckFinding(luck), ...derivedColumnFindings(record.ownColumns), ...(record.findings ?? [])];
  const tables = [...(record.tables ?? []), ...luckTables(luck)];
  return { ...checked, luck, record: { ...record, findings, tables } };
}

/** Where the real result stands among those of the histories. Empty if none has a result. */
export function luckTables({ real, outcomes, method, scoreName }: Luck): ReportTable[] {
  const achieved = outcomes.filter((outcome) => "score" in outcome);
  if (achieved.length === 0) return [];
  const figuresOf = (name: keyof Achieved): (number | null)[] => {
    const values = achieved.flatMap((each) => each[name] ?? []);
    return [real[name], ...[0, 0.5, 0.95, 1].map((share) => quantile(values, share))];
  };
  const scores = [scoreName, ...figuresOf("score").map((score) => numberText(score))];
  const returns = ["Return", ...figuresOf("totalReturn").map((gain) => signed(percentText(gain)))];
  const head = ["", "real history", "worst", "median", "95% line", "best"];
  const rows = real.score === real.totalReturn ? [returns] : [scores, returns];
  return [{ title: "Without an edge", remark: method, head, rows }];
}

/** Nothing tells a series that was computed from prices from one that was not. */
export function derivedColumnFindings(names: readonly string[] = [], check = LUCK): Finding[] {
  if (names.length === 0) return [];
  const sentence = `The other histories keep the real values of ${namesText(names)}. A series that was computed from prices does not fit their prices: compute it in the strategy instead.`;
  return [{ check, severity: "not checked", sentence }];
}

function outcomeOf(answer: RunAnswer): LuckOutcome {
  return "failure" in answer ? answer : achievedIn(answer);
}

function achievedIn({ performance }: Pick<RunSummary, "performance">): Achieved {
  return { score: performance.sharpe, totalReturn: performance.totalReturn };
}
