// The asset in which a desk at exchanges counts, and the markets that tell what its other quote assets are worth.
import { isLocal } from "../../connectors/local.ts";
import { ExitCode, UserError } from "../../core/errors.ts";
import type { DeskFolder } from "../../live/desk/desk-folder.ts";
import type { StrategyTerms } from "../../live/desk/kept-terms.ts";
import { standInQuotes } from "../../live/rehearsal/stand-in-market.ts";
import { descriptionOf } from "../../model/instrument-description.ts";
import { describedByName } from "../../model/known-symbols.ts";
import type { Scenario } from "../../world/scenario/schema.ts";
import { type Listing, venueOf } from "./exchange-listings.ts";
import { flagsAt } from "./exchange-options.ts";
import { type NamedExchange, quotesAt } from "./named-exchange.ts";
import type { StrategyFile } from "./strategy-file.ts";
import type { StrategyFlags } from "./strategy-options.ts";

/** The desk counts in the first of these that it has. They are so close that one `--cash` can be divided among them. */
const DOLLARS = ["USD", "USDT", "USDC"];

/** A desk that has traded before. */
export interface ExistingDesk {
  readonly folder?: DeskFolder;
  /** That of its last start, if it can be read. */
  readonly scenario: Scenario | undefined;
  /** Left out if it has not been started on this kind of account yet. */
  readonly terms?: StrategyTerms | "unknown" | undefined;
}

/** A market that the desk follows for its price. */
export interface RateMarket {
  readonly exchange: string;
  readonly symbol: string;
  readonly base: string;
  readonly quote: string;
}

export interface DeskCurrency {
  /** The asset of `--cash`, the limits and the results. */
  readonly quote: string;
  /** By exchange. */
  readonly quotes: ReadonlyMap<string, string>;
  /** One for each other quote asset. */
  readonly rates: readonly RateMarket[];
}

/** @throws {UserError} if the exchanges' quote assets cannot be counted together */
export async function currencyOf(
  strategy: StrategyFile,
  listings: readonly Listing[],
  flags: StrategyFlags & NamedExchange,
  existing: ExistingDesk | undefined,
): Promise<DeskCurrency> {
  const { layers } = strategy;
  const ask = async (exchange: string, symbols: readonly string[]): Promise<string[]> => {
    if (flags.isRehearsal === true && !isLocal({ exchange })) {
      const described = symbols.map((symbol) => ({
        symbol,
        described: { ...describedByName(symbol, true), ...descriptionOf(layers ?? [], symbol) },
      }));
      return standInQuotes(exchange, described);
    }
    const earlier = { known: lastQuotes(existing?.scenario, exchange, symbols), folder: existing?.folder };
    return await quotesAt(flagsAt(flags, exchange), symbols, layers, earlier);
  };
  const quotes = new Map<string, string>();
  for (const { exchange, symbols } of listings.filter((listing) => listing.symbols.length > 0))
    quotes.set(exchange, onlyQuote(await ask(exchange, symbols)));
  const assets = [...new Set(quotes.values())];
  if (assets.length === 1) return { quote: assets[0], quotes, rates: [] };

  checkMixed(strategy, quotes);
  const [quote, ...others] = DOLLARS.filter((asset) => assets.includes(asset));
  const rates: RateMarket[] = [];
  for (const base of others) {
    const symbol = base + quote;
    // A broker lists nothing, and a restart must not ask an exchange that had said no.
    const able = [...quotes.keys()].filter((exchange) => exchange !== "fix" && !isLocal({ exchange }));
    const rankOf = (exchange: string): number =>
      lastQuotes(existing?.scenario, exchange, [symbol]) === undefined ? Number(quotes.get(exchange) !== quote) : -1;
    const candidates = able.toSorted((a, b) => rankOf(a) - rankOf(b));
    const exchange = await firstThatLists(candidates, (each) => ask(each, [symbol]));
    if (exchange === undefined) throw noRate(quotes, `none of these exchanges lists ${symbol}`);
    rates.push({ exchange, symbol, base, quote });
  }
  return { quote, quotes, rates };
}

export function onlyQuote(all: readonly string[]): string {
  const quotes = [...new Set(all)];
  if (quotes.length === 1) return quotes[0];
  throw new UserError(`--symbol: expected one quote asset, in which --cash counts, found ${quotes.join(" and ")}`);
}

/** A venue's instruments. On a desk with several quote assets each names its own, which a restart then need not ask for. */
export function instrumentsAt({ exchange, symbols, watched }: Listing, { quotes, rates }: DeskCurrency): object[] {
  const quote = rates.length === 0 ? undefined : quotes.get(exchange);
  const ofRates = rates.filter((rate) => rate.exchange === exchange);
  const own = [...symbols.map((symbol) => ({ symbol, quote })), ...watched.map((symbol) => ({ symbol }))];
  return [
    ...own.filter(({ symbol }) => ofRates.every((rate) => rate.symbol !== symbol)),
    ...ofRates.map(({ exchange: _exchange, ...instrument }) => instrument),
  ];
}

export function rateText({ exchange, symbol, base, quote }: RateMarket): string {
  return `${base} counts in ${quote} at the price of ${symbol} at ${exchange}; a paper account begins with 1 ${base} for each ${quote} of its part`;
}

/** A strategy would take prices in two assets for the same, so each member must keep to one. @throws {UserError} */
function checkMixed({ swarm }: StrategyFile, quotes: ReadonlyMap<string, string>): void {
  if (swarm === undefined) throw noRate(quotes, "only the members of a swarm may differ in it");
  if ([...quotes.values()].some((asset) => !DOLLARS.includes(asset)))
    throw noRate(quotes, `only ${DOLLARS.join(", ")} can stand beside each other`);
  for (const { name, listings = [] } of swarm.opened)
    if (new Set(listings.flatMap(({ exchange }) => quotes.get(exchange) ?? [])).size > 1)
      throw noRate(quotes, `the member ${name} would have several`);
}

async function firstThatLists(
  exchanges: readonly string[],
  ask: (exchange: string) => Promise<unknown>,
): Promise<string | undefined> {
  for (const exchange of exchanges)
    try {
      await ask(exchange);
      return exchange;
    } catch (error) {
      if (!(error instanceof UserError) || error.exitCode === ExitCode.failed) throw error;
    }
  return undefined;
}

function noRate(quotes: ReadonlyMap<string, string>, reason: string): UserError {
  const found = Array.from(quotes, ([exchange, own]) => `${own} at ${exchange}`).join(" and ");
  return new UserError(
    `--symbol: there is no rate between ${found}: expected one quote asset, in which --cash counts, since ${reason}`,
  );
}

/** The quote assets of a desk's last start, if that had all of these symbols at that exchange. */
function lastQuotes(last: Scenario | undefined, exchange: string, symbols: readonly string[]): string[] | undefined {
  const assets = last?.desks.flatMap(({ cash }) => Object.keys(cash)) ?? [];
  const venues = (last?.venues ?? []).filter(({ name }) => assets.length === 1 || name === venueOf(exchange));
  const listed = venues.flatMap(({ instruments }) => instruments);
  const found = symbols.map((symbol) => listed.find((each) => each.symbol === symbol));
  if (found.includes(undefined)) return undefined;
  if (assets.length === 1) return assets;
  const quotes = found.map((each) => each?.quote ?? "");
  return quotes.includes("") ? undefined : quotes;
}
