// The exchanges at which `paper` finds the markets of a backtest, and the money that it has there.
import { type BacktestSettings, settingsAt } from "../../backtest/settings.ts";
import type { ByVenue } from "../../backtest/venues/venue-options.ts";
import { USUAL_EXCHANGES } from "../../connectors/connector.ts";
import { feeRatesOf, usualTermsOf } from "../../connectors/usual-terms.ts";
import { joinedPair, namesPerpetual, withoutPerpetualMark } from "../../core/symbol-spelling.ts";
import { isKnownExchange } from "../../data/folders/venue-files.ts";
import { kindOfName } from "../../model/venue-kind.ts";
import { arePairsOfCoins } from "../shell/next-step.ts";
import type { RunPlan } from "../shell/plan-options.ts";

/** A market that a backtest has traded. */
export interface TestedMarket {
  /** As the data spells it, without a venue. */
  readonly symbol: string;
  /** Set if the backtest kept an account at each venue. */
  readonly venue?: string | undefined;
  /** The exchange that the data came from, if a recording or a file's name tells. */
  readonly source?: string | undefined;
  /** Whether the backtest did what a spot exchange does not allow, or treated the market as a contract. */
  readonly isContract: boolean;
}

export interface PaperMarkets {
  readonly plan: Pick<RunPlan, "exchange" | "symbol" | "cash" | "leverage" | "fee" | "makerFee">;
  /** Whether a symbol or a venue has another name there, which code that names it would not find. */
  readonly isRenamed: boolean;
}

/**
 * @param given the backtest's options
 * @returns undefined unless exchanges have these markets, and one desk can trade them with the leverage that was tested
 */
export function paperMarkets(
  markets: readonly TestedMarket[],
  settings: BacktestSettings,
  given: RunPlan,
): PaperMarkets | undefined {
  const byPair = Map.groupBy(markets, ({ symbol }) => joinedPair(withoutPerpetualMark(symbol)));
  if (!arePairsOfCoins([...byPair.keys()])) return undefined;
  if (markets.some(({ venue }) => venue !== undefined && !isKnownExchange(venue))) return undefined;

  const byVenue = Map.groupBy(markets, ({ venue }) => venue);
  const exchangeOf = new Map(Array.from(byVenue, ([venue, own]) => [venue, exchangeFor(own)]));
  const exchanges = [...exchangeOf.values()];
  const hasTwins = [...byPair.values()].some((alike) => new Set(alike.map(({ venue }) => venue)).size < alike.length);
  if (hasTwins || new Set(exchanges).size < exchanges.length) return undefined;

  const places = Array.from(exchangeOf, ([venue, exchange]): Place => ({ exchange, ...settingsAt(settings, venue) }));
  const leverage = oneLeverage(places);
  if (leverage === undefined) return undefined;

  const symbols = [...byPair].flatMap(([pair, alike]) =>
    alike.length === exchanges.length ? pair : alike.map(({ venue }) => `${pair}@${exchangeOf.get(venue)}`),
  );
  const hasFees = (given.fee ?? given.makerFee) !== undefined;
  const hasMakerFees = hasFees && places.map(ratesAt).some(({ maker, taker }) => maker !== taker);
  const hasParts = typeof given.cash === "object" && places.length > 1;
  const plan = {
    exchange: exchanges,
    symbol: [symbols.join(",")],
    cash: hasParts ? eachOf(places, ({ cash }) => cash) : given.cash && settings.cash,
    leverage: leverage === 1 ? undefined : leverage,
    fee: hasFees ? oneOrEachOf(places, (place) => ratesAt(place).taker) : undefined,
    makerFee: hasMakerFees ? oneOrEachOf(places, (place) => ratesAt(place).maker) : undefined,
  };
  const isRenamed = markets.some(
    ({ symbol, venue }) =>
      withoutPerpetualMark(symbol) !== symbol || (venue !== undefined && exchangeOf.get(venue) !== venue),
  );
  return { plan, isRenamed };
}

/** A backtest's settings at one venue, and the exchange that stands for that venue. */
interface Place extends BacktestSettings {
  readonly exchange: string;
}

function ratesAt(place: Place): ReturnType<typeof feeRatesOf> {
  return feeRatesOf(place, usualTermsOf(place.exchange));
}

/** @param markets those of one account */
function exchangeFor(markets: readonly TestedMarket[]): string {
  const [{ venue, source }] = markets;
  const exchange = venue ?? source?.replace(/^local/, "binance") ?? "binance";
  // Where an account is named, the backtest has already decided on its kind.
  const needsContracts = markets.some(
    ({ symbol, isContract }) => isContract || (venue === undefined && namesPerpetual(symbol)),
  );
  if (!needsContracts || kindOfName(exchange) === "contract") return exchange;
  const ofContracts = (each: string): boolean => each.startsWith(`${exchange}-`) && kindOfName(each) === "contract";
  return USUAL_EXCHANGES.find((each) => ofContracts(each)) ?? "binance-usdm";
}

/** A desk has one leverage, of which a spot exchange grants at most 1. Undefined if that cannot give each its own. */
function oneLeverage(places: readonly Place[]): number | undefined {
  const granted = (exchange: string, leverage: number): number =>
    kindOfName(exchange) === "spot" ? Math.min(1, leverage) : leverage;
  const highest = Math.max(...places.map(({ exchange, leverage }) => granted(exchange, leverage)));
  const fitsAll = places.every(({ exchange, leverage }) => granted(exchange, leverage) === granted(exchange, highest));
  return fitsAll ? highest : undefined;
}

function eachOf(places: readonly Place[], valueAt: (place: Place) => number): Record<string, number> {
  return Object.fromEntries(places.map((place) => [place.exchange, valueAt(place)]));
}

function oneOrEachOf(places: readonly Place[], valueAt: (place: Place) => number): ByVenue<number> {
  const first = valueAt(places[0]);
  return places.every((place) => valueAt(place) === first) ? first : eachOf(places, valueAt);
}
