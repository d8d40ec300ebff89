// When a strategy's limit order that is kept from the book is placed again, and when it is given up.
import type { Ticks } from "../../core/units.ts";
import { DENIED_REASONS } from "../../desk/model/denied-reason.ts";
import type { OrderEvent } from "../port.ts";

/** More limit orders than this wait in one market only if a loop is faulty. Binance lets no more rest there. */
export const DELAYED_ORDERS_MAX = 200;
/** Of a market's refused entries, so many are on their way at once. A grid then does not run into the rate limit again. */
export const RETRIES_AT_ONCE = 4;
const PAUSE_MS = 250;
const PAUSE_MS_MAX = 3_000;

/** Lasts from the moment at which a limit order is kept or taken from the book until it rests again. */
export interface Delay {
  /** For a restart, the last close before it. */
  readonly sinceMs: number;
  /** An entry may trade at once only until this time, and only near this price. */
  readonly untilMs: number;
  readonly priceTicks: Ticks;
  /** Whether it was only to close a position, and so shrinks with that. */
  readonly closesOnly: boolean;
  /** Why the last attempt failed, how many have, and how many of them for a reason in `UNCLEAR`. */
  readonly reason: string;
  readonly failures: number;
  readonly doubts: number;
  /** The earliest time of the next attempt. */
  readonly dueMs: number;
}

/** Refusals that would have met any order in the market. */
const OF_THE_MOMENT: ReadonlySet<string> = new Set(
  `notConnected rateLimited throttled tooLate orderRate tooManyWorking venueOut reconciling feedDegraded staleReference
  overloaded tooVolatile marketMoved tradingHalted halted flattening hedgeWaits gasTooDear awaitsFinality`.split(/\s+/),
);

/** Refusals that may or may not be the order's own fault, each with the pauses of its few further attempts. */
const UNCLEAR: ReadonlyMap<string, readonly number[]> = new Map([
  // An exchange may free the funds of a canceled order late.
  ["insufficientFunds", [250, 500, 1_000, 1_000, 1_000, 3_000, 3_000]],
  // The order in its way may have been a stop's, which was done before the refusal was heard.
  ["selfCross", [250, 500]],
  // Five of these in a row would take the exchange out of the route.
  ["refusedByExchange", [1_500, 6_000, 24_000]],
]);

const DENIALS: ReadonlySet<string> = new Set(DENIED_REASONS.map(({ name }) => name));

export function newDelay(terms: Pick<Delay, "sinceMs" | "untilMs" | "priceTicks" | "closesOnly">): Delay {
  return { ...terms, reason: "none", failures: 0, doubts: 0, dueMs: 0 };
}

/** Whether an order did not get into the book. The successor of a replaced order that is denied counts as canceled. */
export function isRefusal({ status, reason }: Pick<OrderEvent, "status" | "reason">): boolean {
  if (status === "denied" || status === "rejected") return true;
  return (status === "canceled" || status === "expired") && (OF_THE_MOMENT.has(reason) || DENIALS.has(reason));
}

/** A refusal without a reason is the exchange's answer that it never got the order. */
export function isOfTheMoment(reason: string): boolean {
  return reason === "none" || OF_THE_MOMENT.has(reason);
}

/** Counts a refusal that passes. The pause doubles each time. */
export function afterPassing(delay: Delay, reason: string, nowMs: number): Delay {
  const pauseMs = Math.min(PAUSE_MS_MAX, PAUSE_MS * (1 << Math.min(delay.failures, 4)));
  return { ...delay, reason, failures: delay.failures + 1, dueMs: nowMs + pauseMs };
}

/** Counts a refusal that may be the order's fault. @returns undefined if it surely is, or has had its attempts */
export function afterUnclear(delay: Delay, reason: string, nowMs: number): Delay | undefined {
  const pauseMs = UNCLEAR.get(reason)?.at(delay.doubts);
  if (pauseMs === undefined) return undefined;
  return { ...delay, reason, failures: delay.failures + 1, doubts: delay.doubts + 1, dueMs: nowMs + pauseMs };
}

/** Whether a late entry may trade at this price. The bound has two sides: a bid is no longer meant after a crash. */
export function isNearItsPrice({ priceTicks }: Delay, touchTicks: Ticks, collar: number): boolean {
  return Math.abs(touchTicks - priceTicks) <= collar * priceTicks;
}
