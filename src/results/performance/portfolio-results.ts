import { mean, ratio, sum } from "../../core/statistics/descriptive.ts";
import { netProfit } from "./performance.ts";
import { turnover, valueOf } from "./statistics/turnover.ts";
import { winRate } from "./statistics/win-rate.ts";
import type { TrackRecord } from "./track-record.ts";

/** Where a result came from. Money is in the account's currency. */
export interface PortfolioResults {
  /** The value bought and sold in a year, as a multiple of the mean equity. */
  readonly turnover: number | null;
  readonly dividends: number;
  /** Those that were traded, the most profitable first. */
  readonly instruments: readonly InstrumentResult[];
  /** What the instruments' profits lack of the net profit, such as interest on cash. */
  readonly otherProfit: number;
}

export interface InstrumentResult {
  readonly symbol: string;
  /** Of closed and open trades, with dividends, and net of fees and funding. */
  readonly profit: number;
  /** The profit as a fraction of the starting equity. */
  readonly contribution: number | null;
  readonly dividends: number;
  readonly fees: number;
  readonly funding: number;
  /** The value of its fills. */
  readonly traded: number;
  /** Closed ones. */
  readonly trades: number;
  readonly winRate: number | null;
  /** Null where the record has no weights. */
  readonly meanWeight: number | null;
  readonly lastWeight: number | null;
}

export function portfolioOf(record: TrackRecord): PortfolioResults {
  const { trades, openTrades, fills, weights } = record;
  const closed = Map.groupBy(trades, ({ instrument }) => instrument);
  const all = Map.groupBy([...trades, ...openTrades], ({ instrument }) => instrument);
  const traded = new Map<string, number>();
  for (const fill of fills) traded.set(fill.instrument, (traded.get(fill.instrument) ?? 0) + valueOf(fill));
  const columns = new Map(weights?.symbols.map((symbol, column) => [symbol, column]));
  const instruments = Array.from(all, ([symbol, own]): InstrumentResult => {
    const total = (field: "profit" | "dividends" | "fees" | "funding"): number =>
      sum(own.map((trade) => trade[field] ?? 0));
    const profits = (closed.get(symbol) ?? []).map(({ profit }) => profit);
    const column = columns.get(symbol);
    const held = column === undefined || weights === undefined ? [] : weights.rows.map((row) => row[column]);
    return {
      symbol,
      profit: total("profit"),
      contribution: ratio(total("profit"), record.startingCash),
      dividends: total("dividends"),
      fees: total("fees"),
      funding: total("funding"),
      traded: traded.get(symbol) ?? 0,
      trades: profits.length,
      winRate: winRate(profits),
      meanWeight: held.length === 0 ? null : mean(held),
      lastWeight: held.at(-1) ?? null,
    };
  }).sort((a, b) => b.profit - a.profit || (a.symbol < b.symbol ? -1 : 1));
  return {
    turnover: turnover(record),
    dividends: sum(instruments.map(({ dividends }) => dividends)),
    instruments,
    otherProfit: Number((netProfit(record) - sum(instruments.map(({ profit }) => profit))).toFixed(8)) || 0,
  };
}
