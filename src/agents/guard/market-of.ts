import type { Market } from "../market.ts";
import { isObject, mismatch, oneOf } from "./shape.ts";
import { ambiguityText, marketFinder, namesOf, spansVenues } from "../find-markets.ts";
import { marketName } from "../market-name.ts";

/** Each list's markets by themselves and by the names used so far, so that a call costs the same among a thousand. */
const indexes = new WeakMap<readonly Market[], Map<Market | string, Market>>();

export interface ReadOnlyMarkets {
  /** Those of `bars.watch`. */
  readonly watched: readonly Market[];
  /** All markets of the run, if the agent's guard has fewer. */
  readonly readable: readonly Market[] | undefined;
  /** The only ones where it may trade, if it names any. */
  readonly venues: readonly string[] | undefined;
  /** Those of its setup, which a bare symbol means before any at another venue. */
  readonly own: readonly Market[];
}

/** By the list of markets that an agent may trade: those that it may read. */
const readables = new WeakMap<readonly Market[], readonly Market[]>();
/** By the list of markets that an agent may read. */
const finders = new WeakMap<readonly Market[], ReturnType<typeof marketFinder>>();

/** @returns the markets that may be traded */
export function withReadOnly(markets: readonly Market[], readOnly: ReadOnlyMarkets | undefined): readonly Market[] {
  if (readOnly === undefined) return markets;
  const { watched, venues, own } = readOnly;
  const reached = venues === undefined ? markets : markets.filter(({ venue }) => venues.includes(venue));
  const readable = preferring(readOnly.readable ?? reached, own);
  if (watched.length === 0 && readOnly.readable === undefined) return readable;
  const traded = reached.filter((market) => !watched.includes(market));
  readables.set(traded, readable);
  return traded;
}

/** The same markets, as a list in which a symbol of several venues means one of `own`. */
export function preferring(markets: readonly Market[], own: readonly Market[]): readonly Market[] {
  if (!spansVenues(markets)) return markets;
  const list = [...markets];
  finders.set(list, marketFinder(list, own));
  return list;
}

export function readableBeside(traded: readonly Market[]): readonly Market[] {
  return readables.get(traded) ?? traded;
}

/** The run's own object for a market or its name. A copy, such as one that came in a note, names the same market. */
export function marketNamed(call: string, given: Market | string, markets: readonly Market[]): Market {
  if (given === markets[0]) return given;
  let index = indexes.get(markets);
  if (index === undefined) {
    index = new Map(markets.map((market) => [market, market]));
    indexes.set(markets, index);
  }
  const known = index.get(given);
  if (known !== undefined) return known;
  if (typeof given !== "string") return marketLike(call, given, markets);
  const market = marketOfText(call, given, markets);
  index.set(given, market);
  return market;
}

/** Watched markets count too, so that the name of a watched spot market never trades its perpetual. */
function marketOfText(call: string, name: string, markets: readonly Market[]): Market {
  const readable = readableBeside(markets);
  const find = finders.get(readable) ?? marketFinder(readable, []);
  finders.set(readable, find);
  const found = find(name);
  if (found.length > 1) throw new TypeError(`${call}: market: ${ambiguityText(name, found)}`);
  if (found.length === 0) throw new TypeError(`${call}: market${oneOf(namesOf(markets))(name)}`);
  if (!markets.includes(found[0])) throw onlyRead(call, found[0], readable);
  return found[0];
}

function marketLike(call: string, given: Market, markets: readonly Market[]): Market {
  const readable = readableBeside(markets);
  if (!isObject(given)) throw noMarket(call, given);
  const same = markets.find(({ symbol, venue }) => symbol === given.symbol && venue === given.venue);
  if (same !== undefined) return same;
  throw readable.includes(given) ? onlyRead(call, given, readable) : noMarket(call, given);
}

function onlyRead(call: string, market: Market, readable: readonly Market[]): TypeError {
  return new TypeError(`${call}: market: this agent can read ${marketName(market, readable)}, but does not trade it`);
}

/** Like `marketNamed`, for the calls that take no symbol. */
export function marketOf(call: string, given: Market, markets: readonly Market[]): Market {
  if (typeof given === "string") throw noMarket(call, given);
  return marketNamed(call, given, markets);
}

function noMarket(call: string, given: unknown): TypeError {
  return new TypeError(`${call}: market${mismatch("the setup's `market` or one of its `markets`", given)}`);
}
