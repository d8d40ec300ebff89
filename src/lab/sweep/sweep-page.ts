import { numberText } from "../../runs/performance/figure-text.ts";
import { escapeHtml, pageOf, tableOf } from "../../runs/report/html.ts";
import { REPORT_STYLE } from "../../runs/report/report-assets.ts";
import { ReportClock } from "../../runs/report/results/clock.ts";
import { RESULTS_SCRIPT, RESULTS_STYLE } from "../../runs/report/results/results-assets.ts";
import { findingsHtml, type Panel, panelHtml } from "../../runs/report/results/results-page.ts";
import { equityChart } from "../../runs/report/results/time-charts.ts";
import { luckTables } from "../luck/backtest-luck.ts";
import { HEAT_MAP_STYLE, heatMap } from "./heat-map.ts";
import type { JudgedSweep } from "./judge-sweep.ts";
import { parametersText } from "./space.ts";
import { FIGURES, rankingRows, sweepHeadline, sweepSubtitle } from "./sweep-tables.ts";
import type { WalkForward } from "./walk-forward.ts";

const RANKED_MAX = 20;
const MAPS_MAX = 6;

/** A sweep as one self-contained HTML file. */
export function sweepPage(sweep: JudgedSweep, command: string): string {
  const { best, results, walkForward } = sweep;
  const [head, ...rows] = rankingRows(sweep, RANKED_MAX);
  const tiles = sweepHeadline(sweep).map(
    ([name, value, remark]) =>
      `<div><span>${name}</span><strong>${value}</strong><span>${escapeHtml(remark)}</span></div>`,
  );
  const panels: Panel[] = [
    ...luckPanels(sweep),
    ...mapPanels(sweep),
    ...(walkForward === undefined ? [] : walkForwardPanels(walkForward)),
    { title: "Ranking", remark: "all runs are in sweep.csv", isEssential: true, html: tableOf(head, rows) },
    { title: "Assumptions", html: tableOf([], [...(best.assumptions ?? []), ["Command", command]], "left") },
  ];
  const body = `<article class="results">
<header><b>sweep</b><div><h1>${escapeHtml(best.name)}</h1><p>${escapeHtml(sweepSubtitle(sweep))} &middot; ${new ReportClock(best).period} &middot; <a class="gain" href="best/report.html">report of the best variant</a></p></div></header>
${findingsHtml(results.findings)}
<div class="tiles">${tiles.join("")}</div>
${panels.map(panelHtml).join("\n")}
</article>
<script>${RESULTS_SCRIPT}</script>`;
  return pageOf({ title: `${best.name}: sweep`, style: REPORT_STYLE + RESULTS_STYLE + HEAT_MAP_STYLE, body });
}

function luckPanels({ luck }: JudgedSweep): Panel[] {
  const tables = luck === undefined ? [] : luckTables(luck);
  return tables.map(({ title, remark, head, rows }) => ({ title, remark, html: tableOf(head, rows) }));
}

function mapPanels(sweep: JudgedSweep): Panel[] {
  const axes = [...sweep.plan.space.axes.keys()];
  const pairs =
    axes.length === 1
      ? [{ across: 0, down: 1 }]
      : axes.flatMap((down) => axes.slice(0, down).map((across) => ({ across, down })));
  return pairs.slice(0, MAPS_MAX).map((pair) => ({
    title: `Mean ${FIGURES[sweep.plan.objective].title}`,
    remark: "the best variant is framed; trust a plateau more than a peak",
    isEssential: true,
    html: heatMap(sweep, pair),
  }));
}

function walkForwardPanels({ record, folds, trainDays, testDays }: WalkForward): Panel[] {
  const clock = new ReportClock(record);
  const rows = folds.map((fold) => [
    clock.full(fold.fromMs),
    parametersText(fold.parameters),
    numberText(fold.inSampleSharpe),
    numberText(fold.sharpe),
    FIGURES.totalReturn.text(fold.totalReturn),
  ]);
  return [
    {
      title: "Walk-forward equity",
      remark: `chosen on ${trainDays} days, traded for the next ${testDays}`,
      isEssential: true,
      html: equityChart(record, clock),
    },
    {
      title: "Walk-forward windows",
      html: tableOf(["traded from", "chosen", "Sharpe in training", "Sharpe traded", "return"], rows),
    },
  ];
}
