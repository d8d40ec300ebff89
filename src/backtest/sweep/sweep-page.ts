import { numberText } from "../../core/figure-text.ts";
import { escapeHtml, tableOf } from "../../results/report/html.ts";
import { ReportClock } from "../../results/report/results/clock.ts";
import {
  findingsHtml,
  type Panel,
  panelHtml,
  panelPage,
  tablePanel,
  tilesHtml,
} from "../../results/report/results/panel-page.ts";
import { equityChart } from "../../results/report/results/time-charts.ts";
import { luckTables } from "../luck/backtest-luck.ts";
import { HEAT_MAP_STYLE, heatMap } from "./heat-map.ts";
import type { JudgedSweep } from "./judge-sweep.ts";
import { parametersText } from "./space.ts";
import {
  FIGURES,
  IN_SAMPLE,
  OUT_OF_SAMPLE,
  outOfSampleRows,
  rankingRows,
  sweepHeadline,
  sweepSubtitle,
} from "./sweep-tables.ts";
import type { WalkForward } from "./walk-forward.ts";

const RANKED_MAX = 20;
const MAPS_MAX = 6;

/** A sweep as one self-contained HTML file. */
export function sweepPage(sweep: JudgedSweep, command: string): string {
  const { best, results, luck, walkForward } = sweep;
  // The score comes before the parameters, which could push it off a phone's screen.
  const scoreAt = 1 + sweep.plan.space.axes.length;
  const [head, ...rows] = rankingRows(sweep, RANKED_MAX).map((row) =>
    row.toSpliced(scoreAt, 1).toSpliced(1, 0, row[scoreAt]),
  );
  const panels: Panel[] = [
    ...(luck === undefined ? [] : luckTables(luck).map(tablePanel)),
    ...mapPanels(sweep),
    { title: "Ranking", remark: "all runs are in sweep.csv", isEssential: true, html: tableOf(head, rows) },
    { title: "Assumptions", html: tableOf([], [...(best.assumptions ?? []), ["Command", command]], "left") },
  ];
  return panelPage({
    kind: walkForward === undefined ? "sweep" : "walk-forward",
    madeUp: best.madeUp,
    heading: best.name,
    subtitleHtml: `${escapeHtml(sweepSubtitle(sweep))} &middot; ${new ReportClock(best).period} &middot; <a class="gain" href="best/report.html">report of the best variant</a>`,
    style: HEAT_MAP_STYLE,
    parts: [
      findingsHtml(results.findings),
      ...(walkForward === undefined ? [] : outOfSampleParts(walkForward)),
      tilesHtml(sweepHeadline(sweep)),
      ...panels.map(panelHtml),
    ],
  });
}

function mapPanels(sweep: JudgedSweep): Panel[] {
  const axes = [...sweep.plan.space.axes.keys()];
  const pairs =
    axes.length === 1
      ? [{ across: 0, down: 1 }]
      : axes.flatMap((down) => axes.slice(0, down).map((across) => ({ across, down })));
  return pairs.slice(0, MAPS_MAX).map((pair) => ({
    title: `Mean ${FIGURES[sweep.objective].title}`,
    remark: "the best variant is framed; trust a plateau more than a peak",
    isEssential: true,
    html: heatMap(sweep, pair),
  }));
}

/** They end with the heading of all that follows. */
function outOfSampleParts(walkForward: WalkForward): string[] {
  const heading = (text: string): string => `<header><h2>${text}</h2></header>`;
  const panels = walkForwardPanels(walkForward).map(panelHtml);
  return [heading(OUT_OF_SAMPLE), tilesHtml(outOfSampleRows(walkForward)), ...panels, heading(IN_SAMPLE)];
}

function walkForwardPanels({ record, folds, trainDays, testDays }: WalkForward): Panel[] {
  const clock = new ReportClock(record);
  const rows = folds.map((fold) => [
    clock.full(fold.fromMs),
    FIGURES.totalReturn.text(fold.totalReturn),
    numberText(fold.sharpe),
    numberText(fold.inSampleSharpe),
    parametersText(fold.parameters),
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
      html: tableOf(["traded from", "return", "Sharpe traded", "Sharpe in training", "chosen"], rows),
    },
  ];
}
