import { ratio, sum } from "../../core/statistics/descriptive.ts";
import { netProfit } from "./performance.ts";
import { profitFactor } from "./statistics/profit-factor.ts";
import { winRate } from "./statistics/win-rate.ts";
import type { RoundTrip, TrackRecord } from "./track-record.ts";

/** Trades that have something in common. */
export interface TradeGroup {
  /** Empty for the trades without a tag. */
  readonly name: string;
  readonly trades: number;
  readonly profit: number;
  readonly winRate: number | null;
  readonly profitFactor: number | null;
  readonly meanReturn: number | null;
  readonly meanRunUp: number | null;
  readonly meanDrawdown: number | null;
}

/** Each list has all closed trades, the most profitable group first. With `open` and `otherProfit` it adds up to the net profit. */
export interface TradeGroups {
  readonly byExitReason: readonly TradeGroup[];
  readonly byTag: readonly TradeGroup[];
  readonly bySide: readonly TradeGroup[];
  readonly open: TradeGroup;
  /** What belongs to no trade, such as interest on cash and model costs. */
  readonly otherProfit: number;
}

/** The name of a trade's group in each list. */
export const GROUP_NAMES = {
  byExitReason: ({ exitReason = "order" }: RoundTrip): string => exitReason,
  byTag: ({ tag = "" }: RoundTrip): string => tag,
  bySide: ({ side, legs }: RoundTrip): string => (legs === undefined ? side : "hedged"),
};

export function tradeGroupsOf(record: TrackRecord): TradeGroups {
  const { trades, openTrades } = record;
  const open = groupOf("open", openTrades);
  const otherProfit = netProfit(record) - open.profit - sum(trades.map(({ profit }) => profit));
  return {
    byExitReason: groupsOf(trades, GROUP_NAMES.byExitReason),
    byTag: groupsOf(trades, GROUP_NAMES.byTag),
    bySide: groupsOf(trades, GROUP_NAMES.bySide),
    open,
    otherProfit: Number(otherProfit.toFixed(8)) || 0,
  };
}

export function groupOf(name: string, trades: readonly RoundTrip[]): TradeGroup {
  const profits = trades.map(({ profit }) => profit);
  const meanOf = (field: "return" | "runUp" | "drawdown"): number | null => {
    const known = trades.map((trade) => trade[field]).filter((value) => value !== undefined);
    return ratio(sum(known), known.length);
  };
  return {
    name,
    trades: trades.length,
    profit: sum(profits),
    winRate: winRate(profits),
    profitFactor: profitFactor(profits),
    meanReturn: meanOf("return"),
    meanRunUp: meanOf("runUp"),
    meanDrawdown: meanOf("drawdown"),
  };
}

function groupsOf(trades: readonly RoundTrip[], nameOf: (trade: RoundTrip) => string): TradeGroup[] {
  const groups = Array.from(Map.groupBy(trades, nameOf), ([name, alike]) => groupOf(name, alike));
  return groups.sort((a, b) => b.profit - a.profit);
}
