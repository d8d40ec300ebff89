import type { Market } from "../market.ts";
import { isObject, mismatch, oneOf } from "./shape.ts";
import { spellingsIn } from "../../core/symbol-spelling.ts";

/** Each list's markets by themselves and by symbol, so that a call costs the same among a thousand. */
const indexes = new WeakMap<readonly Market[], Map<Market | string, readonly Market[]>>();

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
  const found = index.get(given) ?? (typeof given === "string" ? indexSpelling(given, markets, index) : undefined);
  if (found?.length === 1) return found[0];
  const symbol = typeof given === "string" ? readableSpelling(given, markets) : undefined;
  const onlyRead =
    found === undefined && readableBeside(markets).find((each) => each === given || each.symbol === symbol);
  if (onlyRead) throw new TypeError(`${call}: market: this agent can read ${onlyRead.symbol}, but does not trade it`);
  if (typeof given === "string") {
    const problem = oneOf(markets.map((each) => each.symbol))(symbol ?? given);
    throw new TypeError(`${call}: market${problem ?? `: several venues list ${given}, so pass one of \`markets\``}`);
  }
  const same = isObject(given) ? index.get(given.symbol)?.find(({ venue }) => venue === given.venue) : undefined;
  if (same !== undefined) return same;
  throw noMarket(call, given);
}

/** Finds the markets of a symbol that is spelt otherwise, and remembers them for the next call. */
function indexSpelling(
  given: string,
  markets: readonly Market[],
  index: Map<Market | string, readonly Market[]>,
): readonly Market[] | undefined {
  const symbol = readableSpelling(given, markets);
  const found = symbol === undefined ? undefined : index.get(symbol);
  if (found !== undefined) index.set(given, found);
  return found;
}

/** Watched markets count too, so that the name of a watched spot market never trades its perpetual. */
function readableSpelling(given: string, markets: readonly Market[]): string | undefined {
  return spellingsIn(readableBeside(markets).map(({ symbol }) => symbol))(given);
}

/** Like `marketNamed`, for the calls that take no symbol. */
export function marketOf(call: string, given: Market, markets: readonly Market[]): Market {
  if (typeof given === "string") throw noMarket(call, given);
  return marketNamed(call, given, markets);
}

function noMarket(call: string, given: unknown): TypeError {
  return new TypeError(`${call}: market${mismatch("the setup's `market` or one of its `markets`", given)}`);
}
