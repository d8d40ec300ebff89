import type { OrderBook } from "../../market/order-book.ts";
import { PHASE_NAMES } from "../../model/phase.ts";
import { Side } from "../../model/side.ts";
import { agentNameOf } from "../../world/scenario/groups.ts";
import type { Group, World } from "../../world/world.ts";
import { type ProfitMeter, profitMeter } from "../summary/profit-meter.ts";
import { BOOK_LEVELS } from "./desk-view.ts";
import type { AgentView, Level, MarketView } from "./state.ts";

export function venueMarkets({ venues }: World): MarketView[] {
  return venues.flatMap(({ venue }) =>
    venue.books.map((book) => ({
      phase: PHASE_NAMES[book.phase],
      lastTicks: book.lastPriceTicks || null,
      bids: bestLevels(book, Side.buy),
      asks: bestLevels(book, Side.sell),
    })),
  );
}

/** One entry for each group that trades without a desk. */
export function groupAgents(world: World, failed: ReadonlySet<string>): AgentView[] {
  return world.groups.filter(hasAccounts).map((group) => {
    const { name, kind, accounts } = group;
    const { baseAsset, lotUnits } = world.listing(group.market).listed;
    const lots = Math.trunc(heldBy(world, group, baseAsset) / lotUnits);
    const areAll = (test: (agent: string) => boolean): boolean =>
      accounts.every((_, index) => test(agentNameOf(name, index + 1)));
    const state = areAll((agent) => isCrashed(world, agent)) ? "crashed" : "trading";
    return {
      name,
      desk: null,
      strategy: kind,
      count: accounts.length,
      isAi: false,
      profit: profitOf(world, group),
      positionLots: world.markets.map((market) => (market === group.market ? lots : 0)),
      fills: null,
      denied: null,
      state: areAll((agent) => failed.has(agent)) ? "failed" : state,
    };
  });
}

/** For charts, in the order of `groupAgents`. */
export function groupProfits(world: World): number[] {
  return world.groups.filter(hasAccounts).map((group) => Number(profitOf(world, group)));
}

export function isCrashed({ kernel }: World, actor: string): boolean {
  return kernel.outages.isCrashed(kernel.find(actor));
}

function hasAccounts({ accounts }: Group): boolean {
  return accounts.length > 0;
}

const meters = new WeakMap<Group, ProfitMeter>();

function profitOf(world: World, group: Group): string {
  const meter = meters.get(group) ?? profitMeter(world, group);
  meters.set(group, meter);
  return meter((asset) => BigInt(heldBy(world, group, asset)));
}

/** The ledger bounds each asset's supply, so the sum is exact. */
function heldBy({ ledger }: World, { accounts }: Group, asset: number): number {
  let units = 0;
  for (let place = 0; place < accounts.length; place++) units += ledger.balance(accounts[place], asset);
  return units;
}

function bestLevels(book: OrderBook, side: Side): Level[] {
  const levels: Level[] = [];
  let price = book.bestPriceTicks(side);
  for (; price !== 0 && levels.length < BOOK_LEVELS; price = book.nextPriceTicks(side, price))
    levels.push([price, book.levelLots(side, price)]);
  return levels;
}
