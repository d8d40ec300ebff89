import { respelt } from "../../core/symbol-spelling.ts";
import { finderAtEachVenue, namesOf, sameAtEachVenue, spansVenues } from "../find-markets.ts";
import { check, oneOf } from "../guard/shape.ts";
import { splitMarketName } from "../market-name.ts";
import type { Market } from "../market.ts";
import type { AgentSetup } from "../port.ts";
import { BAR_SETTINGS, type BarSettings, absentMarketText, watchedSymbols } from "./bar-settings.ts";
import { bySymbol } from "./universe.ts";
import { BOOK_SETTINGS } from "./books/book-settings.ts";

export interface MarketReach {
  /** All markets of the run, if those are more than the setup's. */
  readonly readable?: readonly Market[];
  /** Where it trades, in the order that its markets get. Without them a strategy sees only the venue of its market. */
  readonly venues?: readonly string[] | undefined;
}

/** Which of a run's markets an agent gets. */
export interface MarketChoice {
  readonly settings: BarSettings | undefined;
  /** For an agent with `onBars`. */
  readonly whole: AgentSetup;
  /** For any other. It is the same object unless the markets differ. */
  readonly ofCopy: AgentSetup;
  readonly watched: readonly Market[];
  readonly readable: readonly Market[];
}

/** @throws {TypeError} if the settings are wrong, or do not fit the markets */
export function chooseMarkets(written: BarSettings | undefined, given: AgentSetup, reach: MarketReach): MarketChoice {
  const { venues = [given.market.venue] } = reach;
  const { readable = atVenues(given.markets, venues) } = reach;
  const isUndeclared = written === undefined || written?.advisers?.isOptional === true;
  if (isUndeclared && reach.venues === undefined)
    return { settings: written, whole: given, ofCopy: given, watched: [], readable };
  if (written?.books !== undefined) check("books", BOOK_SETTINGS, written.books);
  if (written !== undefined) check("bars", BAR_SETTINGS, written);
  const settings = written && speltAsListed(written, readable);
  const whole =
    settings === undefined || isUndeclared
      ? { ...given, markets: atVenues(given.markets, venues) }
      : setupFor(settings, given, venues);
  const isForEachSymbol = venues.length > 1 && settings?.symbols === undefined;
  const markets = isForEachSymbol ? sameAtEachVenue(whole.market, whole.markets) : whole.markets;
  const ofCopy = markets.length === whole.markets.length ? whole : { ...whole, markets };
  return { settings, whole, ofCopy, watched: watchedMarkets(settings, readable), readable };
}

/** Venue by venue. */
export function atVenues(markets: readonly Market[], venues: readonly string[]): Market[] {
  return venues.flatMap((name) => markets.filter(({ venue }) => venue === name));
}

/** Each venue's markets come in the order of `symbols`, or sorted, and so alike in every mode. */
function setupFor(settings: BarSettings, setup: AgentSetup, venues: readonly string[]): AgentSetup {
  const watch = watchedSymbols(settings);
  const both = settings.symbols?.find((symbol) => watch.includes(symbol));
  if (both !== undefined)
    throw new TypeError(
      `bars.watch: ${both} is in bars.symbols too; a traded market can be read without being watched`,
    );
  const offered = atVenues(setup.markets.toSorted(bySymbol), venues);
  const find = finderIn(offered);
  const watched = new Set(watch.flatMap((name) => find(name)));
  const listed = offered.filter((market) => !watched.has(market));
  if (listed.length === 0)
    throw new TypeError(`bars.watch: it only watches ${watch.join(", ")}, and the run has no other market to trade`);
  const named = settings.symbols?.flatMap((name) => {
    const found = typeof name === "string" ? find(name).filter((market) => !watched.has(market)) : [];
    if (found.length === 0) check("bars.symbols", oneOf(namesOf(listed)), name);
    return found;
  });
  const markets = named === undefined ? listed : atVenues([...new Set(named)], venues);
  const market = named !== undefined || watched.has(setup.market) ? markets[0] : setup.market;
  return { ...setup, markets, market, fundamental: undefined };
}

/** At one venue `speltAsListed` has settled the spelling of bare symbols. */
function finderIn(markets: readonly Market[]): (name: string) => Market[] {
  const find = finderAtEachVenue(markets);
  if (spansVenues(markets)) return find;
  return (name) => find(name).filter(({ symbol }) => symbol === name || splitMarketName(name).venue !== undefined);
}

/** Writes `symbols` and `watch` as the run's markets are spelt. */
function speltAsListed(settings: BarSettings, markets: readonly Market[]): BarSettings {
  const { symbols = [], watch = [] } = settings;
  if (symbols.some((each) => typeof each !== "string") || symbols.length + watch.length === 0) return settings;
  const spelt = respelt(
    [...symbols, ...watch],
    markets.map(({ symbol }) => symbol),
  );
  return {
    ...settings,
    ...(symbols.length > 0 && { symbols: spelt.slice(0, symbols.length) }),
    ...(watch.length > 0 && { watch: spelt.slice(symbols.length) }),
  };
}

function watchedMarkets(settings: BarSettings | undefined, readable: readonly Market[]): Market[] {
  const names = watchedSymbols(settings);
  if (names.length === 0) return [];
  const find = finderIn(readable);
  return names.flatMap((name) => {
    const found = find(name);
    if (found.length === 0) throw new TypeError(`bars.watch: ${absentMarketText(name, namesOf(readable))}`);
    return found;
  });
}
