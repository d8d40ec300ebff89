import type { RateLimit, RequestKind } from "./rate-bucket.ts";

/** The share of the counter that each kind may fill. Questions about orders must not wait behind a reconciliation. */
const SHARES: Readonly<Record<RequestKind, number>> = { read: 0.8, query: 0.9, order: 0.9, exit: 0.9, cancel: 1 };

/** A rate limit as Kraken keeps it: each request adds its cost to a counter, which falls steadily. See `RateBucket`. */
export class CallCounter implements RateLimit {
  readonly windowMs: number;
  #emptyAtMs = 0;

  constructor(windowMs: number) {
    this.windowMs = windowMs;
  }

  take(kind: RequestKind, costMs: number, nowMs: number): number {
    const usedMs = Math.max(0, this.#emptyAtMs - nowMs);
    const excessMs = usedMs + costMs - SHARES[kind] * this.windowMs;
    if (usedMs > 0 && excessMs > 0) return Math.min(usedMs, excessMs);
    this.#emptyAtMs = nowMs + usedMs + costMs;
    return 0;
  }

  /** The exchange's counter is at least this full, as after a restart. */
  observe(share: number, untilMs: number): void {
    this.#emptyAtMs = Math.max(this.#emptyAtMs, untilMs + share * this.windowMs);
  }
}
