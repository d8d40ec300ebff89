import { resultsByPeriod } from "../../performance/breakdown.ts";
import { numberText, amountText } from "../../../core/figure-text.ts";
import { daysOf, periodsPerYear } from "../../performance/performance.ts";
import type { Results } from "../../performance/results.ts";
import type { RoundTrip, TrackRecord } from "../../performance/track-record.ts";
import { escapeHtml as escape, tableOf } from "../html.ts";
import { ReportClock } from "./clock.ts";
import type { Figure } from "../../performance/headline-figures.ts";
import { summaryOf } from "../../performance/result-summary.ts";
import { membersChart, membersRemark, membersTable } from "./member-panels.ts";
import {
  panelPage,
  tablePanel,
  articleHtml,
  type PanelArticle,
  type Panel,
  panelsHtml,
  verdictHtml,
} from "./panel-page.ts";
import { instrumentsTable, weightsChart } from "./portfolio-panels.ts";
import {
  agentsTable,
  comparisonTable,
  costsTable,
  drawdownsTable,
  monthsTable,
  statisticsTables,
  tradesTable,
  yearsTable,
} from "./results-tables.ts";
import { equityChart, MARKED_TRADES_MAX, tradesChart } from "./time-charts.ts";
import { GROUPINGS, groupTable } from "./group-tables.ts";
import { withPairsJoined } from "../../performance/hedged-trades.ts";
import { carryRows } from "./carry-rows.ts";
import { makerPanels } from "./maker-panels.ts";
import { makerPartRows } from "./maker-rows.ts";
import { figuresTable } from "./part-rows.ts";

const LISTED_TRADES_MAX = 20;

/** A strategy's results as one self-contained HTML file. */
export function resultsPage(results: Results): string {
  return panelPage(articleOf(results));
}

/** The same as part of a page, which must include `RESULTS_STYLE`. */
export function resultsHtml(results: Results): string {
  return articleHtml(articleOf(results));
}

function articleOf(byLeg: Results): PanelArticle {
  const results = { ...byLeg, record: withPairsJoined(byLeg.record) };
  const { record } = results;
  const clock = new ReportClock(record);
  const summary = summaryOf(results);
  return {
    kind: record.mode,
    heading: record.name,
    subtitleHtml: `${escape(record.market ?? record.instrument)} &middot; ${summary.period}`,
    madeUp: summary.madeUp,
    stamps: summary.stamps,
    parts: [
      verdictHtml(summary),
      `<div class="tiles headline">${summary.figures.map((figure, at) => tileHtml(figure, at === 0)).join("")}</div>`,
      ...panelsHtml(panelsOf(results, clock)),
    ],
  };
}

function tileHtml({ name, value, limited, held, remark }: Figure, isColoured: boolean): string {
  const tone = isColoured && /[1-9]/.test(value) ? ` class="${value.startsWith("+") ? "gain" : "loss"}"` : "";
  const lines = [
    ...(limited === undefined ? [] : [`with the desk's limits <b>${limited}</b>`]),
    ...(held === undefined ? [] : [`buy and hold <b>${held}</b>`]),
    ...remark.split("; ").map(escape),
  ];
  return `<div><span>${name}</span><strong${tone}>${value}</strong><span>${lines.join("<br>")}</span></div>`;
}

function panelsOf(results: Results, clock: ReportClock): Panel[] {
  const { record, maker } = results;
  const { currency } = record;
  return [
    {
      title: "Equity and drawdown",
      remark: `${currency}, after costs; buy and hold is ${record.instrument}, without costs`,
      width: 4,
      isEssential: true,
      html: equityChart(record, clock),
    },
    { ...profitPanel(results), remark: currency, width: 2, isEssential: true },
    ...(maker === undefined ? [] : makerPanels(record, maker, clock)),
    ...memberPanels(results, clock),
    ...(record.tables ?? []).map((table): Panel => ({ width: 3, ...tablePanel(table), isEssential: true })),
    ...(maker === undefined ? tradePanels(results, clock) : accountPanels(record, clock)),
    { title: "Assumptions", html: tableOf([], assumptionRows(record), "left") },
  ];
}

/** What a maker keeps of the usual panels. */
function accountPanels(record: TrackRecord, clock: ReportClock): Panel[] {
  const years = yearsOf(record);
  const hasAgents = record.members === undefined && new Set(record.fills.map(({ agent }) => agent)).size > 1;
  return [
    { title: "Monthly returns", remark: "% after costs", html: years && monthsTable(record, years) },
    { title: "Worst drawdowns", html: drawdownsTable(record, clock) },
    { title: "By agent", remark: "including open trades", html: hasAgents && agentsTable(record) },
  ];
}

function yearsOf(record: TrackRecord): ReturnType<typeof resultsByPeriod> | false {
  return record.isUndated !== true && daysOf(record) >= 2 && resultsByPeriod(record, "year");
}

function tradePanels(results: Results, clock: ReportClock): Panel[] {
  const { record, portfolio, tradeGroups } = results;
  const { currency, trades, openTrades, weights } = record;
  // A portfolio's curve has the price of its first instrument, and a named benchmark is not what was traded.
  const lone = portfolio.instruments.length === 1 ? portfolio.instruments[0].symbol : undefined;
  const charted =
    record.curve.leadPrice === undefined ? record.instrument : (weights?.symbols.length ?? 1) === 1 ? lone : undefined;
  const all = [...trades, ...openTrades];
  const agents = new Set([...all.map(({ agent }) => agent), ...record.overheads.keys()]).size;
  // A table of one row would repeat the totals, unless a part of the profit belongs to no trade.
  const hasRemainder = Math.abs(portfolio.otherProfit - (record.interest ?? 0)) >= 0.01;
  const years = yearsOf(record);
  const marked = all.length > MARKED_TRADES_MAX ? `, a fair sample of ${MARKED_TRADES_MAX}` : "";
  return [
    {
      title: "Monthly returns",
      remark: "% after costs",
      width: 4,
      isEssential: true,
      html: years && monthsTable(record, years),
    },
    { title: "Worst drawdowns", width: 4, html: years === false && drawdownsTable(record, clock) },
    {
      title: "Checklist",
      remark: "common targets, not a promise",
      width: 2,
      isEssential: true,
      html: checklistTable(results),
    },
    {
      title: "Weights",
      remark: `% of equity; annual turnover ${numberText(portfolio.turnover, 1)}`,
      isEssential: true,
      html: weights !== undefined && weights.rows.length > 0 && weightsChart(record, weights, clock),
    },
    {
      title: "Against buy and hold",
      remark: `${record.instrument}, over the same days`,
      width: 3,
      isEssential: true,
      html: comparisonTable(results),
    },
    ...GROUPINGS.map(({ list, title }): Panel => ({
      title,
      remark: `${currency}; return, run-up and drawdown are means`,
      width: 3,
      html: tradeGroups[list].length > 1 && groupTable(results, list),
    })),
    { title: "By year", width: 3, html: years && years.length > 1 && yearsTable(record, years) },
    { title: "Worst drawdowns", width: 3, html: years && drawdownsTable(record, clock) },
    {
      title: "Trades on the chart",
      remark: `${charted}${marked}`,
      html: charted !== undefined && tradesChart(record, charted, clock),
    },
    {
      title: "By instrument",
      remark: `${currency}, including open trades and dividends${results.carry === undefined ? "" : "; the legs of a pair count apart here"}`,
      html: (portfolio.instruments.length > 1 || hasRemainder) && instrumentsTable(portfolio, record.interest),
    },
    // An agent for each of many instruments would repeat that table at full length, and a swarm has its members.
    {
      title: "By agent",
      remark: "including open trades",
      html:
        record.members === undefined &&
        agents > 1 &&
        (weights === undefined || agents < portfolio.instruments.length) &&
        agentsTable(record),
    },
    { title: "Statistics", remark: `daily returns, ${periodsPerYear(record)} a year`, html: statisticsTables(results) },
    {
      title: "Best and worst trades",
      remark: "all are in trades.csv",
      html: trades.length > 0 && tradesTable(bestAndWorst(trades), clock),
    },
    {
      title: "Open at the end",
      remark: `${openTrades.length > LISTED_TRADES_MAX ? `the best and worst of ${openTrades.length}, ` : ""}valued at the last price`,
      html: openTrades.length > 0 && tradesTable(bestAndWorst(openTrades), clock),
    },
  ];
}

function profitPanel({ record, carry, maker }: Results): Pick<Panel, "title" | "html"> {
  if (maker !== undefined) return { title: "Parts of the profit", html: figuresTable(makerPartRows(maker)) };
  if (carry === undefined) return { title: "From gross to net", html: costsTable(record) };
  return { title: "Funding, basis and fees", html: figuresTable(carryRows(carry)) };
}

function memberPanels({ record, members }: Results, clock: ReportClock): Panel[] {
  if (members === undefined || record.members === undefined) return [];
  return [
    {
      title: "Members",
      remark: membersRemark(members, record.currency),
      isEssential: true,
      html: membersTable(members),
    },
    {
      title: "Growth by member",
      remark: "what 100 has become, after costs",
      isEssential: true,
      html: membersChart(record, record.members, clock),
    },
  ];
}

function bestAndWorst(trades: readonly RoundTrip[]): RoundTrip[] {
  return trades
    .toSorted((a, b) => b.profit - a.profit)
    .toSpliced(LISTED_TRADES_MAX / 2, Math.max(0, trades.length - LISTED_TRADES_MAX));
}

function checklistTable({ checklist }: Results): string {
  const rows = checklist.map(
    ({ target, found, passed }) =>
      `<tr><td>${target}</td><td>${found}</td><td>${passed ? '<em class="gain">pass</em>' : '<em class="loss">fail</em>'}</td></tr>`,
  );
  return `<table>${rows.join("")}</table>`;
}

function assumptionRows(record: TrackRecord): (readonly string[])[] {
  const parameters = Object.entries(record.parameters ?? {}).map(
    ([name, value]) => `${name} = ${JSON.stringify(value)}`,
  );
  return [
    ...(parameters.length === 0 ? [] : [["parameters", parameters.join(", ")]]),
    ...(record.assumptions ?? []),
    [
      "statistics",
      `Returns come from the marked equity at the end of each day (${record.calendar?.timeZone ?? "UTC"}), with ${periodsPerYear(record)} days a year and a risk-free rate of ${amountText(100 * (record.cashRate ?? 0))}%. Drawdowns use every mark. A trade runs from flat to flat. A dash means undefined. Growth is not annualised for less than a year.`,
    ],
    [
      "other tools",
      "Their Sharpe ratios can differ for the same trades. empyrical, quantstats and NautilusTrader default to 252 days a year. backtesting.py compounds both return and volatility. LEAN compounds the mean return. Freqtrade uses closed trades rather than marked equity.",
    ],
  ];
}
