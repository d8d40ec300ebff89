import { escapeHtml, pageOf, tableOf } from "../../results/report/html.ts";
import { REPORT_STYLE } from "../../results/report/report-assets.ts";
import { type ReportTable, tableHtml } from "../../results/report/table.ts";
import { fittedChart } from "./chart-style.ts";
import { drawChart } from "./study-charts.ts";
import type { StudyResult } from "./study-result.ts";
import { tablesOf } from "./study-tables.ts";
import type { Study } from "./study.ts";

const STYLE = `
main table { font-size: .85rem; } main table:not(.left) td + td { white-space: nowrap; } main td:first-child { min-width: 9em; } svg { width: 100%; height: auto; }`;

/** A study as one HTML file that needs nothing else: what was asked and found, charts, tables, how to make it again. */
export function renderStudyReport(study: Study, result: StudyResult): string {
  const { seeds, versions, commit } = result;
  const settings = Object.entries(study.parameters).map(([name, { means }]) => [
    name,
    String(result.parameters[name]),
    means,
  ]);
  const arms = study.arms.length > 1 ? ` &middot; ${study.arms.length} arms` : "";
  const range = seeds.length > 1 ? ` &middot; ${seeds.length} seeds, ${seeds[0]} to ${seeds.at(-1)}` : "";
  const body = `<header>
<h1>${escapeHtml(study.question)}</h1>
<p>${escapeHtml(study.design)}</p>
<p class="facts">study ${escapeHtml(study.name)}${arms}${range}</p>
</header>
<main>
<section><h2>What was found</h2><p>${escapeHtml(result.found.join(" "))}</p></section>
${study.charts.map((chart) => `<section class="chart"><h3>${escapeHtml(chart.title)}</h3>${fittedChart((width) => drawChart(study, result, chart, width))}</section>`).join("\n")}
${tablesOf(study, result).map(tableSection).join("\n")}
<section><h2>Parameters</h2>${tableOf(["parameter", "value", ""], settings, "left")}</section>
<section><h2>How it was made</h2>
${tableOf(
  ["", ""],
  [
    ["command", result.command],
    ["program", `tradeswarm ${versions.tradeswarm}, Node ${versions.node}${commit === "" ? "" : `, commit ${commit}`}`],
    ...(study.reference === undefined ? [] : [["reference", study.reference]]),
  ],
  "left",
)}
</section>
</main>`;
  return pageOf({ title: `${study.name}: ${study.question}`, style: REPORT_STYLE + STYLE, body });
}

function tableSection(table: ReportTable): string {
  return `<section><h2>${escapeHtml(table.title)}</h2>${tableHtml(table)}</section>`;
}
