// Where a swarm's members trade. Capital never moves between venues.
import { UserError } from "../../core/errors.ts";
import { namesText } from "../../core/names-text.ts";
import type { Swarm } from "../../loading/inputs/swarm-file.ts";
import type { BacktestSettings } from "../settings.ts";
import type { Stage } from "../engine/stage.ts";
import { partsOf, type VenuePart, type VenueSummary } from "../venues/backtest-venues.ts";
import { checkVenue } from "../venues/venue-options.ts";

/** @param venues those of the data @throws {UserError} */
export function checkMemberVenues({ members }: Swarm, venues: readonly string[]): void {
  for (const { name, exchanges = [] } of members)
    for (const exchange of exchanges) checkVenue(`members.${name}.exchange`, exchange, venues);
}

/** A member has the same share of each venue's part. Once any member names its exchange, each has equal parts at its own. */
export function venueSettingsFor(
  memberCash: number,
  { members }: Swarm,
  { cash, byVenue }: BacktestSettings,
): BacktestSettings["byVenue"] {
  if (byVenue === undefined) return undefined;
  const isByWeight = members.some(({ exchanges }) => exchanges !== undefined);
  const entries = Object.entries(byVenue).map(([venue, { cash: part, ...rest }]) => {
    const own = part === undefined || isByWeight ? rest : { cash: (part * memberCash) / cash, ...rest };
    return [venue, own] as const;
  });
  return Object.fromEntries(entries.filter(([, own]) => Object.keys(own).length > 0));
}

/** What the members begin with at each venue. @throws {UserError} if `--cash` has named other parts */
export function divisionOfSwarm(
  funded: readonly Stage[],
  order: readonly string[],
  { cash, byVenue = {} }: BacktestSettings,
): VenuePart[] {
  const ofMembers = funded.flatMap(({ venues }) => partsOf(venues));
  const parts = summedVenues(
    ofMembers.map((part) => ({ ...part, finalEquity: 0 })),
    order,
  );
  const isNamed = Object.values(byVenue).some((own) => own.cash !== undefined);
  const differs = ({ name, startingCash }: VenuePart): boolean =>
    Math.abs(startingCash - (byVenue[name]?.cash ?? 0)) > 1e-12 * cash;
  if (!isNamed || !parts.some(differs)) return parts;
  const given = parts.map(({ name, startingCash }) => `${Number(startingCash.toPrecision(14))} at ${name}`);
  throw new UserError(`--cash: the members' weights give ${given.join(", ")}: change the weights, or give one amount`);
}

/** The members that can pay each other: those at the same venues. @throws {UserError} if there are none */
export function rebalancedGroups<Run extends { readonly stage: Stage }>(funded: readonly Run[]): Run[][] {
  const byVenue = Map.groupBy(funded, ({ stage }) =>
    stage.venues
      .map(({ name = "" }) => name)
      .sort()
      .join("+"),
  );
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
