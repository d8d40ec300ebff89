// The luck test assumes that a copy lacks nothing but the edge, and that the strategy was chosen without this data.
import { namesText } from "../../core/names-text.ts";
import { deviation, sum } from "../../core/statistics/descriptive.ts";
import { moneyText, percentText, plural, signed } from "../../core/figure-text.ts";
import { dailyReturns, netProfit } from "../../results/performance/performance.ts";
import { valueOf } from "../../results/performance/statistics/turnover.ts";
import type { TrackRecord } from "../../results/performance/track-record.ts";
import type { TrialLog } from "../../results/performance/trial-logs.ts";
import { type Trial, trialsWith } from "../../results/performance/trials.ts";
import type { BacktestRecord } from "../backtest-record.ts";
import { type History, realSeriesOf } from "../histories/other-history.ts";
import type { RealSeries } from "../histories/real-series.ts";
import type { GivenSettings } from "../settings.ts";
import { followsPrices } from "./following-columns.ts";
import type { Doubt, Luck } from "./luck.ts";
import { estimateSpreads } from "./spread-estimate.ts";

/** Chance exceeds so many standard deviations once in twenty times. */
const CHANCE_DEVIATIONS = 1.645;

export interface Premises {
  /** The real run, or a search's best. */
  readonly record: BacktestRecord;
  readonly real: History & GivenSettings;
  /** The log of the runs folder, and the variants that were repeated on each copy. */
  readonly trials?: { readonly log: TrialLog; readonly repeated: readonly Trial[] } | undefined;
}

/** Turns a verdict into "cannot tell" where a premise fails. "No profit" stays, since it does not rest on the copies. */
export function withPremises(luck: Luck, { record, real, trials }: Premises): Luck {
  if (luck.histories === 0) return luck;
  const all = realSeriesOf(real);
  const tradedSymbols = new Set(record.fills.map(({ instrument }) => instrument));
  const traded = all.filter(({ terms }) => tradedSymbols.has(terms.bars.symbol));
  const spreads = estimateSpreads(traded, record.startMs);
  const described: Luck = { ...luck, ...(spreads.size > 0 && { spreads: Object.fromEntries(spreads) }) };
  if (luck.verdict === "no profit") return described;

  const doubts = [
    columnDoubt([...new Set(record.readColumns)], all),
    spreadDoubt(record, spreads),
    incomeDoubt(record, luck),
    trials && variantsDoubt(trials.log, trials.repeated),
  ].filter((doubt) => doubt !== undefined);
  if (doubts.length === 0) return described;
  // A bounce only flatters the real run, so a run that fails in spite of it keeps its verdict.
  const stillFails = luck.verdict === "may be luck" && doubts.every(({ cause }) => cause === "spread");
  const verdict = stillFails ? luck.verdict : "cannot tell";
  const opening =
    luck.verdict === verdict ? luck.sentence : `${luck.sentence.split(", ")[0]}, but the test cannot tell.`;
  const sentence = [opening, ...doubts.map((doubt) => doubt.sentence)].join(" ");
  return { ...described, verdict, sentence, doubts };
}

function columnDoubt(names: readonly string[], all: readonly RealSeries[]): Doubt | undefined {
  const following = names.filter((name) => followsPrices(name, all));
  if (following.length === 0) return undefined;
  const found =
    following.length === 1 ? `The column ${following[0]} follows` : `The columns ${namesText(following)} follow`;
  return {
    cause: "column",
    sentence: `${found} the real price, and so cannot fit the other histories. Compute such a series from the candles, with the strategy's indicators or in a TableStrategy in Python.`,
  };
}

function spreadDoubt(record: TrackRecord, spreads: ReadonlyMap<string, number>): Doubt | undefined {
  if (netProfit(record) <= 0) return undefined;
  const growth = Math.log1p(netProfit(record) / record.startingCash);
  const { whole, unpaid, turnover } = spreadCosts(record, spreads);
  if (whole < growth / 2) return undefined;
  // The copies pay slippage too, but have no bounce to earn it back. So the profit that is left must stand out by itself.
  const returns = dailyReturns(record);
  const left = growth - unpaid;
  if (left > CHANCE_DEVIATIONS * deviation(returns) * Math.sqrt(returns.length)) return undefined;

  const halfSpread = whole / turnover;
  const symbols = [...spreads].toSorted((a, b) => b[1] - a[1]).map(([symbol]) => symbol);
  const found = `The closes of ${namesText(symbols)} seem to bounce between bid and ask, which the other histories do not, with a spread of about ${percentText(2 * halfSpread)}.`;
  const effect =
    left <= 0
      ? "would take the whole profit"
      : `leaves about ${signed(percentText(Math.expm1(left)))}, which chance can give`;
  const isPaid = unpaid < whole / 10;
  const remedy = isPaid
    ? "keep --slippage, and test a longer period"
    : `test with --slippage ${percentText(halfSpread)}`;
  return {
    cause: "spread",
    sentence: `${found} Paying it ${effect}: ${remedy}. If the real spread is narrower, finer candles with --interval show that.`,
  };
}

/** Sums of shares of the equity at each fill, which compound like the profit. */
interface SpreadCosts {
  readonly whole: number;
  /** The part that the run's slippage does not cover. */
  readonly unpaid: number;
  readonly turnover: number;
}

function spreadCosts({ fills, daily }: TrackRecord, spreads: ReadonlyMap<string, number>): SpreadCosts {
  const costs = { whole: 0, unpaid: 0, turnover: 0 };
  let day = 0;
  for (const fill of fills) {
    const spread = spreads.get(fill.instrument);
    if (spread === undefined) continue;
    while (day + 1 < daily.timeMs.length && daily.timeMs[day + 1] <= fill.timeMs) day++;
    const due = (valueOf(fill) * spread) / 2;
    const paid = (fill.slippage ?? 0) + (fill.spread ?? 0);
    costs.whole += due / daily.equity[day];
    costs.unpaid += Math.max(0, due - paid) / daily.equity[day];
    costs.turnover += valueOf(fill) / daily.equity[day];
  }
  return costs;
}

function incomeDoubt(record: TrackRecord, { verdict }: Luck): Doubt | undefined {
  const { costs, trades, openTrades, currency, interest = 0 } = record;
  const profit = netProfit(record);
  const dividends = sum([...trades, ...openTrades].map((trade) => trade.dividends ?? 0));
  const incomes = Object.entries({ funding: -costs.funding, dividends, interest }).filter(([, amount]) => amount > 0);
  const income = sum(incomes.map(([, amount]) => amount));
  if (profit <= 0 || income <= profit / 2) return undefined;
  // Small trades beside much idle cash can have a true edge.
  const ofPositions = profit - interest;
  if (verdict === "beats luck" && income - interest < ofPositions / 2) return undefined;

  const sources = incomes.map(([name]) => name).join(" and ");
  return {
    cause: "income",
    sentence: `The profit is mostly ${sources} (${moneyText(income)} ${currency}, against a net profit of ${moneyText(profit)}). The other histories pay that too, so this test cannot judge it. Backtest other periods to see whether it lasts, and run stress for its risks.`,
  };
}

function variantsDoubt(log: TrialLog, repeated: readonly Trial[]): Doubt | undefined {
  const others = trialsWith(log, repeated).length - new Set(repeated.map(({ id }) => id)).size;
  // A sweep may repeat earlier variants from a later start, which the log cannot recognise.
  const allowed = repeated.length > 1 ? repeated.length : 0;
  if (others <= allowed) return undefined;
  return {
    cause: "variants",
    sentence: `The runs folder records ${plural(others, "other variant")} on this data, and the best of several is lucky more often than one. Test the whole search with sweep --luck, or this choice on unseen data. If those runs had no part in the choice, name a new folder with --runs.`,
  };
}
