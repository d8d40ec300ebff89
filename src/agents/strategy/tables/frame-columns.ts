// The columns of the frame that a table's function gets. Backtests and desks give it the same.
import type { Bar } from "../../bar.ts";
import type { Market } from "../../market.ts";
import type { StrategyPort } from "../strategy-port.ts";
import type { Universe } from "../universe.ts";
import { haveDatesApart, rowTimesOf } from "./row-times.ts";
import type { ColumnForm } from "./table-rows.ts";

export const PRICE_COLUMNS = ["open", "high", "low", "close", "volume"] as const;
const FUNDING_COLUMNS = { funding_rate: "fundingRate", funding_paid: "fundingPaid" } as const;
export const FUNDING_NAMES: readonly string[] = Object.keys(FUNDING_COLUMNS);

/** A column beside the prices. Its reader gets each bar once, in order, and gives NaN where nothing is known. */
export type FurtherColumn = readonly [name: string, read: (bar: Bar) => number];

export interface WantedColumns {
  /** See `MadeTable`. */
  readonly words: readonly string[];
  /** The columns of the user's own data. */
  readonly ownColumns: readonly string[];
  /** Those of them that stand beside the candles. Their empty cells stay empty. */
  readonly givenColumns?: ReadonlyMap<string, ColumnForm>;
}

export interface ColumnSource {
  readonly port: StrategyPort;
  readonly universe: Universe;
  readonly market: Market;
  /** All markets of the frame. */
  readonly markets: readonly Market[];
  /** Where a backtest plays the market on another zone's days: when a bar's opening or close is in its own zone. */
  readonly ownTimeOf?: (timeMs: number) => number;
}

/** A desk fetches rates only for a strategy that reads them. */
export function namesFunding(words: readonly string[]): boolean {
  return FUNDING_NAMES.some((name) => words.includes(name));
}

export function furtherColumnsOf(source: ColumnSource, wanted: WantedColumns): FurtherColumn[] {
  const { port, market, ownTimeOf = (timeMs: number): number => timeMs } = source;
  const { words, ownColumns, givenColumns } = wanted;
  const columns = new Map<string, FurtherColumn[1]>();
  for (const [name, field] of Object.entries(FUNDING_COLUMNS))
    if (words.includes(name)) columns.set(name, (bar) => bar[field] ?? NaN);
  if (words.includes("in_universe"))
    columns.set("in_universe", ({ closeMs }) => Number(port.isMember?.(market, closeMs - 1) ?? true));
  // A table that names none of them may still read them all, as a model's features.
  const named = ownColumns.filter((name) => words.includes(nameInFrame(name)));
  const latestMsOf = latestNewsOf(source);
  for (const name of ownColumns) {
    const form = givenColumns?.get(name);
    const isGiven = form !== undefined;
    const isSpare = isGiven || (named.length > 0 && !named.includes(name));
    const coding = form?.kind === "texts" && { isCoded: true };
    const column = port.openColumn?.({ name, market, staleAfterMs: undefined, isSpare, ...coding });
    columns.set(nameInFrame(name), ({ openMs, closeMs }) => {
      if (!isGiven) return column?.at(Math.min(ownTimeOf(closeMs), latestMsOf(closeMs)))?.value ?? NaN;
      const known = column?.at(ownTimeOf(closeMs));
      return known !== undefined && known.sinceMs > ownTimeOf(openMs) ? known.value : NaN;
    });
  }
  return [...columns];
}

/**
 * Asia opens at midnight in UTC, while America's candles are still open. So a row that several zones share shows no news
 * from after its date has ended in UTC. @returns a function from a bar's close to that time
 */
function latestNewsOf({ universe, market, markets }: ColumnSource): (closeMs: number) => number {
  if (!haveDatesApart(universe, markets)) return () => Infinity;
  return rowTimesOf(universe, market);
}

/** A file of `--extra-data` may hold candles too. */
export function nameInFrame(ownColumn: string): string {
  return PRICE_COLUMNS.some((name) => name === ownColumn) ? `extra_${ownColumn}` : ownColumn;
}
