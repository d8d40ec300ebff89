import { splitMarketName } from "../../agents/market-name.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import type { BarFacts, BarSource } from "../../data/bar-types.ts";
import { unbundledKey } from "../../core/contract-size.ts";

/** A series' symbol without its venue. */
export function bareSymbolOf({ symbol, venue }: Pick<BarFacts, "symbol" | "venue">): string {
  return venue === undefined ? symbol : splitMarketName(symbol).symbol;
}

/** The user's own tables name symbols, and hold for every venue. */
export function withBareSymbol(source: BarSource): BarSource {
  const { facts } = source;
  return facts.venue === undefined ? source : { ...source, facts: { ...facts, symbol: bareSymbolOf(facts) } };
}

/** In the order of the data. Empty if it names none. */
export function venueNamesOf(series: readonly Pick<BarFacts, "venue">[]): string[] {
  return [...new Set(series.flatMap(({ venue }) => venue ?? []))];
}

/** Equal for one symbol at several venues, however each spells it, and for a contract on 1,000 of its coin. */
export function twinKeyOf(bars: Pick<BarFacts, "symbol" | "venue">): string {
  return bars.venue === undefined ? bars.symbol : `${unbundledKey(bareSymbolOf(bars))}@`;
}

/** Whether a strategy means this series. A bare symbol means it at every venue. */
export function isMeantBy(name: string, bars: Pick<BarFacts, "symbol" | "venue">): boolean {
  if (bars.venue === undefined) return name === bars.symbol;
  const { symbol, venue = bars.venue } = splitMarketName(name);
  return venue === bars.venue && pairKey(symbol) === pairKey(bareSymbolOf(bars));
}
