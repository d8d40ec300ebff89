import type { OrderBook } from "../../market/order-book.ts";
import { PHASE_NAMES } from "../../model/phase.ts";
import { Side } from "../../model/side.ts";
import { agentNameOf } from "../../world/scenario/groups.ts";
import type { World } from "../../world/world.ts";
import { summarizeGroup } from "../summary/summary.ts";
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
  const { ledger, markets, groups } = world;
  return groups
    .filter(({ accounts }) => accounts.length > 0)
    .map((group) => {
      const { name, kind, accounts } = group;
      const { baseAsset, lotUnits } = world.listing(group.market).listed;
      const held = (asset: number): number =>
        accounts.reduce((sum, account) => sum + ledger.balance(account, asset), 0);
      return {
        name,
        desk: null,
        strategy: kind,
        count: accounts.length,
        isAi: false,
        // The ledger bounds each asset's supply, so the sum is exact.
        profit: summarizeGroup(world, group, (asset) => BigInt(held(asset))).profit,
        positionLots: markets.map((market) => (market === group.market ? Math.trunc(held(baseAsset) / lotUnits) : 0)),
        fills: null,
        denied: null,
        state: accounts.every((_, index) => failed.has(agentNameOf(name, index + 1))) ? "failed" : "trading",
      };
    });
}

function bestLevels(book: OrderBook, side: Side): Level[] {
  const levels: Level[] = [];
  let price = book.bestPriceTicks(side);
  for (; price !== 0 && levels.length < BOOK_LEVELS; price = book.nextPriceTicks(side, price))
    levels.push([price, book.levelLots(side, price)]);
  return levels;
}
