import { spellingsIn } from "../core/symbol-spelling.ts";
import { fullName, marketName, splitMarketName } from "./market-name.ts";
import type { Market } from "./market.ts";

export function spansVenues(markets: readonly Market[]): boolean {
  return markets.some(({ venue }) => venue !== markets[0].venue);
}

/** The `marketName` of each, in their order. */
export function namesOf(markets: readonly Market[]): string[] {
  if (!spansVenues(markets)) return markets.map(({ symbol }) => symbol);
  const bySymbol = Map.groupBy(markets, ({ symbol }) => symbol);
  return markets.map((market) => marketName(market, bySymbol.get(market.symbol) ?? []));
}

export function byName(one: string, other: string): number {
  return Number(one > other) - Number(one < other);
}

/** A lookup for lists such as `bars.symbols`, where a bare symbol stands for its market at each venue, however spelt. */
export function finderAtEachVenue(markets: readonly Market[]): (name: string) => Market[] {
  const byVenue = Map.groupBy(markets, ({ venue }) => venue.toLowerCase());
  const finders = Array.from(byVenue, ([venue, listed]) => ({ venue, find: finderBySymbol(listed) }));
  return (name) => {
    const parts = splitMarketName(name);
    return finders.flatMap(({ venue, find }) => find(venue === parts.venue ? parts.symbol : name));
  };
}

/**
 * A lookup for a name that is to mean one market. It finds several if the name is ambiguous.
 * @param own these win over the markets of that name at other venues
 */
export function marketFinder(markets: readonly Market[], own: readonly Market[]): (name: string) => readonly Market[] {
  const findSpelt = finderBySymbol(markets);
  const findAtEachVenue = finderAtEachVenue(markets);
  return (name) => {
    const spelt = findSpelt(name);
    const found = spelt.length > 0 ? spelt : findAtEachVenue(name);
    if (found.length < 2) return found;
    const preferred = found.filter((market) => own.includes(market));
    return preferred.length > 0 ? preferred : found;
  };
}

export function ambiguityText(name: string, found: readonly Market[]): string {
  return `several venues list ${name}, so write ${found.map((market) => fullName(market)).join(" or ")}`;
}

/** A market and its like at each other venue, in the order of the list: the markets of one copy of a strategy. */
export function sameAtEachVenue(market: Market, markets: readonly Market[]): Market[] {
  const { base, quote } = market.instrument;
  const isSamePair = ({ instrument }: Market): boolean => instrument.base === base && instrument.quote === quote;
  // Dated contracts share their assets with the perpetual, so only their symbols tell them apart.
  const isOnlyOfPair = !markets.some((each) => each !== market && each.venue === market.venue && isSamePair(each));
  return [...Map.groupBy(markets, ({ venue }) => venue).values()].flatMap((listed) => {
    const spelt = finderBySymbol(listed)(market.symbol);
    const ofPair = listed.filter((each) => isSamePair(each));
    return spelt.length === 0 && isOnlyOfPair && ofPair.length === 1 ? ofPair : spelt;
  });
}

function finderBySymbol(markets: readonly Market[]): (symbol: string) => readonly Market[] {
  const bySymbol = Map.groupBy(markets, ({ symbol }) => symbol);
  const listedAs = spellingsIn(bySymbol.keys());
  return (symbol) => bySymbol.get(listedAs(symbol) ?? symbol) ?? [];
}
