import type { Market } from "../market.ts";
import { isObject, mismatch, oneOf } from "./shape.ts";

/** Each list's markets by themselves and by symbol, so that a call costs the same among a thousand. */
const indexes = new WeakMap<readonly Market[], ReadonlyMap<Market | string, readonly Market[]>>();

export interface ReadOnlyMarkets {
  /** Those of `bars.watch`. */
  readonly watched: readonly Market[];
  /** All markets of the run, if the agent's guard has fewer. */
  readonly readable: readonly Market[] | undefined;
}

/** By the list of markets that an agent may trade: those that it may read. */
const readables = new WeakMap<readonly Market[], readonly Market[]>();

/** @returns the markets that may be traded */
export function withReadOnly(markets: readonly Market[], readOnly: ReadOnlyMarkets | undefined): readonly Market[] {
  if (readOnly === undefined || (readOnly.watched.length === 0 && readOnly.readable === undefined)) return markets;
  const traded = markets.filter((market) => !readOnly.watched.includes(market));
  readables.set(traded, readOnly.readable ?? markets);
  return traded;
}

export function readableBeside(traded: readonly Market[]): readonly Market[] {
  return readables.get(traded) ?? traded;
}

/** The run's own object for a market or a symbol. A copy, such as one that came in a note, names the same market. */
export function marketNamed(call: string, given: Market | string, markets: readonly Market[]): Market {
  if (given === markets[0]) return given;
  let index = indexes.get(markets);
  if (index === undefined) {
    index = new Map<Market | string, Market[]>([
      ...Map.groupBy(markets, (market) => market),
      ...Map.groupBy(markets, ({ symbol }) => symbol),
    ]);
    indexes.set(markets, index);
  }
  const found = index.get(given);
  if (found?.length === 1) return found[0];
  const onlyRead =
    found === undefined && readableBeside(markets).find((each) => each === given || each.symbol === given);
  if (onlyRead) throw new TypeError(`${call}: market: this agent can read ${onlyRead.symbol}, but does not trade it`);
  if (typeof given === "string") {
    const problem = oneOf(markets.map(({ symbol }) => symbol))(given);
    throw new TypeError(`${call}: market${problem ?? `: several venues list ${given}, so pass one of \`markets\``}`);
  }
  const same = isObject(given) ? index.get(given.symbol)?.find(({ venue }) => venue === given.venue) : undefined;
  if (same !== undefined) return same;
  throw noMarket(call, given);
}

/** The same for the calls that take no symbol. */
export function marketOf(call: string, given: Market, markets: readonly Market[]): Market {
  if (typeof given === "string") throw noMarket(call, given);
  return marketNamed(call, given, markets);
}

function noMarket(call: string, given: unknown): TypeError {
  return new TypeError(`${call}: market${mismatch("the setup's `market` or one of its `markets`", given)}`);
}
