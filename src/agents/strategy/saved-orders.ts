import type { StrategyChange } from "../../desk/model/entries/saved-strategy.ts";
import type { Market } from "../market.ts";
import { toPlain } from "./plain-numbers.ts";
import type { StrategyExits } from "./strategy-exits.ts";
import type { WorkingOrders } from "./working-orders.ts";

export type OrderChanges = Pick<StrategyChange, "lastOrderId" | "orders" | "endedOrders" | "exits">;

/** The orders with these ids, and the changes of exits, as a desk saves them. */
export function savedChanges(
  ids: readonly number[],
  { working: { byId }, exits }: { readonly working: WorkingOrders; readonly exits: StrategyExits },
): Omit<OrderChanges, "lastOrderId"> {
  return {
    orders: ids
      .flatMap((id) => byId.get(id) ?? [])
      .map(({ id, market, ...own }) => ({
        id,
        ...savedTerms(market, { ...own, order: { ...own.order, signal: undefined } }),
      })),
    endedOrders: ids.filter((id) => !byId.has(id)),
    exits: exits.changes.map((change) => savedTerms(change.market, change.exits)),
  };
}

function savedTerms(market: Market, terms: object): OrderChanges["exits"][number] {
  return { venue: market.venue, symbol: market.symbol, terms: toPlain(market, terms) };
}
