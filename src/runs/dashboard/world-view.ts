import type { OrderBook } from "../../market/order-book.ts";
import { PHASE_NAMES } from "../../model/phase.ts";
import { Side } from "../../model/side.ts";
import type { Outage } from "../../network/faults/outage-map.ts";
import { agentNameOf } from "../../world/scenario/groups.ts";
import type { Group, World } from "../../world/world.ts";
import { type ProfitMeter, profitMeter } from "../../results/summary/profit-meter.ts";
import { BOOK_LEVELS } from "./desk-view.ts";
import type { AgentView, Level, MarketView } from "./state.ts";

export function venueMarkets(world: World): MarketView[] {
  return world.venues.flatMap(({ venue }) =>
    venue.books.map((book) => ({
      phase: outageOf(world, venue.name) ?? PHASE_NAMES[book.phase],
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
      state: groupState(world, group, failed),
    };
  });
}

/** For charts, in the order of `groupAgents`. */
export function groupProfits(world: World): number[] {
  return world.groups.filter(hasAccounts).map((group) => Number(profitOf(world, group)));
}

/** Why a venue, a replica, a desk or an agent without a desk takes no part now. */
export function outageOf({ network, replicated, scenario }: World, actor: string): Outage | undefined {
  const outages = network?.alerts.outages;
  if (outages === undefined || outages.isEmpty) return undefined;
  const venues = scenario.venues.map(({ name }) => name);
  if (venues.includes(actor)) return outages.of(actor);
  const replicas = replicated?.cluster.members.map(({ name }) => name) ?? [];
  return replicas.includes(actor) ? outages.ofReplica(actor, replicas) : outages.ofTrader(actor, venues);
}

/** The state of all its agents, or else how many are in the gravest one. */
function groupState({ network }: World, { name, accounts, market }: Group, failed: ReadonlySet<string>): string {
  const outages = network?.alerts.outages;
  if (failed.size === 0 && outages?.isEmpty !== false) return "trading";
  const states = accounts.map((_, index) => {
    const agent = agentNameOf(name, index + 1);
    return failed.has(agent) ? "failed" : outages?.ofTrader(agent, [market.venue]);
  });
  for (const state of ["failed", "crashed", "paused", "cutOff"]) {
    const { length } = states.filter((each) => each === state);
    if (length > 0) return length === states.length ? state : `${length} ${state}`;
  }
  return "trading";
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
