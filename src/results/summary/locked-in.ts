// A desk values each position as if it were closed in its own pool. A long in one pool and a short in another then count
// as a loss, although moving the coins across would settle both.
import { sum } from "../../core/statistics/descriptive.ts";
import { unitsText } from "../../core/units-text.ts";
import { HOUSE } from "../../desk/model/roster.ts";
import type { Desk } from "../../desk-host/desk.ts";

export const LOCKED_IN_ASSUMES =
  "It is what the offsetting coins were sold for, less what they cost, after the pool fees and gas of those swaps, and it assumes that coins move between the chains for free.";

/** A coin that a desk is long in one pool and short in another. Amounts are decimal text. */
export interface LockedIn {
  readonly coin: string;
  /** The part that offsets. Whatever is held beyond it stays out. */
  readonly qty: string;
  readonly longAt: readonly string[];
  readonly shortAt: readonly string[];
  /** In the desk's reporting asset, and negative for a loss. It is not a part of the desk's profit. */
  readonly gain: string;
  readonly assumes: string;
}

/** One agent's position in one pool. Both amounts are negative for a short. */
export interface Leg {
  readonly venue: string;
  /** In the coin's smallest unit. */
  readonly units: bigint;
  /** With the gas of its swaps. */
  readonly cost: number;
}

interface Offset extends Pick<LockedIn, "longAt" | "shortAt"> {
  readonly units: bigint;
  readonly gain: number;
}

/** @param text of an amount in the reporting asset's smallest unit */
export function lockedInOf(desk: Desk, text: (units: number) => string): LockedIn[] {
  const { markets, assets } = desk.options.listing;
  const pools = markets.filter(({ swaps }) => swaps !== undefined);
  return [...Map.groupBy(pools, ({ listed }) => listed.baseAsset)].flatMap(([asset, own]) => {
    const offset = own.length < 2 ? undefined : offsetOf(own.flatMap(({ number }) => legsIn(desk, number)));
    if (offset === undefined) return [];
    const { code: coin, decimals } = assets.assets[asset];
    const { units, longAt, shortAt, gain } = offset;
    return { coin, qty: unitsText(units, decimals), longAt, shortAt, gain: text(gain), assumes: LOCKED_IN_ASSUMES };
  });
}

/** The cost is in the reporting asset's smallest unit, and NaN if it is not known. */
function legsIn({ path, options: { listing } }: Desk, market: number): Leg[] {
  const { venue, listed } = listing.markets[market];
  const unitsPerWhole = 10 ** listing.assets.assets[listed.quoteAsset].decimals;
  return path.portfolio.subAccounts.flatMap(({ positions }, agent) => {
    const { lots } = positions[market];
    if (agent === HOUSE || lots === 0) return [];
    const { heldCost = Number.NaN } = path.history.resultsOf(agent, market);
    const cost = path.risk.desk.valuation.worthOf(listed.quoteAsset, heldCost * unitsPerWhole) ?? Number.NaN;
    return { venue: listing.venues[venue], units: BigInt(lots) * BigInt(listed.lotUnits), cost };
  });
}

/** Matches longs against shorts at other venues, each side at its average cost. Undefined if nothing offsets. */
export function offsetOf(legs: readonly Leg[]): Offset | undefined {
  const byVenue = Array.from(Map.groupBy(legs, ({ venue }) => venue).values(), (own) => netOf(own));
  const longs = byVenue.filter(({ units }) => units > 0n);
  const shorts = byVenue.filter(({ units }) => units < 0n);
  if (longs.length === 0 || shorts.length === 0) return undefined;

  const longUnits = unitsOf(longs);
  const shortUnits = -unitsOf(shorts);
  const units = longUnits < shortUnits ? longUnits : shortUnits;
  return {
    units,
    longAt: longs.map(({ venue }) => venue),
    shortAt: shorts.map(({ venue }) => venue),
    gain: Number(units) * (unitCostOf(shorts) - unitCostOf(longs)),
  };
}

/** What is left of the legs at one venue, at the average cost of the larger side. */
function netOf(legs: readonly Leg[]): Leg {
  const units = unitsOf(legs);
  const larger = legs.filter((leg) => leg.units * units > 0n);
  return { venue: legs[0].venue, units, cost: Number(units) * unitCostOf(larger) };
}

function unitsOf(legs: readonly Leg[]): bigint {
  return legs.reduce((all, { units }) => all + units, 0n);
}

/** Of legs on one side: what a unit has cost, or for shorts what it has brought. */
function unitCostOf(legs: readonly Leg[]): number {
  return sum(legs.map(({ cost }) => cost)) / Number(unitsOf(legs));
}

/** Such as "18.00 WETH, long at EAST and short at WEST". */
export function legsText({ qty, coin, longAt, shortAt }: LockedIn): string {
  return `${qty} ${coin}, long at ${longAt.join(", ")} and short at ${shortAt.join(", ")}`;
}
