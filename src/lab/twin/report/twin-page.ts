import { escapeHtml, tableOf } from "../../../results/report/html.ts";
import {
  findingsHtml,
  type Panel,
  panelHtml,
  panelPage,
  tablePanel,
} from "../../../results/report/results/panel-page.ts";
import type { Score } from "../scores.ts";
import type { Judgement } from "../twin.ts";
import { twinFindings } from "./findings.ts";
import { scoreChart } from "./score-chart.ts";
import { type TwinFacts, figureTable, panelTables, remarksOf, scoreTable, titleOf } from "./tables.ts";

const STYLE = `
.scores { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(25em, 100%), 1fr)); gap: 20px 28px; margin-top: 12px; }
.scores h3 { margin: 0; font-size: 13px; color: var(--ink); } .scores h3::first-letter { text-transform: uppercase; }
.scores .plot { height: 130px; } .scores :is(.plot, .axis) { margin-right: 3.5em; } .scores .axis { margin-top: 0; }
.scores .plot svg { overflow: hidden; } .scores figure .axis span:nth-child(even) { display: inline; }
.real { color: var(--ink); } .twin { color: var(--gain); } .otherHalf { color: var(--dim); } .default { color: var(--loss); }
.scores svg .bars { fill: currentColor; stroke: none; opacity: .8; } .scores svg :is(.real, .twin) { stroke-width: 2; }
.scores svg .default { stroke-dasharray: 4 2; } .scores svg .otherHalf { stroke-dasharray: 1.5 2; }
.scores figcaption { gap: 0 10px; }
.scores figcaption span::before { content: ""; display: inline-block; width: 12px; margin: 0 3px 2px 0; border-top: 4px solid; }
.scores figcaption .default::before { border-top: 2px dashed; } .scores figcaption .otherHalf::before { border-top: 2px dotted; }
.panel ul { margin: 0; padding-left: 1.2em; overflow-wrap: anywhere; }
`;

const HOW_TO_READ = {
  distribution:
    "Each class holds about the same share of the real samples, as far as ties allow; the axis shows where classes begin. The default market may leave the picture.",
  response: "The mid's mean move in ticks, in the event's direction, after so many events at the best prices.",
} as const;

/** A twin's report as one self-contained HTML file. */
export function twinPage(twin: TwinFacts, judgement: Judgement, command: string): string {
  const { figures, scores, panel } = judgement;
  const rules = panel?.rules.map(({ name, description }) => [name, description]);
  const panels: Panel[] = [
    { ...tablePanel(figureTable(figures)), isEssential: true },
    chartPanel("Distributions", "distribution", scores),
    chartPanel("Responses", "response", scores),
    ...(panel === null ? [] : panelTables(panel)).map(tablePanel),
    { title: "The panel's rules", html: rules !== undefined && tableOf([], rules, "left") },
    tablePanel(scoreTable(scores)),
    ...remarksOf(twin, judgement).map(([title, sentences]) => ({
      title,
      isEssential: true,
      html: `<ul>${sentences.map((sentence) => `<li>${escapeHtml(sentence)}</li>`).join("")}</ul>`,
    })),
  ];
  const findings = twinFindings(judgement);
  const headlines = { critical: "It flatters", warning: panel === null ? "Not judged" : "With care" };
  return panelPage({
    kind: "twin",
    title: titleOf(twin),
    heading: titleOf(twin),
    subtitleHtml: escapeHtml(command),
    style: STYLE,
    parts: [findingsHtml(findings, headlines), ...panels.map(panelHtml)],
  });
}

function chartPanel(title: string, type: Score["type"], scores: readonly Score[]): Panel {
  const charts = scores.filter((score) => score.type === type).map(scoreChart);
  return {
    title,
    remark: "the numbers are distances to the real half",
    isEssential: type === "distribution",
    html: charts.length > 0 && `<p class="note">${HOW_TO_READ[type]}</p><div class="scores">${charts.join("\n")}</div>`,
  };
}
