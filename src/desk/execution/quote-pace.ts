import { NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import type { RateLimit } from "./send-budget.ts";

/** Of each limit, quotes get one share at once and another spread over its window. The rest is for hedges and exits. */
const BURST_SHARE = 0.2;
const STEADY_SHARE = 0.6;
/** A ladder that has not asked for so long has lost its place in the line. */
const TURN_NS = NS_PER_SECOND / 4;

interface Bucket {
  readonly orders: number;
  /** How long it takes to get one order back. */
  readonly refillNs: Nanos;
  fullNs: Nanos;
}

/**
 * How many quotes one venue still takes, on a desk and in a backtest alike. A ladder that used up a window at once would be
 * out of the book for the rest of it, so the allowance comes back evenly. While it is short, the ladders take turns.
 */
export class QuotePace {
  readonly #buckets: readonly Bucket[];
  /** The ladders that want to send, in the order of their turns, each with the time at which it last asked. */
  readonly #line = new Map<unknown, Nanos>();

  constructor(limits: readonly RateLimit[]) {
    this.#buckets = limits.map(fullBucketOf);
  }

  /** @param ladder any value that stands for one agent's quotes in one market */
  allowance(ladder: unknown, nowNs: Nanos): number {
    let free = Infinity;
    for (const { orders, refillNs, fullNs } of this.#buckets)
      free = Math.min(free, orders - Math.ceil(Math.max(0, fullNs - nowNs) / refillNs));
    this.#line.set(ladder, nowNs);
    for (const [ahead, askedNs] of this.#line) {
      if (ahead === ladder) break;
      if (nowNs - askedNs > TURN_NS) this.#line.delete(ahead);
      else free--;
    }
    return Math.max(0, free);
  }

  /** Counts any order to the venue, whether or not it is a quote. */
  onOrder(ladder: unknown, nowNs: Nanos): void {
    this.#line.delete(ladder);
    for (const bucket of this.#buckets) {
      // A flood of other orders must not be paid for after the venue has forgotten it.
      const latestNs = nowNs + (bucket.orders * bucket.refillNs) / BURST_SHARE;
      bucket.fullNs = Math.min(Math.max(bucket.fullNs, nowNs) + bucket.refillNs, latestNs);
    }
  }
}

/** For how long a limit lets quotes go at a rate, which may be for ever, and how many a second it allows from then on. */
export function paceUnder(limit: RateLimit, ordersPerSecond: number): { lastsNs: Nanos; steadyPerSecond: number } {
  const { orders, refillNs } = fullBucketOf(limit);
  const steadyPerSecond = NS_PER_SECOND / refillNs;
  return { lastsNs: (NS_PER_SECOND * orders) / Math.max(0, ordersPerSecond - steadyPerSecond), steadyPerSecond };
}

function fullBucketOf({ messages, windowNs, counts }: RateLimit): Bucket {
  // Where all messages count, each quote needs another one for its cancel.
  const orders = counts === "orders" ? messages : messages / 2;
  return {
    orders: Math.max(1, Math.floor(BURST_SHARE * orders)),
    refillNs: Math.ceil(windowNs / (STEADY_SHARE * orders)),
    fullNs: -Infinity,
  };
}
