// The columns of the frame that a table's function gets. Backtests and desks give it the same.
import type { Bar } from "../../bar.ts";
import type { Market } from "../../market.ts";
import type { StrategyPort } from "../strategy-port.ts";

export const PRICE_COLUMNS = ["open", "high", "low", "close", "volume"] as const;
const FUNDING_COLUMNS = { funding_rate: "fundingRate", funding_paid: "fundingPaid" } as const;
export const FUNDING_NAMES: readonly string[] = Object.keys(FUNDING_COLUMNS);

/** A column beside the prices. Its reader gets each bar once, in order, and gives NaN where nothing is known. */
export type FurtherColumn = readonly [name: string, read: (bar: Bar) => number];

interface Wanted {
  /** See `MadeTable`. */
  readonly words: readonly string[];
  /** The columns of the user's own data that hold numbers. */
  readonly ownColumns: readonly string[];
}

/** A desk fetches rates only for a strategy that reads them. */
export function namesFunding(words: readonly string[]): boolean {
  return FUNDING_NAMES.some((name) => words.includes(name));
}

export function furtherColumnsOf(market: Market, port: StrategyPort, { words, ownColumns }: Wanted): FurtherColumn[] {
  const columns = new Map<string, FurtherColumn[1]>();
  for (const [name, field] of Object.entries(FUNDING_COLUMNS))
    if (words.includes(name)) columns.set(name, (bar) => bar[field] ?? NaN);
  if (words.includes("in_universe"))
    columns.set("in_universe", ({ closeMs }) => Number(port.isMember?.(market, closeMs - 1) ?? true));
  // A table that names none of them may still read them all, as a model's features.
  const named = ownColumns.filter((name) => words.includes(nameInFrame(name)));
  for (const name of ownColumns) {
    const isSpare = named.length > 0 && !named.includes(name);
    const column = port.openColumn?.({ name, market, staleAfterMs: undefined, isSpare });
    columns.set(nameInFrame(name), ({ closeMs }) => column?.at(closeMs)?.value ?? NaN);
  }
  return [...columns];
}

/** A file of `--extra-data` may hold candles too. */
export function nameInFrame(ownColumn: string): string {
  return PRICE_COLUMNS.some((name) => name === ownColumn) ? `extra_${ownColumn}` : ownColumn;
}
