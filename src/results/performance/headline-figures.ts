import { sum } from "../../core/statistics/descriptive.ts";
import { ReportClock } from "../report/results/clock.ts";
import { moneyText, numberText, percentText, plural, signed } from "../../core/figure-text.ts";
import type { Figure } from "./figure-types.ts";
import type { MakerResult } from "./maker/maker-result.ts";
import { daysOf, grossProfit, netProfit } from "./performance.ts";
import type { Results } from "./results.ts";

export type { Figure };

/** The figures with which every view of a result begins. The record's hedged pairs must be joined. */
export function headlineFigures(results: Results): Figure[] {
  const ofRerun = results.record.limited?.figures ?? [];
  return ownFigures(results).map((figure) => {
    const limited = ofRerun.find(({ name }) => name === figure.name)?.value;
    return limited === undefined ? figure : { ...figure, limited };
  });
}

function ownFigures(results: Results): Figure[] {
  if (results.maker !== undefined)
    return [...equityFigures(results), ...makerFigures(results.maker, results.record.currency)];
  return [...equityFigures(results), ...tradeFigures(results), costFigure(results)];
}

export function intervalText(interval: readonly [number, number] | null): string {
  return interval === null ? "-" : interval.map((end) => numberText(end)).join(" to ");
}

function equityFigures({ record, performance, sharpeInterval, benchmarkPerformance: held }: Results): Figure[] {
  const clock = new ReportClock(record);
  const worst = record.drawdowns.at(0);
  const gainText = (share: number | null): string => signed(percentText(share));
  const cagr = { name: "CAGR", value: gainText(performance.cagr), ...beside(gainText(held.cagr)), remark: "a year" };
  return [
    {
      name: "Net return",
      value: gainText(performance.totalReturn),
      ...beside(gainText(held.totalReturn)),
      remark: `${signed(moneyText(netProfit(record)))} ${record.currency}`,
    },
    ...lockedInFigures(record),
    ...(daysOf(record) >= 365 && performance.cagr !== null ? [cagr] : []),
    {
      name: "Max drawdown",
      value: percentText(performance.maxDrawdown),
      ...beside(percentText(held.maxDrawdown)),
      remark: worst === undefined ? "" : `${clock.closing(worst.peakMs)} to ${clock.closing(worst.bottomMs)}`,
    },
    {
      name: "Sharpe ratio",
      value: numberText(performance.sharpe),
      ...beside(numberText(held.sharpe)),
      remark:
        sharpeInterval === null ? "needs daily returns that vary" : `95% interval ${intervalText(sharpeInterval)}`,
    },
  ];
}

function lockedInFigures({ lockedInGain, currency }: Results["record"]): Figure[] {
  if (lockedInGain === undefined) return [];
  const remark = `${currency} on offsetting positions, if coins moved between the chains for free`;
  return [{ name: "Locked-in gain", value: signed(moneyText(lockedInGain)), remark }];
}

function beside(held: string): Pick<Figure, "held"> {
  return held === "-" ? {} : { held };
}

function tradeFigures({ record, performance, isInvested, carry }: Results): Figure[] {
  const { trades, winRate, profitFactor } = performance;
  const open = record.openTrades.length;
  if (record.mode === "backtest" && isInvested && trades === 0) {
    const remark = `still open, after ${plural(record.fills.length, "fill")}`;
    return [{ name: "Positions", value: numberText(open, 0), remark }];
  }
  const remarks = [...(open === 0 ? [] : [`${open} still open`]), ...(carry ? ["a hedged pair counts as one"] : [])];
  const closed = { name: "Closed trades", value: numberText(trades, 0), remark: remarks.join("; ") };
  if (winRate === null) return [closed];
  const remark = profitFactor === null ? "" : `profit factor ${numberText(profitFactor)}`;
  return [closed, { name: "Win rate", value: percentText(winRate), remark }];
}

function costFigure({ record, carry }: Results): Figure {
  // Funding is what a hedged pair earns, and must not hide its costs.
  const income = carry?.funding ?? 0;
  const costs = sum(Object.values(record.costs)) + income;
  const gross = grossProfit(record) + income;
  const share = costs > 0 && gross > 0 ? `, ${percentText(costs / gross)} of the gross profit` : "";
  const funding = record.costs.funding + income;
  const ofFunding = Math.abs(funding) < 0.005 ? "" : `; with ${moneyText(funding)} of funding`;
  return { name: "Costs", value: moneyText(costs), remark: record.currency + share + ofFunding };
}

function makerFigures({ markets }: MakerResult, currency: string): Figure[] {
  const total = (figure: "fills" | "passiveFills" | "volume" | "orders"): number =>
    sum(markets.map((market) => market[figure]));
  const passive = total("fills") === 0 ? "" : `${percentText(total("passiveFills") / total("fills"))} passive, `;
  return [
    {
      name: "Fills",
      value: numberText(total("fills"), 0),
      remark: `${passive}from ${plural(total("orders"), "order")}`,
    },
    { name: "Volume", value: moneyText(total("volume")), remark: currency },
  ];
}
