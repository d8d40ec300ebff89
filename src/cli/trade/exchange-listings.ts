// Which symbols a strategy or a swarm has at each of its exchanges.
import { splitMarketName } from "../../agents/market-name.ts";
import { UserError } from "../../core/errors.ts";
import { pairKey } from "../../core/symbol-spelling.ts";
import { unknownExchange } from "./exchange-options.ts";

export interface Markets {
  readonly symbols: readonly string[];
  /** Listed, and not traded. */
  readonly watched: readonly string[];
}

/** In that exchange's spelling. */
export interface Listing extends Markets {
  readonly exchange: string;
}

export function venueOf(exchange: string): string {
  return exchange.toUpperCase();
}

export function listedIn({ symbols, watched }: Markets): string[] {
  return [...symbols, ...watched];
}

/** The symbols that hold at one exchange: the bare ones, and those of its full names. */
export function symbolsAt(names: readonly string[], exchange: string | undefined): string[] {
  const parts = names.map((name) => splitMarketName(name.trim()));
  return parts.flatMap(({ symbol, venue }) => (venue === undefined || venue === exchange ? symbol : []));
}

/** @throws {UserError} for a full name with another exchange than these */
export function checkFullNames(place: string, names: readonly string[], exchanges: readonly string[]): void {
  for (const name of names) {
    const { venue } = splitMarketName(name.trim());
    if (venue !== undefined && !exchanges.includes(venue)) throw unknownExchange(`${place} ${name}`, venue, exchanges);
  }
}

/** Each pair once, as the first exchange that has it spells it. */
export function overAll(byExchange: readonly (readonly string[])[]): string[] {
  const all: string[] = [];
  for (const symbols of byExchange) {
    const known = new Set(all.map((symbol) => pairKey(symbol)));
    all.push(...symbols.filter((symbol) => !known.has(pairKey(symbol))));
  }
  return all;
}

export function joinedMarkets(all: readonly Markets[]): Markets {
  const symbols = [...new Set(all.flatMap((each) => each.symbols))];
  const watched = [...new Set(all.flatMap((each) => each.watched))].filter((symbol) => !symbols.includes(symbol));
  return { symbols, watched };
}

/** Those of `--exchange` come first. @throws {UserError} if no member trades at one of them */
export function listingsOfSwarm(ofMembers: readonly Listing[], given: readonly string[]): Listing[] {
  const groups = Map.groupBy(ofMembers, ({ exchange }) => exchange);
  const used = [...groups.keys()].toSorted();
  return Array.from(new Set([...given, ...used]), (exchange) => {
    const there = groups.get(exchange);
    if (there !== undefined) return { exchange, ...joinedMarkets(there) };
    throw new UserError(`--exchange: no member trades at ${exchange}, since each names its own: ${used.join(", ")}`);
  });
}

/** A member's agents get each of its symbols at each of its exchanges that lists it. @throws {UserError} if that is too much */
export function checkKeptApart(member: string, own: readonly Listing[], all: readonly Listing[]): void {
  const symbols = new Set(own.flatMap((listing) => listedIn(listing)));
  for (const listing of own) {
    const listed = all.flatMap((each) => (each.exchange === listing.exchange ? listedIn(each) : []));
    const extra = listed.find((symbol) => symbols.has(symbol) && !listedIn(listing).includes(symbol));
    if (extra !== undefined)
      throw new UserError(
        `the member ${member} would also get ${extra}@${listing.exchange}, which another member lists: name its markets in its file's bars.symbols`,
      );
  }
}
