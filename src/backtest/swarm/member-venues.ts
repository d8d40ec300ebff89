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

/** The members that can pay each other: those at one venue. @throws {UserError} if a rebalancing cannot be played */
export function rebalancedGroups<Run extends { readonly name: string; readonly stage: Stage }>(
  funded: readonly Run[],
): Run[][] {
  const spanning = funded.find(({ stage }) => stage.venues.length > 1);
  if (spanning !== undefined)
    throw new UserError(
      `rebalance: a backtest moves money only between members at one exchange, and ${spanning.name} trades at several: give it one exchange, or leave rebalance out`,
    );
  const byVenue = Map.groupBy(funded, ({ stage }) => stage.venues[0].name ?? "");
  const groups = [...byVenue.values()].filter((runs) => runs.length > 1);
  if (groups.length > 0) return groups;
  throw new UserError(
    `rebalance: it would need transfers between ${namesText([...byVenue.keys()])}, and money never moves between exchanges: leave it out`,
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
