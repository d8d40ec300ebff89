import { z } from "zod";
import { DAY_MS } from "../../../core/bar-interval.ts";
import { NS_PER_MILLISECOND } from "../../../core/units.ts";
import type { RateLimit } from "../../../desk/execution/send-budget.ts";
import { readRetryAfterMs } from "../../../store/retry-after.ts";
import type { PlainAnswer } from "./lean-requests.ts";

/**
 * The share of the request weight that each kind of request may fill. The rest is kept for more urgent ones.
 * The first request for the limits has no bound, because the limit that would refuse it is only assumed.
 */
const SHARES = { limits: Infinity, cancel: 1, exit: 0.95, read: 0.9, order: 0.8, history: 0.6 } as const;
/** The same for the count of orders, of which the rest is kept for exits. */
const ORDERS_SHARE = 0.9;
const INTERVAL_MS = { SECOND: 1_000, MINUTE: 60_000, HOUR: 3_600_000, DAY: DAY_MS } as const;
/** A request that leaves this close to the end of a window may be counted in either window. */
const EDGE_MS = 500;
/** The pause without a `Retry-After`: 403 is the firewall's limit, 429 a warning, 418 a ban of two minutes or more. */
const PAUSE_MS: Readonly<Partial<Record<number, number>>> = { 403: 5_000, 418: 120_000, 429: 1_000 };

export type RequestKind = keyof typeof SHARES;

/** An entry of `rateLimits` in Binance's `exchangeInfo`. */
export interface PublishedLimit {
  readonly rateLimitType: string;
  readonly interval: keyof typeof INTERVAL_MS;
  readonly intervalNum: number;
  readonly limit: number;
}

interface SocketUsage {
  readonly status: number;
  readonly rateLimits: readonly (PublishedLimit & { readonly count: number })[];
  readonly body: unknown;
}

const retryTimes = z.object({ data: z.object({ retryAfter: z.number(), serverTime: z.number().optional() }) });

interface Counter {
  readonly type: string;
  readonly header: string;
  readonly windowMs: number;
  readonly limit: number;
  /** By the window's number. */
  readonly used: Map<number, number>;
}

/** Binance's clock, and its rate limits in that clock's windows. Response headers reveal what other clients have used. */
export class RequestBudget {
  /** Whether the clock has been set. */
  hasClock = false;
  /** Whether the one request of the kind `limits` has been made. */
  hasAskedForLimits = false;
  readonly #steadyMs: () => number;
  #offsetMs: number;
  #counters: readonly Counter[] = [];
  /** The counter that had no room for the last request. */
  #full: Counter | undefined;
  #pausedUntilMs = 0;
  #ordersPausedUntilMs = 0;

  constructor(steadyMs: () => number = () => performance.now()) {
    this.#steadyMs = steadyMs;
    this.#offsetMs = Date.now() - steadyMs();
  }

  get nowMs(): number {
    return Math.floor(this.#steadyMs() + this.#offsetMs);
  }

  get orderLimits(): RateLimit[] {
    return this.#counters
      .filter(({ type }) => type === "ORDERS")
      .map(({ limit, windowMs }) => ({ messages: limit, windowNs: windowMs * NS_PER_MILLISECOND, counts: "orders" }));
  }

  /** Why `take` has just refused a request. */
  get shortage(): string {
    if (this.#full?.type !== "ORDERS") return "the rate limit is used up";
    const { limit, windowMs } = this.#full;
    return `the rate limit is used up: the exchange takes ${limit} orders in ${windowMs / 1_000} s, of which a tenth is kept for exits. Send fewer, or use agent.quote`;
  }

  setClock(nowMs: number): void {
    this.hasClock = true;
    this.#offsetMs = nowMs - this.#steadyMs();
  }

  setLimits(limits: readonly PublishedLimit[]): void {
    this.#counters = limits.map(({ rateLimitType: type, interval, intervalNum, limit }) => ({
      type,
      header: `x-mbx-${{ ORDERS: "order-count", REQUEST_WEIGHT: "used-weight" }[type] ?? "requests"}-${intervalNum}${interval[0]}`,
      windowMs: intervalNum * INTERVAL_MS[interval],
      limit,
      used:
        this.#counters.find((old) => old.type === type && old.windowMs === intervalNum * INTERVAL_MS[interval])?.used ??
        new Map<number, number>(),
    }));
  }

  /** Counts a request if it may leave now. @returns 0, or how long it must wait */
  take(kind: RequestKind, weight: number): number {
    const { nowMs } = this;
    const isOrder = kind === "order" || kind === "exit";
    let waitMs = Math.max(this.#pausedUntilMs, isOrder ? this.#ordersPausedUntilMs : 0) - this.#steadyMs();
    this.#full = undefined;
    for (const counter of this.#counters) {
      const { type, windowMs, limit, used } = counter;
      if (type === "ORDERS" && !isOrder) continue;
      const share = type === "ORDERS" ? ordersShareOf(kind) : SHARES[kind];
      const room = limit * share - costOf(type, weight);
      for (let window = Math.floor((nowMs - EDGE_MS) / windowMs); window * windowMs <= nowMs + EDGE_MS; window++) {
        if ((used.get(window) ?? 0) <= room) continue;
        waitMs = Math.max(waitMs, (window + 1) * windowMs + EDGE_MS - nowMs);
        this.#full = counter;
      }
    }
    if (waitMs > 0) return Math.ceil(waitMs);
    for (const { type, windowMs, used } of this.#counters) {
      for (const window of used.keys()) if ((window + 2) * windowMs < nowMs) used.delete(window);
      if (type === "ORDERS" && !isOrder) continue;
      for (let window = Math.floor((nowMs - EDGE_MS) / windowMs); window * windowMs <= nowMs + EDGE_MS; window++)
        used.set(window, (used.get(window) ?? 0) + costOf(type, weight));
    }
    return 0;
  }

  /**
   * @param scope what a refusal concerns; too many orders must not hold up cancels
   * @returns the pause that the response demands
   */
  onResponse(
    { status, headers }: Pick<PlainAnswer, "status" | "headers">,
    sentMs: number,
    scope: "orders" | "all" = "all",
  ): number {
    for (const counter of this.#counters) noteUse(counter, Number(headers.get(counter.header)) || 0, sentMs);
    return this.#pause(status, status < 400 ? 0 : (readRetryAfterMs(headers) ?? 0), scope);
  }

  /** The same for an answer of the WebSocket API, whose limits are those of REST. */
  onSocketAnswer({ status, rateLimits, body }: SocketUsage, sentMs: number, scope: "orders" | "all"): number {
    for (const { rateLimitType, interval, intervalNum, count } of rateLimits) {
      const windowMs = intervalNum * INTERVAL_MS[interval];
      const counter = this.#counters.find((each) => each.type === rateLimitType && each.windowMs === windowMs);
      if (counter !== undefined) noteUse(counter, count, sentMs);
    }
    // Here `retryAfter` is a point in time.
    const { retryAfter = 0, serverTime = this.nowMs } =
      (status < 400 ? undefined : retryTimes.safeParse(body).data?.data) ?? {};
    return this.#pause(status, Math.max(0, retryAfter - serverTime), scope);
  }

  #pause(status: number, askedMs: number, scope: "orders" | "all"): number {
    const defaultMs = PAUSE_MS[status];
    if (defaultMs === undefined) return 0;
    const pauseMs = askedMs || defaultMs;
    if (scope === "orders") this.#ordersPausedUntilMs = this.#steadyMs() + pauseMs;
    else this.#pausedUntilMs = Math.max(this.#pausedUntilMs, this.#steadyMs() + pauseMs);
    return pauseMs;
  }
}

function noteUse({ windowMs, used }: Counter, count: number, sentMs: number): void {
  const window = Math.floor((sentMs - EDGE_MS) / windowMs);
  used.set(window, Math.max(used.get(window) ?? 0, count));
}

function ordersShareOf(kind: RequestKind): number {
  return kind === "exit" ? 1 : ORDERS_SHARE;
}

function costOf(type: string, weight: number): number {
  return type === "REQUEST_WEIGHT" ? weight : 1;
}
