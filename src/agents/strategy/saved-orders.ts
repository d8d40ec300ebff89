// Translates a strategy's orders to the fields that a desk's journal has for them, and back.
import type { PlainTerms, StrategyChange } from "../../desk/model/entries/saved-strategy.ts";
import type { Market } from "../market.ts";
import { type Phase, AT_HOST, UNSENT } from "./order-phase.ts";
import { fromPlain, toPlain } from "./plain-numbers.ts";
import { isStopOrder } from "./position-orders.ts";
import type { StrategyExits } from "./strategy-exits.ts";
import type { OwnOrder, WorkingOrders } from "./working-orders.ts";

export type OrderChanges = Pick<StrategyChange, "lastOrderId" | "orders" | "endedOrders" | "exits">;

/** An order in the journal. Whether its host has it is not saved, because the host tells that at a restart. */
interface SavedTerms extends Omit<OwnOrder, "id" | "market" | "phase" | "wasBehind" | "wasDisplaced"> {
  /** Release 2c63eb4 saved no `source`. */
  readonly isTarget: boolean;
  readonly isBehind?: boolean | undefined;
  readonly isDisplaced?: boolean | undefined;
  readonly heldSinceMs?: number | undefined;
}

/** The orders with these ids, and the changes of exits, as a desk saves them. */
export function savedChanges(
  ids: readonly number[],
  { working: { byId }, exits }: { readonly working: WorkingOrders; readonly exits: StrategyExits },
): Omit<OrderChanges, "lastOrderId"> {
  return {
    orders: ids
      .flatMap((id) => byId.get(id) ?? [])
      .map((own) => ({ id: own.id, ...inMarket(own.market, termsOf(own)) })),
    endedOrders: ids.filter((id) => !byId.has(id)),
    exits: exits.changes.map((change) => inMarket(change.market, change.exits)),
  };
}

/** A saved order, and the phase that it is to enter. */
export function restoredOrder(
  saved: { readonly id: number; readonly market: Market; readonly terms: PlainTerms },
  { isAtHost }: { readonly isAtHost: boolean },
): { readonly own: OwnOrder; readonly phase: Phase } {
  const { id, market } = saved;
  const { isTarget, isBehind, isDisplaced: _, heldSinceMs, ...terms } = fromPlain(market, saved.terms) as SavedTerms;
  const source = isTarget ? "target" : terms.source;
  const own: OwnOrder = { ...terms, id, market, source, phase: UNSENT, wasBehind: isBehind === true };
  own.wasDisplaced = !isAtHost && own.order.orderType !== "market" && !isStopOrder(own);
  if (heldSinceMs !== undefined && own.isUnwanted !== true)
    return { own, phase: { kind: "awaitingClose", sinceMs: heldSinceMs } };
  return { own, phase: isAtHost ? AT_HOST : { kind: "paused", why: "restart", heldSinceMs } };
}

function termsOf({ id: _id, market: _market, phase, wasBehind, wasDisplaced, ...own }: OwnOrder): SavedTerms {
  const { signal: _signal, ...order } = own.order;
  return {
    ...own,
    order,
    isTarget: own.source === "target",
    isBehind: wasBehind,
    isDisplaced: own.delay === undefined ? wasDisplaced : true,
    heldSinceMs: heldSinceMsOf(phase),
  };
}

function heldSinceMsOf(phase: Phase): number | undefined {
  if (phase.kind === "awaitingClose") return phase.sinceMs;
  return phase.kind === "paused" ? phase.heldSinceMs : undefined;
}

function inMarket(market: Market, terms: object): OrderChanges["exits"][number] {
  return { venue: market.venue, symbol: market.symbol, terms: toPlain(market, terms) };
}
