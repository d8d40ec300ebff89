import type { Ticks, Units } from "../../core/units.ts";
import type { Desk } from "../../desk-host/desk.ts";
import type { World } from "../../world/world.ts";

/**
 * How far these accounts' own trades have moved a price. Results take that out of an open position's value, or buying would pay
 * for itself. Only a twin knows what the price would have been, so elsewhere it is 0.
 * @param market its place among the world's markets
 */
export function ownImpactTicks(world: World, accounts: readonly number[], market: number, priceTicks: Ticks): Ticks {
  if (world.twinFlow === undefined || priceTicks === 0 || market !== twinMarketOf(world)) return 0;
  return Math.min(priceTicks - 1, Math.round(world.twinFlow.ownImpactTicks(accounts, priceTicks)));
}

/** The part of an agent's profit, as its desk counts it, that is only the desk's own impact. In the reporting asset. */
export function deskImpactUnits(world: World, desk: Desk, agent: number): Units {
  const market = twinMarketOf(world);
  if (market === undefined) return 0;
  const { lots, listed } = desk.path.portfolio.subAccounts[agent].positions[market];
  const exitTicks = desk.equity.exitTicksOf(market)[lots > 0 ? 0 : 1];
  const units = lots * ownImpactTicks(world, desk.accounts, market, exitTicks) * listed.tickLotUnits;
  return desk.path.risk.desk.valuation.worthOf(listed.quoteAsset, units) ?? 0;
}

export function twinMarketOf({ driven }: World): number | undefined {
  return driven.find(({ source }) => source === "twin")?.market;
}
