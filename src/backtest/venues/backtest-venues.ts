// The venues of a backtest, each with its part of the cash.
import { UserError } from "../../core/errors.ts";
import type { Funding } from "../../data/bar-types.ts";
import { startingShares } from "../../desk/strategies/swarm-capital.ts";
import { numberText } from "../../core/figure-text.ts";
import { fundingOf } from "../funding/funding-by-symbol.ts";
import { isMargined, type MarketTerms } from "../instruments/market-terms.ts";
import { type BacktestSettings, settingsAt } from "../settings.ts";
import { venueNamesOf } from "./venue-names.ts";
import { isNamedForContracts } from "../../model/venue-kind.ts";

export interface BacktestVenue {
  /** Undefined for the one account of data that names no venue. */
  readonly name: string | undefined;
  /** It lends neither cash nor coins. */
  readonly isSpot: boolean;
  readonly hasMarginCalls: boolean;
  /** With its own cash, fees and leverage. */
  readonly settings: BacktestSettings;
}

/** A venue as a backtest has traded at it. Money is in the account's currency. */
export interface VenueSummary {
  readonly name: string;
  readonly isSpot: boolean;
  readonly startingCash: number;
  readonly finalEquity: number;
  /** The opening of the row in which it was liquidated. */
  readonly liquidatedMs?: number;
}

export type VenuePart = Pick<VenueSummary, "name" | "isSpot" | "startingCash">;

/** What tells a venue of contracts from a spot venue, besides the data. */
export interface VenueSigns {
  readonly funding?: Funding | undefined;
  /** All spot venues, where they are known. */
  readonly spotVenues?: readonly string[] | undefined;
}

/** @throws {UserError} if the cash or the margin does not fit the venues */
export function venuesOf(
  traded: readonly MarketTerms[],
  settings: BacktestSettings,
  signs: VenueSigns,
): BacktestVenue[] {
  const names = venueNamesOf(traded.map(({ bars }) => bars));
  if (names.length === 0) return [{ name: undefined, isSpot: false, hasMarginCalls: statesMargin(traded), settings }];
  const parts = cashParts(names, settings);
  return names.map((name, at) => {
    const own = settingsAt(settings, name);
    const listed = traded.filter(({ bars }) => bars.venue === name);
    const isSpot = !listed.some((terms) => isContract(terms, signs));
    const leverage = isSpot ? Math.min(1, own.leverage) : own.leverage;
    if ((settings.byVenue?.[name]?.leverage ?? 0) > leverage)
      throw new UserError(`--leverage: ${name} is a spot venue, which lends nothing`);
    if (leverage * own.maintenance >= 1)
      throw new UserError(
        `--leverage: expected less than ${1 / own.maintenance} at ${name}, at which --maintenance liquidates at once, found ${leverage}`,
      );
    return { name, isSpot, hasMarginCalls: statesMargin(listed), settings: { ...own, cash: parts[at], leverage } };
  });
}

function statesMargin(markets: readonly MarketTerms[]): boolean {
  return markets.some(({ stated }) => stated.margin !== undefined);
}

export function isContract(terms: MarketTerms, { funding, spotVenues }: VenueSigns): boolean {
  const { symbol, venue = "" } = terms.bars;
  if (spotVenues !== undefined) return !spotVenues.includes(venue);
  const hasMargin = isMargined(terms) || terms.stated.margin !== undefined;
  return isNamedForContracts(venue) || hasMargin || fundingOf(funding, symbol) !== undefined;
}

/** Equal parts, unless the user has named them. @throws {UserError} */
function cashParts(venues: readonly string[], { cash, byVenue = {} }: BacktestSettings): number[] {
  const funded = Object.keys(byVenue).filter((venue) => byVenue[venue].cash !== undefined);
  if (funded.length === 0)
    return startingShares(
      cash,
      venues.map(() => 1),
    );
  const idle = funded.find((venue) => !venues.includes(venue));
  if (idle !== undefined) throw new UserError(`--cash: the strategy trades nothing at ${idle}: leave that part out`);
  return venues.map((venue) => {
    const part = byVenue[venue]?.cash;
    if (part === undefined) throw new UserError(`--cash: ${venue} has no part: add --cash ${venue}=AMOUNT`);
    return part;
  });
}

/** Empty if the data names no venue. */
export function partsOf(venues: readonly BacktestVenue[]): VenuePart[] {
  return venues.flatMap(({ name, isSpot, settings }) =>
    name === undefined ? [] : { name, isSpot, startingCash: settings.cash },
  );
}

export function divisionText(venues: readonly VenuePart[], currency: string): string {
  const parts = venues.map(
    ({ name, startingCash, isSpot }) =>
      `${numberText(startingCash)} ${currency} at ${name} (${isSpot ? "spot" : "contracts"})`,
  );
  return `${parts.join(", ")}${venues.length > 1 ? "; cash at one venue never pays at another" : ""}`;
}
