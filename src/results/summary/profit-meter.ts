import { assert } from "../../core/assert.ts";
import { unitsText } from "../../core/units-text.ts";
import { Side } from "../../model/side.ts";
import { groupsOf } from "../../world/scenario/groups.ts";
import { wholeUnits } from "../../world/scenario/amounts.ts";
import type { Group, World } from "../../world/world.ts";
import { ownImpactTicks } from "./own-impact.ts";
import { poolExitTicks } from "./pool-value.ts";

/** @param held returns the units of an asset that the group holds in all */
export type ProfitMeter = (held: (asset: number) => bigint) => string;

/** Values what a group has, less what it was given, in its market's quote asset. */
export function profitMeter(world: World, group: Group): ProfitMeter {
  const { baseAsset, quoteAsset } = world.listing(group.market).listed;
  const { assets } = world.assets;
  const spec = groupsOf(world.scenario).find(({ spec: { name } }) => name === group.name)?.spec;
  assert(spec !== undefined, "a group comes out of the scenario");
  const { cash, inventory } = spec.account;
  const given = assets.map(({ decimals }, asset) => {
    if (asset !== quoteAsset && asset !== baseAsset) return 0n;
    return BigInt(group.accounts.length) * BigInt(wholeUnits(asset === quoteAsset ? cash : inventory, decimals));
  });
  return (held) => {
    let profit = 0n;
    for (let asset = 0; asset < given.length; asset++) {
      const units = held(asset) - given[asset];
      profit += asset === quoteAsset ? units : valueOf(world, group, { units, asset, quoteAsset });
    }
    return unitsText(profit, assets[quoteAsset].decimals);
  };
}

/**
 * What an amount is worth at the last price, or at the bid where there was no trade; 0 where no market has the pair. At a
 * pool it is worth what it would fetch.
 */
function valueOf(world: World, group: Group, amount: { units: bigint; asset: number; quoteAsset: number }): bigint {
  for (const [place, market] of world.markets.entries()) {
    const { actor, listed } = world.listing(market);
    if (listed.baseAsset !== amount.asset || listed.quoteAsset !== amount.quoteAsset) continue;
    const book = actor.venue.books[market.index];
    const poolTicks = poolExitTicks(world, market, Number(amount.units / BigInt(listed.lotUnits)));
    const markTicks = poolTicks ?? (book.lastPriceTicks || book.bestPriceTicks(Side.buy));
    const priceTicks = BigInt(markTicks - ownImpactTicks(world, group.accounts, place, markTicks));
    if (priceTicks !== 0n) return (amount.units * priceTicks * BigInt(listed.tickLotUnits)) / BigInt(listed.lotUnits);
  }
  return 0n;
}
