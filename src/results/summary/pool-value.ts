import type { Market } from "../../agents/market.ts";
import type { Ticks } from "../../core/units.ts";
import { PoolVenue } from "../../venues/pools/pool-venue.ts";
import type { World } from "../../world/world.ts";

export function isPool(world: World, market: Market): boolean {
  return world.listing(market).actor.venue instanceof PoolVenue;
}

/**
 * The average price at which a position would be closed at a pool. Its last trade says little: shares and routes move
 * without one. @param lots negative when short @returns undefined for any other market
 */
export function poolExitTicks(world: World, market: Market, lots: number): Ticks | undefined {
  const { venue } = world.listing(market).actor;
  return venue instanceof PoolVenue ? venue.exitTicks(market.index, lots) : undefined;
}
