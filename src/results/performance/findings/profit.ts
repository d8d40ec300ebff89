import { sum } from "../../../core/statistics/descriptive.ts";
import { moneyText, percentText, signed, numberText } from "../../../core/figure-text.ts";
import { grossProfit, isRuined, netProfit, unlessNothing } from "../performance.ts";
import { compound } from "../statistics/returns.ts";
import { valueOf } from "../statistics/turnover.ts";
import type { Evidence, Outcome } from "./evidence.ts";
import { PART_NAMES } from "../maker/maker-parts.ts";
import type { MakerResult } from "../maker/maker-result.ts";

/** Hardly any venue charges more for a fill. */
const FEE_PLAUSIBLE_MAX = 0.01;
/** Sharpe ratios that are closer count as equal. */
const SHARPE_GAP_MIN = 0.05;

export function checkProfit({ record, carry, maker }: Evidence): Outcome {
  const profit = netProfit(record);
  if (isRuined(record)) return ["critical", "The account lost all its equity: trade smaller positions."];
  if (record.fills.length === 0 && record.findings?.some(({ check }) => check === "model") === true)
    return ["critical", "No order was filled, because the model gave no usable answer."];
  if (record.fills.length === 0 && record.findings?.some(({ check }) => check === "failure") === true)
    return ["critical", "No order was filled, and the strategy's code has failed: fix that error first."];
  if (record.fills.length === 0)
    return ["critical", "No order was filled: check the entry rule, the order size and any rejections."];
  const ofCash = record.startingCash * ((record.daily.cashGrowth?.at(-1) ?? 1) - 1);
  if (profit >= 0 && profit < ofCash)
    return [
      "critical",
      `The strategy made ${moneyText(profit)} ${record.currency}, and cash alone would have earned ${moneyText(ofCash)}.`,
    ];
  if (profit >= 0) return undefined;
  const gross = grossProfit(record) + (carry?.funding ?? 0);
  const lost = `The strategy lost ${moneyText(-profit)} ${record.currency}`;
  if (maker !== undefined) return ["critical", `${lost}${causeOfLoss(maker)}.`];
  if (gross <= 0) return ["critical", `${lost}, and made nothing before costs either.`];
  return ["critical", `${lost}, although it made ${moneyText(gross)} before costs: trade less often or more cheaply.`];
}

function causeOfLoss(maker: MakerResult): string {
  const worst = Math.min(...PART_NAMES.map((part) => maker[part]));
  if (worst === maker.inventory && maker.valuation < worst / 2)
    return ", most of all because its open position is not valued at the mid";
  if (worst === maker.inventory)
    return ", most of all on its inventory: see the markouts, and quote wider or hold less";
  if (worst === maker.fees) return ", most of all in fees: quote wider, or check your venue's fees";
  return worst === maker.spread ? ", most of all by trading at worse prices than the mid" : "";
}

export function checkBestTrades({ record, isInvested, maker }: Evidence): Outcome {
  if (maker !== undefined) return undefined;
  if (isInvested && record.trades.length < record.openTrades.length) return undefined;
  const profits = [...record.trades, ...record.openTrades].map(({ profit }) => profit);
  const total = unlessNothing(sum(profits), record);
  if (profits.length <= 5 || total <= 0) return undefined;
  const share = sum(Array.from(Float64Array.from(profits).toSorted().subarray(-5))) / total;
  const found = `The best five trades made ${percentText(share)} of the profit`;
  if (share <= 0.5) return ["passed", `${found}.`];
  if (share > 1) return ["warning", `${found}, so the rest lost money: test more markets.`];
  // The better half of any trades makes half the profit or more.
  return profits.length <= 10 ? undefined : ["note", `${found}: test more markets.`];
}

export function checkBestDays({ returns, isInvested, performance: { totalReturn } }: Evidence): Outcome {
  // A strategy that is always invested did not catch those days by luck.
  if (isInvested || returns.length < 100 || totalReturn === null || totalReturn <= 0) return undefined;
  const rest = compound(returns.toSorted((a, b) => b - a).slice(10));
  const found = `Without the ten best days, the return is ${signed(percentText(rest))} instead of ${signed(percentText(totalReturn))}`;
  return rest > 0 ? ["passed", `${found}.`] : ["warning", `${found}: test a longer period.`];
}

/** Each fee takes a share of the equity at the time, so the estimate compounds like the profit. */
export function checkFees({ record, performance: { totalReturn } }: Evidence): Outcome {
  const { fills, daily } = record;
  if (fills.length === 0 || totalReturn === null || isRuined(record)) return undefined;
  let day = 0;
  let traded = 0;
  let paid = 0;
  for (const fill of fills) {
    const { timeMs, fee } = fill;
    while (day + 1 < daily.timeMs.length && daily.timeMs[day + 1] <= timeMs) day++;
    traded += valueOf(fill) / daily.equity[day];
    paid += fee / daily.equity[day];
  }
  const growth = Math.log1p(totalReturn);
  const returnAt = (times: number): string => signed(percentText(Math.expm1(growth + (1 - times) * paid)));
  if (totalReturn <= 0)
    return paid > 0
      ? ["note", `The return would be about ${returnAt(0)} without fees and ${returnAt(2)} with doubled fees.`]
      : undefined;
  const breakEvenFee = (growth + paid) / traded;
  if (paid <= 0 && breakEvenFee > FEE_PLAUSIBLE_MAX)
    return ["passed", `No net fees were paid, and even ${percentText(FEE_PLAUSIBLE_MAX)} a side would leave a profit.`];
  const gone = `the profit would vanish at a fee of about ${percentText(breakEvenFee)} a side`;
  if (paid <= 0) return ["warning", `No net fees were paid, and ${gone}: check your venue's fees.`];
  const found = `Doubled fees would leave about ${returnAt(2)}, and ${gone}`;
  return paid < growth / 2 ? ["passed", `${found}.`] : ["warning", `${found}: trade less often.`];
}

export function checkBenchmark({
  record,
  benchmarkPerformance: held,
  performance: own,
  carry,
  maker,
}: Evidence): Outcome {
  // Neither a hedged pair nor a maker means to take part in the market's moves.
  if (carry !== undefined || maker !== undefined) return undefined;
  if (held.totalReturn === null || own.totalReturn === null || record.fills.length === 0) return undefined;
  const found = `Buying and holding returned ${signed(percentText(held.totalReturn))}, against the strategy's ${signed(percentText(own.totalReturn))}`;
  if (own.totalReturn >= held.totalReturn) return ["passed", `${found}.`];
  const drawdowns = `a drawdown of ${percentText(own.maxDrawdown)} against ${percentText(held.maxDrawdown)}`;
  if (own.sharpe === null || held.sharpe === null) return ["note", `${found}. The strategy has ${drawdowns}.`];
  const figures = `the strategy has a Sharpe ratio of ${numberText(own.sharpe)} against ${numberText(held.sharpe)}, and ${drawdowns}`;
  const isCalmer = (own.volatility ?? 0) < (held.volatility ?? 0);
  if (!isCalmer) return ["note", `${found}. There is no lower risk to make up for it: ${figures}.`];
  if (Math.abs(own.sharpe - held.sharpe) < SHARPE_GAP_MIN)
    return ["note", `${found}. For their risk, both did about as well: ${figures}.`];
  const isBetter = own.sharpe > Math.max(0, held.sharpe);
  return ["note", `${found}. Lower risk ${isBetter ? "makes" : "does not make"} up for it: ${figures}.`];
}
