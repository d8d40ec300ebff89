import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { World } from "../../world/world.ts";
import { eventsOf } from "../events/event-stream.ts";
import type { Manifest } from "../../loading/manifest.ts";
import type { Results } from "../performance/results.ts";
import type { Summary } from "../summary/summary.ts";
import { behaviourSections } from "./behaviour-section.ts";
import { deskCharts } from "./desk-charts.ts";
import { escapeHtml as escape, pageOf } from "./html.ts";
import { marketCharts } from "./market-charts.ts";
import { REPORT_SCRIPT, REPORT_STYLE } from "./report-assets.ts";
import { RESULTS_STYLE } from "./results/results-assets.ts";
import { resultsHtml } from "./results/results-page.ts";
import { rivalsSection } from "./rivals-section.ts";
import { shadesOf } from "./shades.ts";
import type { SummarySection } from "./summary-section.ts";
import { timeText } from "./summary-section.ts";
import { countText } from "../../core/grouped.ts";
import { summarySections } from "./summary-sections.ts";
import { tableHtml } from "./table.ts";

/** A run as one HTML file that needs nothing else: figures, charts, and how to make the run again. */
export function renderReport(world: World, summary: Summary, manifest: Manifest, results?: Results): string {
  const state = eventsOf(world).state();
  const charts = [
    ...state.markets.flatMap((market) => marketCharts(state, market)),
    ...state.desks.flatMap((desk) => deskCharts(state, desk)),
  ];
  const require = createRequire(import.meta.url);
  const plotScript = readFileSync(require.resolve("uplot/dist/uPlot.iife.min.js"), "utf8");
  const plotStyle = readFileSync(require.resolve("uplot/dist/uPlot.min.css"), "utf8");
  const hasVerdict = results !== undefined && summary.rivals === undefined;
  const { rivals, ...market } = summary;
  // A terminal ends with the rivals' results, and a page begins with them.
  const sections = [
    ...(rivals === undefined ? [] : [rivalsSection(rivals)]),
    ...summarySections(market),
    ...behaviourSections(summary.behaviour),
    originSection(summary, manifest),
  ];
  const stamp = summary.madeUp === undefined ? "" : `<p class="facts">${escape(summary.madeUp)}</p>`;
  const body = `${hasVerdict ? resultsHtml(results) : stamp}
<header>
<h1>${escape(summary.scenario)}</h1>
<p>${escape(manifest.scenario.description)}</p>
<p class="facts">${escape(timeText(summary.simulatedNs))} simulated &middot; ${countText(summary.agents)} agents &middot; ${countText(summary.events)} events &middot; seed ${summary.seed} &middot; ended: ${escape(summary.ended)}</p>
</header>
${sections.map(sectionHtml).join("\n")}
<script>${plotScript}</script>
<script>const SHADES = ${JSON.stringify(shadesOf(summary)).replaceAll("<", "\\u003c")};</script>
<script>const CHARTS = ${JSON.stringify(charts).replaceAll("<", "\\u003c")};${REPORT_SCRIPT}</script>`;
  const style = plotStyle + REPORT_STYLE + (hasVerdict ? RESULTS_STYLE : "");
  return pageOf({ title: `${summary.scenario}, seed ${summary.seed}`, style, body });
}

export function sectionHtml({ title, subject, tables }: SummarySection): string {
  const charts = subject === undefined ? "" : `<div data-charts="${escape(subject)}"></div>`;
  return `<section><h2>${escape(title)}</h2>${tables.map(tableHtml).join("")}${charts}</section>`;
}

function originSection({ tape }: Summary, manifest: Manifest): SummarySection {
  const { versions, commit, forkedFrom } = manifest;
  const rows = [
    ["command", manifest.command],
    ["started", manifest.startedAt],
    ["program", `tradeswarm ${versions.tradeswarm}, Node ${versions.node}${commit === "" ? "" : `, commit ${commit}`}`],
    ["journal hash", tape],
    ...manifest.files.map(({ role, path, sha256 }) => [role, `${path} (SHA-256 ${sha256.slice(0, 16)}…)`]),
    ...(forkedFrom === undefined
      ? []
      : [["forked from", `${forkedFrom.run}, after ${countText(forkedFrom.events)} events`]]),
  ];
  return { title: "How it was made", tables: [{ head: [], rows, align: "left" }] };
}
