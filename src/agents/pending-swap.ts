import type { Lots, Ticks } from "../core/units.ts";
import type { SideName } from "../model/side.ts";
import type { Market } from "./market.ts";
import type { Note } from "./port.ts";

/** Topics of pending swaps count down from here, by instrument. */
const FIRST_TOPIC = -1_000_000_000;

/** Another account's swap that waits for a block. */
export interface PendingSwap {
  readonly side: SideName;
  readonly qtyLots: Lots;
  /** The worst average price that it accepts. */
  readonly limitTicks: Ticks;
  readonly priorityFeeGwei: number;
  /** Its average price behind the swaps that are ahead of it now. Not rounded, like the next. */
  readonly expectedTicks: number;
  /** How far it moves the pool's price. */
  readonly impactTicks: number;
}

/** The topic on which a chain announces a pool's pending swaps, for `agent.listen`. */
export function pendingTopic({ index }: Pick<Market, "index">): number {
  return FIRST_TOPIC - index;
}

/** @returns undefined unless the note announces a swap in that market */
export function pendingSwapOf({ from, topic, values }: Note, market: Market): PendingSwap | undefined {
  if (from !== market.venue || topic !== pendingTopic(market)) return undefined;
  const [boughtLots, limitTicks, priorityFeeGwei, expectedTicks, impactTicks] = values;
  return {
    side: boughtLots > 0 ? "buy" : "sell",
    qtyLots: Math.abs(boughtLots),
    limitTicks,
    priorityFeeGwei,
    expectedTicks,
    impactTicks,
  };
}

/** The values of the note that announces a swap. */
export function pendingValues(swap: PendingSwap): number[] {
  return [
    swap.side === "buy" ? swap.qtyLots : 0 - swap.qtyLots,
    swap.limitTicks,
    swap.priorityFeeGwei,
    swap.expectedTicks,
    swap.impactTicks,
  ];
}
