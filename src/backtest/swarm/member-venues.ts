// Where a swarm's members trade. Capital never moves between venues.
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import type { Swarm } from "../../runs/inputs/swarm-file.ts";
import type { BacktestSettings } from "../settings.ts";
import type { Stage } from "../stage.ts";
import type { VenueSummary } from "../venues/backtest-venues.ts";
import { checkVenue } from "../venues/venue-options.ts";

/** @param venues those of the data @throws {UserError} */
export function checkMemberVenues(
  { members }: Swarm,
  venues: readonly string[],
  { byVenue = {} }: BacktestSettings,
): void {
  const hasParts = Object.values(byVenue).some(({ cash }) => cash !== undefined);
  for (const { name, exchanges = [] } of members) {
    for (const exchange of exchanges) checkVenue(`members.${name}.exchange`, exchange, venues);
    if (hasParts && exchanges.length > 0)
      throw new UserError(`--cash: ${name} names its exchange, so the weights divide the cash: give one sum`);
  }
}

/** A member has the same share of each venue's part. */
export function venueSettingsFor(memberCash: number, { cash, byVenue }: BacktestSettings): BacktestSettings["byVenue"] {
  if (byVenue === undefined) return undefined;
  const entries = Object.entries(byVenue).map(
    ([venue, own]) => [venue, own.cash === undefined ? own : { ...own, cash: (own.cash * memberCash) / cash }] as const,
  );
  return Object.fromEntries(entries);
}

/** @param funded the stages of the members with money @throws {UserError} */
export function checkNoTransfer(funded: readonly Stage[]): void {
  const names = new Set(funded.flatMap(({ venues }) => venues.flatMap(({ name }) => name ?? [])));
  if (names.size > 1)
    throw new UserError(
      `rebalance: it would need transfers between ${namesText([...names])}, and capital never moves between exchanges: leave it out`,
    );
}

/** Members are liquidated one by one, which their own findings tell. @param order the venues of the data */
export function summedVenues(ofMembers: readonly VenueSummary[], order: readonly string[]): VenueSummary[] {
  return order.flatMap((name) => {
    const parts = ofMembers.filter((part) => part.name === name);
    if (parts.length === 0) return [];
    return {
      name,
      isSpot: parts.every(({ isSpot }) => isSpot),
      startingCash: parts.reduce((sum, { startingCash }) => sum + startingCash, 0),
      finalEquity: parts.reduce((sum, { finalEquity }) => sum + finalEquity, 0),
    };
  });
}
