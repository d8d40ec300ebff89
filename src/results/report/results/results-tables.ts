import { quantile, ratio, sum } from "../../../core/statistics/descriptive.ts";
import type { PeriodResult } from "../../performance/breakdown.ts";
import { resultsByPeriod } from "../../performance/breakdown.ts";
import { amountText, moneyText, numberText, percentText, plural, signed, spanText } from "../../../core/figure-text.ts";
import { daysOf, netProfit, periodsPerYear, excessReturns } from "../../performance/performance.ts";
import type { Results } from "../../performance/results.ts";
import { bootstrapSharpe } from "../../performance/statistics/bootstrap.ts";
import { expectancyRatio } from "../../performance/statistics/expectancy.ts";
import { expectedShortfall } from "../../performance/statistics/expected-shortfall.ts";
import { exposure } from "../../performance/statistics/exposure.ts";
import { excessKurtosis } from "../../performance/statistics/kurtosis.ts";
import { probabilisticSharpe } from "../../performance/statistics/probabilistic-sharpe.ts";
import { profitFactor } from "../../performance/statistics/profit-factor.ts";
import { excessReturnsOf } from "../../performance/statistics/risk-free.ts";
import { sharpe } from "../../performance/statistics/sharpe.ts";
import { skew } from "../../performance/statistics/skew.ts";
import { tailRatio } from "../../performance/statistics/tail-ratio.ts";
import { turnover } from "../../performance/statistics/turnover.ts";
import { valueAtRisk } from "../../performance/statistics/value-at-risk.ts";
import { winRate } from "../../performance/statistics/win-rate.ts";
import type { RoundTrip, TrackRecord } from "../../performance/track-record.ts";
import { tableOf } from "../html.ts";
import type { ReportClock } from "./clock.ts";
import { intervalText } from "../../performance/headline-figures.ts";
import { GROUP_NAMES, groupOf } from "../../performance/trade-groups.ts";

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

/** A waterfall from the gross profit to the net profit. */
export function costsTable(record: TrackRecord): string {
  const { fees, spread, slippage, impact, funding, borrow, model } = record.costs;
  const rare = Object.entries({ Borrowing: borrow, "Model calls": model, Interest: -(record.interest ?? 0) }).filter(
    ([, cost]) => cost !== 0,
  );
  const costs = [
    ...Object.entries({ Fees: fees, Spread: spread, Slippage: slippage, Impact: impact, Funding: funding }),
    ...rare,
  ];
  let level = netProfit(record) + sum(costs.map(([, cost]) => cost));
  const steps = [{ name: "Gross", from: 0, to: level }];
  for (const [name, cost] of costs) {
    steps.push({ name, from: level, to: level - cost });
    level -= cost;
  }
  steps.push({ name: "Net", from: 0, to: netProfit(record) });
  const low = Math.min(0, ...steps.map(({ to }) => to));
  const range = Math.max(0, ...steps.map(({ to }) => to)) - low || 1;
  const rows = steps.map(({ name, from, to }) => {
    const style = `margin-left:${((100 * (Math.min(from, to) - low)) / range).toFixed(1)}%;width:${((100 * Math.abs(to - from)) / range).toFixed(1)}%`;
    const bar = to === from ? "" : `<div class="${to > from ? "gain" : "loss"}" style="${style}"></div>`;
    return `<tr><td>${name}</td><td>${bar}</td><td>${to === from ? "-" : signed(moneyText(to - from))}</td></tr>`;
  });
  return `<table class="waterfall">${rows.join("")}</table>`;
}

export function comparisonTable({ record, performance, benchmarkPerformance }: Results): string {
  const both = [performance, benchmarkPerformance];
  const isYear = daysOf(record) >= 365;
  return tableOf(
    ["", "Strategy", "Buy and hold"],
    [
      ["Return", ...both.map((each) => signed(percentText(each.totalReturn)))],
      ["CAGR", ...both.map((each) => signed(percentText(isYear ? each.cagr : null)))],
      ["Max drawdown", ...both.map((each) => percentText(each.maxDrawdown))],
      ["Annual volatility", ...both.map((each) => percentText(each.volatility))],
      ["Sharpe ratio", ...both.map((each) => numberText(each.sharpe))],
      ["Sortino ratio", ...both.map((each) => numberText(each.sortino))],
      ["Beta", numberText(benchmarkPerformance.beta), ""],
      ["Annual alpha", signed(percentText(isYear ? benchmarkPerformance.alpha : null)), ""],
    ],
  );
}

export function monthsTable(record: TrackRecord, years: readonly PeriodResult[]): string {
  const months = new Map(resultsByPeriod(record, "month").map(({ name, totalReturn }) => [name, totalReturn]));
  const largest = Math.max(1e-9, ...Array.from(months.values(), (each) => Math.abs(each ?? 0)));
  const rows = years.map(({ name, totalReturn }) => {
    const cells = MONTHS.map((_, month) => {
      const change = months.get(`${name}-${String(month + 1).padStart(2, "0")}`) ?? null;
      if (change === null) return "<td></td>";
      const strength = Math.round(45 * Math.sqrt(Math.abs(change) / largest));
      return `<td style="background:color-mix(in srgb,var(--${change > 0 ? "gain" : "loss"}) ${strength}%,transparent)">${signed(numberText(change * 100, 1))}</td>`;
    });
    return `<tr><th>${name}</th>${cells.join("")}<td>${signed(numberText((totalReturn ?? NaN) * 100, 1))}</td></tr>`;
  });
  return `<table class="months"><tr>${["", ...MONTHS, "Year"].map((name) => `<th>${name}</th>`).join("")}</tr>${rows.join("")}</table>`;
}

export function yearsTable(record: TrackRecord, years: readonly PeriodResult[]): string {
  const rows = years.map(({ name, equity, cashGrowth, totalReturn, benchmarkReturn }) => [
    name,
    signed(percentText(totalReturn)),
    signed(percentText(benchmarkReturn)),
    numberText(sharpe(excessReturnsOf(equity, cashGrowth), periodsPerYear(record))),
    signed(moneyText((equity.at(-1) ?? NaN) - equity[0])),
  ]);
  return tableOf(["Year", "Return", "Buy and hold", "Sharpe", "P&L"], rows);
}

export function drawdownsTable({ drawdowns, endMs }: TrackRecord, clock: ReportClock): string {
  const rows = drawdowns.map(({ depth, peakMs, bottomMs, recoveredMs }) => [
    percentText(depth),
    spanText((recoveredMs ?? endMs) - peakMs),
    clock.closing(peakMs),
    clock.closing(bottomMs),
    recoveredMs === null ? "not yet" : clock.closing(recoveredMs),
  ]);
  return tableOf(["Depth", "Length", "Peak", "Bottom", "Recovered"], rows);
}

/** The P&L includes open trades and overheads. A last row reconciles it with the equity. */
export function agentsTable(record: TrackRecord): string {
  const closed = Map.groupBy(record.trades, ({ agent }) => agent);
  const all = Map.groupBy([...record.trades, ...record.openTrades], ({ agent }) => agent);
  const { overheads, interest = 0 } = record;
  const rows = [...new Set([...all.keys(), ...overheads.keys()])].toSorted().map((name) => {
    const profits = (closed.get(name) ?? []).map(({ profit }) => profit);
    const trades = all.get(name) ?? [];
    return [
      name,
      signed(moneyText(sum(trades.map(({ profit }) => profit)) - (overheads.get(name) ?? 0))),
      numberText(profits.length, 0),
      percentText(winRate(profits)),
      moneyText(sum(trades.map(({ fees }) => fees))),
    ];
  });
  const attributed = sum([...all.values()].flat().map(({ profit }) => profit)) - sum([...overheads.values()]);
  const rest = netProfit(record) - attributed - interest;
  if (interest !== 0) rows.push(["(interest on cash)", signed(moneyText(interest)), "", "", ""]);
  if (Math.abs(rest) >= 0.01) rows.push(["(valuation, other costs)", signed(moneyText(rest)), "", "", ""]);
  return tableOf(["Name", "P&L", "Closed", "Win rate", "Fees"], rows);
}

export function tradesTable(trades: readonly RoundTrip[], clock: ReportClock): string {
  const rows = trades.map((trade) => [
    clock.full(trade.entryMs),
    signed(moneyText(trade.profit)),
    signed(percentText(trade.return ?? null)),
    `${GROUP_NAMES.bySide(trade)} ${amountText(trade.qty)} ${trade.instrument}`,
    spanText(trade.exitMs - trade.entryMs),
    amountText(trade.entryPrice),
    amountText(trade.exitPrice),
    trade.exitReason ?? "",
    ...[trade.runUp, trade.drawdown].map((share) => signed(percentText(share ?? null))),
    trade.agent,
  ]);
  return tableOf(
    ["Opened", "P&L", "Return", "Position", "Held", "Entry", "Exit", "Reason", "Run-up", "Drawdown", "Agent"],
    rows,
  );
}

export function statisticsTables({ record, performance, portfolio, returns, estimate }: Results): string {
  const { meanReturn, meanRunUp, meanDrawdown } = groupOf("all", record.trades);
  const heldMs = record.trades.map(({ entryMs, exitMs }) => exitMs - entryMs);
  const isYear = daysOf(record) >= 365;
  const growth = [
    ["Starting equity", moneyText(record.startingCash)],
    ["Final equity", moneyText(record.startingCash + netProfit(record))],
    ["CAGR", percentText(isYear ? performance.cagr : null)],
    ["Sortino ratio", numberText(performance.sortino)],
    ["Calmar ratio", numberText(isYear ? performance.calmar : null)],
    ["Omega ratio", numberText(profitFactor(returns))],
    ["Probabilistic Sharpe", percentText(estimate && probabilisticSharpe(estimate, 0))],
    ["Sharpe, bootstrap 95%", intervalText(estimate && bootstrapSharpe(excessReturns(record), periodsPerYear(record)))],
    ["Fills", numberText(record.fills.length, 0)],
    ["Annual turnover", numberText(turnover(record), 1)],
    ...(portfolio.dividends === 0 ? [] : [["Dividends", moneyText(portfolio.dividends)]]),
  ];
  const risk = [
    ["Annual volatility", percentText(performance.volatility)],
    ["Daily VaR 95%", percentText(valueAtRisk(returns, 0.05))],
    ["Daily VaR 99%", percentText(valueAtRisk(returns, 0.01))],
    ["Expected shortfall 95%", percentText(expectedShortfall(returns, 0.05))],
    ["Skew", numberText(skew(returns))],
    ["Excess kurtosis", numberText(excessKurtosis(returns))],
    ["Tail ratio", numberText(tailRatio(returns))],
    ["Longest drawdown", spanText(record.longestDrawdownMs)],
    ["Time in the market", percentText(exposure(record))],
    ["Mean holding time", spanText(ratio(sum(heldMs), heldMs.length))],
    ["Median holding time", spanText(quantile(heldMs, 0.5))],
  ];
  const streak = performance.longestLosingStreak;
  const trading = [
    ["Win rate", percentText(performance.winRate)],
    ["Profit factor", numberText(performance.profitFactor)],
    ["Expectancy", moneyText(performance.expectancy)],
    ["Expectancy / mean loss", numberText(expectancyRatio(record.trades.map(({ profit }) => profit)))],
    ["Mean win", signed(moneyText(performance.meanWin ?? null))],
    ["Mean loss", moneyText(performance.meanLoss ?? null)],
    ["Longest losing streak", streak === undefined ? "-" : plural(streak, "trade")],
    ["Mean return of a trade", signed(percentText(meanReturn))],
    ["Mean run-up of a trade", signed(percentText(meanRunUp))],
    ["Mean drawdown of a trade", percentText(meanDrawdown)],
  ];
  return `<div class="columns">${[growth, risk, trading].map((rows) => tableOf([], rows)).join("")}</div>`;
}
