import { sum } from "../../../core/statistics/descriptive.ts";
import { moneyText, numberText, percentText, signed, plural } from "../../performance/figure-text.ts";
import { daysOf, grossProfit, netProfit } from "../../performance/performance.ts";
import type { Results } from "../../performance/results.ts";
import { ReportClock } from "./clock.ts";
import { makerHeadline } from "./maker-rows.ts";
import type { FigureRow } from "./part-rows.ts";

/** The first figures of both terminal and page: a name, a value and a remark each. */
export function headlineRows(results: Results): FigureRow[] {
  const { record, performance, sharpeInterval, benchmarkReturn, benchmarkPerformance: held } = results;
  const { currency, openTrades } = record;
  const profit = netProfit(record);
  // Funding is what a hedged pair earns, and must not hide its costs.
  const income = results.carry?.funding ?? 0;
  const costs = sum(Object.values(record.costs)) + income;
  const yearly =
    daysOf(record) >= 365 && performance.cagr !== null ? `, ${signed(percentText(performance.cagr))} a year` : "";
  const gross = grossProfit(record) + income;
  const share = costs > 0 && gross > 0 ? `, ${percentText(costs / gross)} of the gross profit` : "";
  const clock = new ReportClock(record);
  const worst = record.drawdowns.at(0);
  const trades = [
    ...(performance.winRate === null ? [] : [`${percentText(performance.winRate)} won`]),
    ...(performance.profitFactor === null ? [] : [`profit factor ${numberText(performance.profitFactor)}`]),
    ...(openTrades.length === 0 ? [] : [`${openTrades.length} still open`]),
  ];
  const ofPairs = results.carry === undefined ? "" : "; a hedged pair counts as one";
  const ofEquity: FigureRow[] = [
    ["Net return", signed(percentText(performance.totalReturn)), `${signed(moneyText(profit))} ${currency}${yearly}`],
    ["Buy and hold", signed(percentText(benchmarkReturn)), `${record.instrument}, without costs`],
    [
      "Max drawdown",
      percentText(performance.maxDrawdown),
      besideHolding(
        percentText(held.maxDrawdown),
        worst === undefined ? "" : `${clock.closing(worst.peakMs)} to ${clock.closing(worst.bottomMs)}`,
      ),
    ],
    [
      "Sharpe ratio",
      numberText(performance.sharpe),
      besideHolding(
        numberText(held.sharpe),
        sharpeInterval === null ? "needs daily returns that vary" : `95% interval ${intervalText(sharpeInterval)}`,
      ),
    ],
  ];
  if (results.maker !== undefined) return [...ofEquity, ...makerHeadline(results.maker, currency)];
  return [
    ...ofEquity,
    record.mode === "backtest" && results.isInvested && performance.trades === 0
      ? ["Positions", numberText(openTrades.length, 0), `still open, after ${plural(record.fills.length, "fill")}`]
      : ["Closed trades", numberText(performance.trades, 0), trades.join(", ") + ofPairs],
    ["Costs", moneyText(costs), currency + share],
  ];
}

function besideHolding(figure: string, remark: string): string {
  if (figure === "-") return remark;
  return remark === "" ? `buy and hold ${figure}` : `${remark}; buy and hold ${figure}`;
}

export function intervalText(interval: readonly [number, number] | null): string {
  return interval === null ? "-" : interval.map((end) => numberText(end)).join(" to ");
}
