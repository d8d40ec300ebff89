import { numberText, percentText, plural, signed } from "../../core/figure-text.ts";
import type { Performance } from "../../results/performance/performance.ts";
import { mean, quantile } from "../../core/statistics/descriptive.ts";
import { csvRow } from "../../results/report/results/csv-file.ts";
import { type JudgedSweep, unseenDataAdvice } from "./judge-sweep.ts";
import type { Sweep } from "./run-sweep.ts";
import { wholeRunsRow } from "./short-cut/short-cut-watch.ts";
import { ReportClock } from "../../results/report/results/clock.ts";
import type { WalkForward } from "./walk-forward.ts";
import { parametersText } from "./space.ts";

export const FIGURES = {
  sharpe: { title: "Sharpe", text: numberText },
  sortino: { title: "Sortino", text: numberText },
  calmar: { title: "Calmar", text: numberText },
  totalReturn: { title: "return", text: (value: number | null): string => signed(percentText(value)) },
  maxDrawdown: { title: "drawdown", text: percentText },
  trades: { title: "trades", text: (value: number | null): string => numberText(value, 0) },
  winRate: { title: "win rate", text: percentText },
} as const;

export function sweepSubtitle({ plan, runs, cached, repeated, best }: Sweep): string {
  const ofCache = cached > 0 ? ` (${numberText(cached, 0)} cached)` : "";
  const dropped = repeated > 0 ? `, and ${numberText(repeated, 0)} more before their start was known` : "";
  return `${best.market ?? best.instrument}; ${plan.search} search, ${plural(runs, "run")}${ofCache}${dropped}`;
}

/** What a walk-forward test leads with: a name, a value and a remark each. */
export function outOfSampleRows(walkForward: WalkForward): string[][] {
  const { totalReturn, maxDrawdown, sharpe, inSampleSharpe, benchmarkReturn, folds, record } = walkForward;
  const gain = FIGURES.totalReturn.text;
  return [
    ["Walk-forward return", gain(totalReturn), `buy and hold ${gain(benchmarkReturn)} on the same days`],
    ["Walk-forward Sharpe", numberText(sharpe), `${numberText(inSampleSharpe)} in training`],
    [
      "Walk-forward drawdown",
      percentText(maxDrawdown),
      `${plural(folds.length, "window")} from ${new ReportClock(record).brief(record.startMs)}`,
    ],
  ];
}

export const OUT_OF_SAMPLE = "Out of sample: each window trades the variant that was best before it";
export const IN_SAMPLE = "In sample: ranked on all the data, which flatters the best";

/** The figures of the search in both terminal and page: a name, a value and a remark each. */
export function sweepHeadline(sweep: JudgedSweep): string[][] {
  const { objective, variants, walkForward, results } = sweep;
  const { title, text } = FIGURES[objective];
  const held = results.benchmarkPerformance;
  const gain = FIGURES.totalReturn.text;
  const profitable = variants.filter(({ performance }) => (performance.totalReturn ?? 0) > 0).length;
  return [
    [`Best ${title}`, text(variants[0].score), parametersText(variants[0].parameters)],
    ...limitedRows(sweep),
    [
      `Median ${title}`,
      text(
        quantile(
          variants.flatMap(({ score }) => score ?? []),
          0.5,
        ),
      ),
      `${numberText(profitable, 0)} of ${plural(variants.length, "variant")} made a profit`,
    ],
    [
      "Buy and hold",
      gain(results.benchmarkReturn),
      `Sharpe ${numberText(held.sharpe)}, drawdown ${percentText(held.maxDrawdown)}`,
    ],
    [
      "Deflated Sharpe",
      percentText(sweep.deflatedSharpe),
      `chance that the best beats luck, after ${plural(sweep.trials, "trial")}`,
    ],
    ["Overfitting (PBO)", percentText(sweep.overfitting), "how often a winner is below the median elsewhere"],
    ...(walkForward === undefined ? [["Walk-forward Sharpe", "-", unseenDataAdvice(sweep)]] : []),
    ...(sweep.shortCut === undefined ? [] : [wholeRunsRow(sweep.shortCut)]),
  ];
}

function limitedRows({ results: { performance, withDefaultLimits } }: JudgedSweep): string[][] {
  if (withDefaultLimits === undefined) return [];
  const gain = FIGURES.totalReturn.text;
  const remark = `the best at a desk's limits, instead of ${gain(performance.totalReturn)}`;
  return [["With limits", gain(withDefaultLimits.performance.totalReturn), remark]];
}

/** A header, then the best variants; without parameters, the seeds. */
export function rankingRows(
  { plan: { space }, objective, variants, results }: JudgedSweep,
  rowsMax: number,
): string[][] {
  const ofTrades = results.maker === undefined ? (["trades", "winRate"] as const) : [];
  const isMaker = results.maker !== undefined;
  const hasSharpe = !isMaker || variants.some(({ performance }) => performance.sharpe !== null);
  const names = [
    ...new Set([objective, hasSharpe ? "sharpe" : objective, "totalReturn", "maxDrawdown", ...ofTrades] as const),
  ];
  const titles = names.map((name) => FIGURES[name].title);
  const figures = (performance: Performance, spread: number | null): string[] =>
    names.map(
      (name) =>
        FIGURES[name].text(performance[name]) +
        (name === objective && spread !== null ? ` ±${FIGURES[name].text(spread).replace("+", "")}` : ""),
    );
  if (space.axes.length === 0) {
    return [
      ["seed", ...titles],
      ...variants[0].runs
        .slice(0, rowsMax)
        .map(({ seed, performance }) => [String(seed), ...figures(performance, null)]),
    ];
  }
  const rows = variants
    .slice(0, rowsMax)
    .map(({ parameters, performance, spread, runs }, rank) => [
      String(rank + 1),
      ...space.axes.map(({ name }) => String(parameters[name])),
      ...figures(performance, spread),
      ...(isMaker ? [numberText(mean(runs.map(({ fills }) => fills)), 0)] : []),
    ]);
  return [["#", ...space.axes.map(({ name }) => name), ...titles, ...(isMaker ? ["fills"] : [])], ...rows];
}

/** The figures that only the JSON of a sweep has. Programs read sweep.csv by its columns. */
const NOT_IN_CSV: readonly (keyof Performance)[] = ["meanWin", "meanLoss", "longestLosingStreak"];

/** Every run of the ranked variants, then the failed runs. */
export function sweepCsv({ plan, variants, failures }: Sweep): string {
  const axes = plan.space.axes.map(({ name }) => name);
  const all = Object.keys(variants[0].performance) as (keyof Performance)[];
  const names = all.filter((name) => !NOT_IN_CSV.includes(name));
  const rows = [...variants.flatMap(({ runs }) => runs), ...failures].map((run) => [
    ...axes.map((name) => run.parameters[name]).map((value) => (typeof value === "boolean" ? String(value) : value)),
    run.seed,
    ...names.map((name) => ("failure" in run ? NaN : (run.performance[name] ?? NaN))),
    "failure" in run ? run.failure : "",
    "failure" in run ? "" : String(run.lacksHistory),
  ]);
  return `${[[...axes, "seed", ...names, "failure", "lacksHistory"], ...rows].map((row) => csvRow(row)).join("\n")}\n`;
}
