import { plural } from "../../core/figure-text.ts";
import type { Results } from "../../results/performance/results.ts";
import { resultsText } from "../../results/report/results/results-text.ts";
import { grouped } from "../../core/grouped.ts";
import type { SummarySection } from "../../results/report/summary-section.ts";
import { timeText } from "../../results/report/summary-section.ts";
import { summarySections } from "../../results/report/summary-sections.ts";
import type { Summary } from "../../results/summary/summary.ts";
import { tableText } from "../shell/table-text.ts";
import { compact, styled } from "../shell/terminal.ts";

/** A run's summary for people. */
export function summaryText(summary: Summary, wallMs: number, results?: Results): string {
  const seconds = wallMs / 1000;
  const speed = summary.simulatedNs / 1e9 / seconds;
  const title = `${summary.scenario}: ${timeText(summary.simulatedNs)} simulated in ${seconds.toFixed(2)} s`;
  const pace = `${plural(summary.agents, "agent")}, ${grouped(String(summary.events))} events, ${compact(summary.events / seconds)} events/s, ${compact(speed)} x real time`;
  const verdict = results === undefined || summary.rivals !== undefined ? [] : [resultsText(results)];
  return [
    // A verdict begins with this sentence itself.
    ...(summary.madeUp === undefined || verdict.length > 0 ? [] : [summary.madeUp]),
    ...(summary.lookAhead === undefined ? [] : [styled("yellow", `warning: ${summary.lookAhead}`)]),
    styled("bold", title),
    `  ${pace}, seed ${summary.seed}${summary.ended === "interrupted" ? styled("yellow", ", interrupted") : ""}`,
    "",
    ...summarySections(summary).flatMap((section) => [sectionText(section), ""]),
    ...verdict,
    `journal hash  ${summary.tape}`,
  ].join("\n");
}

export function sectionText({ title, tables }: SummarySection): string {
  return [styled("bold", title), ...tables.map(tableText)].join("\n");
}
