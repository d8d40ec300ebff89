import { formatDuration } from "../../core/duration.ts";
import { amountText, moneyText, numberText, percentText, plural, signed } from "../../core/figure-text.ts";
import { escapeHtml, pageOf, tableOf } from "../../results/report/html.ts";
import { REPORT_STYLE } from "../../results/report/report-assets.ts";
import type { SummarySection } from "../../results/report/summary-section.ts";
import type { Estimate } from "../../results/performance/statistics/estimate.ts";
import { fittedChart } from "../study/chart-style.ts";
import { drawIntervals } from "../study/interval-chart.ts";
import { stressFindings } from "./stress-findings.ts";
import { type ConditionResult, type Day, type StressResult, worstDayOf } from "./stress-result.ts";

export function stressTitle({ strategy, market, dayNs, conditions: [{ days }] }: StressResult): string {
  return `${strategy} in ${market}: ${plural(days.length, "day")} of ${formatDuration(dayNs)} under each condition`;
}

export function worstDayText(result: StressResult): string {
  const { condition, seed, profit, strike } = worstDayOf(result);
  const held =
    strike === undefined
      ? ""
      : ` When the stress began, its position was ${amountText(strike.heldQty)} ${result.symbol}.`;
  return `The worst day was seed ${seed} (${condition}), with ${moneyText(profit)} ${result.asset}.${held} To run it again and watch:`;
}

/** The tables of the terminal and of the page, with a column for each condition. */
export function stressSections({ conditions, asset, symbol }: StressResult): SummarySection[] {
  const head = ["", ...conditions.map(({ name }) => name)];
  const row = (label: string, cell: (each: ConditionResult, at: number) => string): string[] => [
    label,
    ...conditions.map((each, at) => cell(each, at)),
  ];
  const daysWith = (label: string, holds: (day: Day) => boolean): string[] =>
    row(label, ({ days }) => String(days.filter((day) => holds(day)).length));
  const daysByName = (label: string, namesOf: (day: Day) => readonly string[]): string[][] =>
    [...new Set(conditions.flatMap(({ days }) => days.flatMap((day) => namesOf(day))))]
      .sort()
      .map((name) => daysWith(`${label}: ${name}`, (day) => namesOf(day).includes(name)));
  const tables = {
    [`Profit of a day, in ${asset}`]: [
      row("best", ({ profit }) => moneyText(profit.max)),
      row("90th percentile", ({ profit }) => moneyText(profit.p90)),
      row("median", ({ profit }) => moneyText(profit.median)),
      row("10th percentile", ({ profit }) => moneyText(profit.p10)),
      row("worst", ({ profit }) => moneyText(profit.min)),
      row("mean", ({ meanProfit }) => moneyText(meanProfit.mean)),
      row("  95% interval", ({ meanProfit }) => marginText(meanProfit)),
      row("mean against calm", ({ againstCalm }, at) => (at === 0 ? "" : signed(moneyText(againstCalm.mean)))),
      row("  95% interval", ({ againstCalm }, at) => (at === 0 ? "" : marginText(againstCalm))),
    ],
    "Risk and activity": [
      row("losing days", ({ losingShare }) => percentText(losingShare)),
      row("median drawdown", ({ drawdown }) => percentText(drawdown.median)),
      row("worst drawdown", ({ drawdown }) => percentText(drawdown.max)),
      row(`largest position struck, ${symbol}`, ({ days }, at) => (at === 0 ? "" : amountText(largestStruck(days)))),
      row("median fills", ({ fills }) => numberText(fills.median, 0)),
    ],
    "Days with trouble": [
      daysWith("no trade", ({ fills }) => fills === 0),
      daysWith("the strategy failed", ({ failure }) => failure !== null),
      ...daysByName("orders held back", ({ denied }) => Object.keys(denied)),
      ...daysByName("alert", ({ alerts }) => alerts),
    ],
  };
  return [
    {
      title: "Conditions",
      tables: [{ head: [], rows: conditions.map(({ name, meaning }) => [name, meaning]), align: "left" }],
    },
    ...Object.entries(tables).map(([title, rows]) => ({ title, tables: [{ head, rows, terminalRows: Infinity }] })),
  ];
}

/** One HTML file that needs nothing else. */
export function stressPage(result: StressResult): string {
  const { conditions, asset, settings, command } = result;
  const title = stressTitle(result);
  const chartTitle = "Each day's profit, and the mean with its 95% interval";
  const profits = conditions.map(({ name, meanProfit, days }) => ({
    label: name,
    found: meanProfit,
    values: days.map(({ profit }) => profit),
  }));
  const chart = fittedChart((width) => drawIntervals(profits, { title: chartTitle, unit: asset, width }));
  const bySeed = {
    head: ["seed", ...conditions.map(({ name }) => name)],
    rows: conditions[0].days.map(({ seed }, at) => [
      String(seed),
      ...conditions.map(({ days }) => moneyText(days[at].profit)),
    ]),
  };
  const sections: SummarySection[] = [...stressSections(result), { title: "Profit by seed", tables: [bySeed] }];
  const body = [
    `<header><h1>${escapeHtml(title)}</h1></header><main><h2>What was found</h2>`,
    ...[...stressFindings(result), worstDayText(result)].map((text) => `<p>${escapeHtml(text)}</p>`),
    `<pre>${escapeHtml(worstDayOf(result).command)} --dashboard</pre>`,
    `<section class="chart"><h3>${chartTitle}</h3>${chart}</section>`,
    ...sections.flatMap((section) => [
      `<h2>${escapeHtml(section.title)}</h2>`,
      ...section.tables.map(({ head, rows, align }) => tableOf(head, rows, align)),
    ]),
    `<h2>How it was made</h2><pre>${escapeHtml([command, "", ...settings].join("\n"))}</pre></main>`,
  ].join("\n");
  return pageOf({ title, body, style: `${REPORT_STYLE} p, pre { white-space: pre-wrap; overflow-wrap: anywhere; }` });
}

function largestStruck(days: readonly Day[]): number {
  const positions = days.map(({ strike }) => strike?.heldQty ?? 0);
  return positions.reduce((largest, qty) => (Math.abs(qty) > Math.abs(largest) ? qty : largest));
}

function marginText({ mean, high }: Estimate): string {
  return Number.isFinite(high) ? `±${moneyText(high - mean)}` : "-";
}
