import type { TrackRecord } from "../../results/performance/track-record.ts";
import { TrackRecorder } from "../../results/performance/track-recorder.ts";
import { escapeHtml, tableOf } from "../../results/report/html.ts";
import { ReportClock } from "../../results/report/results/clock.ts";
import { findingsHtml, type Panel, panelHtml, panelPage, tablePanel } from "../../results/report/results/panel-page.ts";
import { equityChart } from "../../results/report/results/time-charts.ts";
import { HISTORY_RULES } from "../histories/other-history.ts";
import type { Loss } from "./probe.ts";
import type { CandleStress } from "./run-stress.ts";
import { stressFindings, stressTables, worstLossLines } from "./stress-text.ts";

const HEADLINES = { critical: "It can break", warning: "Read the warnings" };
const METHODS = [
  ["Redrawn histories", HISTORY_RULES.redrawn],
  ["Gap", "Each position's price jumps against it between two bars, past any stop-loss, and stays there."],
  ["Outage", "Nothing trades, not even a stop-loss. Meanwhile prices make the data's worst move of that length."],
  ["Episodes", "The real candles come again, and the strategy trades on. The loss back then is that of the real run."],
];

/** A stress test on candles as one self-contained HTML file. */
export function candleStressPage(stress: CandleStress, command: string): string {
  const { record, worst } = stress;
  const [headline, ...details] = worstLossLines(stress).map((line) => escapeHtml(line));
  const drawn = worst && drawnRecord(worst, record);
  const chart = drawn !== null && equityChart(drawn, new ReportClock(drawn));
  const panels: Panel[] = [
    ...stressTables(stress).map((table) => ({ ...tablePanel(table), isEssential: true })),
    {
      title: "Assumptions",
      html: tableOf([], [...METHODS, ...(record.assumptions ?? []), ["Command", command]], "left"),
    },
  ];
  return panelPage({
    kind: "stress",
    madeUp: record.madeUp,
    heading: record.name,
    subtitleHtml: `${escapeHtml(record.market ?? record.instrument)} &middot; ${new ReportClock(record).period}`,
    parts: [
      `<div class="tiles"><div style="grid-column:1/-1"><strong class="loss" style="white-space:normal">${headline}</strong><span>${details.join("<br>")}</span></div></div>`,
      panelHtml({ title: "The worst loss", remark: `equity in ${record.currency}`, isEssential: true, html: chart }),
      findingsHtml(stressFindings(stress), HEADLINES),
      ...panels.map(panelHtml),
    ],
  });
}

function drawnRecord({ path }: Loss, { currency, calendar, name, mode, instrument }: TrackRecord): TrackRecord {
  const { timeMs, equity, price } = path;
  const start = { startMs: timeMs[0], startingCash: equity[0], startPrice: price[0] };
  const recorder = new TrackRecorder({ currency, calendar, ...start });
  for (let mark = 1; mark < timeMs.length; mark++) recorder.mark(timeMs[mark], equity[mark], price[mark]);
  return recorder.finish({ name, mode, instrument });
}
