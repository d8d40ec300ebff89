import type { Lots } from "../../core/units.ts";

/** A strategy's working order on the side that closes its position. */
export interface ClosingOrder {
  readonly lots: Lots;
  readonly kind: "market" | "limit" | "stop";
  readonly reduceOnly: boolean;
  /** Exits of its own show that it is meant to open a position. */
  readonly hasExits: boolean;
}

/**
 * The orders that end when a stop fires: those that would only have reduced the position. Reversals stay, and so do a
 * `close` and other stop-losses, which cannot open anything.
 * @param orders oldest first
 * @param heldLots the size of the position before the stop
 */
export function endedByStop<Order>(
  orders: readonly Order[],
  heldLots: Lots,
  describe: (order: Order) => ClosingOrder,
): Order[] {
  const ended: Order[] = [];
  let leftLots = heldLots;
  for (const order of orders) {
    const { lots, kind, reduceOnly, hasExits } = describe(order);
    const ends = reduceOnly ? kind === "limit" && leftLots > 0 : !hasExits && lots > 0 && lots <= leftLots;
    if (ends) ended.push(order);
    // What follows a market order was meant for the position that this one leaves.
    if (kind === "market") leftLots -= lots;
  }
  return ended;
}
