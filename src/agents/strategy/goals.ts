import type { Lots, Ticks } from "../../core/units.ts";

/** A purchase is tried until the next close, and at least for this long. */
export const OWED_MS_MIN = 60_000;
const PAUSE_MS = 250;
const PAUSE_MS_MAX = 10_000;
/** Coins may come free a moment after their stop is canceled. Only quick attempts catch them before the stop returns. */
const QUICK_AGAIN_AFTER = 7;

/** Why a desk hands back an order that followed a sale in its market. The strategy's code never sees it. */
export const SALE_UNFINISHED = "saleUnfinished";

/** Of a market order that is repeated under its id: a `close`, the order of a target, `buy` or `sell`. */
export interface Goal {
  /** What was asked for, and what is still to be traded. */
  qtyLots: Lots;
  leavesLots: Lots;
  /** A purchase's bounds count from the price and the time of the last decision that wanted it. */
  priceTicks: Ticks;
  untilMs: number;
  readonly sinceMs: number;
  /** Why the last attempt fell short, how many have, and how many in a row for that reason. */
  reason: string;
  failures: number;
  repeats: number;
  /** The earliest time of the next attempt. */
  dueMs: number;
  /** Whether a sale that is to pay for this purchase has fallen short. */
  awaitsSale: boolean;
  isAccepted: boolean;
}

/** Refusals and denials that say nothing against the order itself. */
const PASSING: ReadonlySet<string> = new Set(
  `none notConnected rateLimited tooLate refusedByExchange priceBand reconciling feedDegraded staleReference venueOut
  overloaded orderRate tooManyWorking slippage tooVolatile marketMoved priceCollar flattening tradingHalted reducingOnly hedgeWaits
  gasTooDear awaitsFinality`.split(/\s+/),
);

export function newGoal(qtyLots: Lots, bounds: Pick<Goal, "priceTicks" | "untilMs" | "sinceMs">): Goal {
  const untried = { reason: "none", failures: 0, repeats: 0, dueMs: 0, awaitsSale: false, isAccepted: false };
  return { qtyLots, leavesLots: qtyLots, ...bounds, ...untried };
}

export function isPassing(status: string, reason: string): boolean {
  return status === "canceled" || status === "expired" || PASSING.has(reason);
}

/** Counts an attempt that fell short. The pause doubles while the reason stays the same. */
export function afterFailure(goal: Goal, reason: string, nowMs: number): Goal {
  const repeats = reason === goal.reason ? goal.repeats : 0;
  const doublings = reason === "insufficientFunds" ? repeats % QUICK_AGAIN_AFTER : Math.min(repeats, QUICK_AGAIN_AFTER);
  const pauseMs = Math.min(PAUSE_MS_MAX, PAUSE_MS * (1 << doublings));
  return { ...goal, reason, failures: goal.failures + 1, repeats: repeats + 1, dueMs: nowMs + pauseMs };
}
