import { escapeHtml, pageOf } from "../../results/report/html.ts";
import { REPORT_STYLE } from "../../results/report/report-assets.ts";
import { sectionHtml } from "../../results/report/report.ts";
import { fittedChart } from "../study/chart-style.ts";
import type { IntervalRow } from "../study/interval-chart.ts";
import { drawIntervals } from "../study/interval-chart.ts";
import type { ContestResult, RankedEntrant } from "./contest-result.ts";
import { amountText, contestSections, contestTitle, entrantLabel } from "./contest-sections.ts";

/** A contest as one HTML file, with links to the reports of its runs. */
export function renderContestReport(result: ContestResult): string {
  const { ranking, pairs, asset } = result;
  const heading = contestTitle(result);
  const chart = (title: string, rows: readonly IntervalRow[]): string =>
    result.seeds.length < 2
      ? ""
      : `<section><h2>${title}</h2>${fittedChart((width) => drawIntervals(rows, { title, unit: asset, width }))}</section>`;
  const profits = ranking.map((entrant) => ({ label: entrantLabel(entrant), found: entrant.profit }));
  const gaps = pairs.map(({ entrant, against, profit }) => ({ label: `${entrant} - ${against}`, found: profit }));
  const body = `<header><h1>${escapeHtml(heading)}</h1><p>${escapeHtml(result.description)}</p><p class="facts">${escapeHtml(result.command)}</p></header>
${contestSections(result).map(sectionHtml).join("\n")}
${chart("Mean profit, with intervals", profits)}
${chart("Gaps, with intervals", gaps)}
<section><h2>Profit of each run</h2><div class="scrolls"><table>
<tr><th>seed</th>${result.seeds.map((seed) => `<th>${seed}</th>`).join("")}</tr>
${ranking.map(runLinks).join("\n")}
</table></div></section>`;
  return pageOf({
    title: heading,
    style: `${REPORT_STYLE} table:not(.left) td + td { white-space: nowrap; }`,
    body,
  });
}

function runLinks(entrant: RankedEntrant): string {
  const cells = entrant.runs.map(
    ({ folder, profit }) => `<td><a href="${escapeHtml(folder)}/report.html">${amountText(profit)}</a></td>`,
  );
  return `<tr><td>${escapeHtml(entrantLabel(entrant))}</td>${cells.join("")}</tr>`;
}
