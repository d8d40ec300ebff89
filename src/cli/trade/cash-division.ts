// How --cash is divided among a desk's exchanges.
import { UserError } from "../../core/errors.ts";
import { sum } from "../../core/statistics/descriptive.ts";
import { startingShares } from "../../desk/strategies/swarm-capital.ts";
import { sumOfAmounts } from "../../world/scenario/check-budgets.ts";
import { venueOf } from "./exchange-listings.ts";
import type { ExchangeFlags } from "./exchange-options.ts";
import type { OpenedSwarm, StrategyFile } from "./strategy-file.ts";

/** Amounts by venue, as a desk's `division`. */
export type CashDivision = Readonly<Record<string, number>>;

export function venuesOf({ listings = [] }: StrategyFile): string[] {
  return listings.map(({ exchange }) => venueOf(exchange));
}

export function hasOwnExchanges({ members }: Pick<OpenedSwarm, "members">): boolean {
  return members.some(({ exchanges }) => exchanges !== undefined);
}

/** @returns undefined at one exchange @throws {UserError} */
export function divisionOf(strategy: StrategyFile, flags: ExchangeFlags, cash: number): CashDivision | undefined {
  const { swarm } = strategy;
  const venues = venuesOf(strategy);
  if (venues.length < 2) return undefined;
  const byVenue = (parts: readonly number[]): CashDivision =>
    Object.fromEntries(venues.map((venue, at) => [venue, parts[at]]));
  const named = venues.map((venue) => flags.byExchange?.get(venue.toLowerCase())?.cash ?? 0);
  const isNamed = sum(named) > 0;

  if (swarm !== undefined && hasOwnExchanges(swarm)) {
    const parts = partsByWeight(swarm, venues, cash);
    if (isNamed && parts.some((part, at) => part !== named[at]))
      throw new UserError(
        `--cash: the members' weights give ${divisionText(byVenue(parts))}, found ${divisionText(byVenue(named))}: change the weights, or give one amount`,
      );
    return byVenue(parts);
  }
  if (!isNamed) return byVenue(equalParts(cash, venues));
  const lacking = venues.find((_, at) => named[at] === 0)?.toLowerCase();
  if (lacking !== undefined) throw new UserError(`--cash: ${lacking} has no part: add --cash ${lacking}=AMOUNT`);
  return byVenue(named);
}

export function divisionText(division: CashDivision): string {
  return Object.entries(division)
    .map(([venue, part]) => `${part} at ${venue.toLowerCase()}`)
    .join(", ");
}

function partsByWeight({ members, opened }: OpenedSwarm, venues: readonly string[], cash: number): number[] {
  const weights = members.map(({ weight }) => weight);
  const shares = startingShares(cash, weights);
  return venues.map((venue) => {
    const parts = opened.map((member, at) => {
      const own = venuesOf(member);
      return own.includes(venue) ? equalParts(shares[at], own)[own.indexOf(venue)] : 0;
    });
    return sumOfAmounts(parts);
  });
}

function equalParts(cash: number, venues: readonly string[]): number[] {
  const weights = venues.map(() => 1);
  return startingShares(cash, weights);
}
