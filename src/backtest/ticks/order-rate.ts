import { formatDuration, parseDuration } from "../../core/duration.ts";
import { NS_PER_SECOND, type Nanos } from "../../core/units.ts";
import { DEFAULT_ORDER_LIMIT, orderLimit, publishedOrderLimits } from "../../desk/execution/published-limits.ts";
import { QuotePace } from "../../desk/execution/quote-pace.ts";
import type { RateLimit } from "../../desk/execution/send-budget.ts";

export const AN_ORDER_RATE = "orders in a time, such as 300/10s or 300/10s,1200/1m, or none";

/** How a backtest's orders have met one venue's limits. */
export interface RateSummary {
  readonly venue: string;
  /** Those that have paced the quotes. */
  readonly limits: readonly RateLimit[];
  /** In how many seconds a ladder wanted new quotes, and in how many of them it had to wait. */
  readonly secondsAsked: number;
  readonly secondsHeld: number;
  /** How many quotes have left, and the time from the first to the last. */
  readonly quotes: number;
  readonly quotedNs: Nanos;
  /** The limits that other orders have broken, each with the most orders in one of its windows. */
  readonly broken: readonly { readonly limit: RateLimit; readonly peak: number; readonly isOfDesk: boolean }[];
}

interface RateTerms {
  readonly venue: string;
  /** Where the data was recorded, which the user may have named otherwise. */
  readonly exchange: string;
  /** The text of `--order-rate`. */
  readonly given: string | undefined;
  readonly ordersPerSecondMax: number | undefined;
}

/** Counts the orders to one venue. Quotes wait for room, as on a desk. Other orders pass, and the result tells. */
export class OrderRate {
  readonly #venue: string;
  readonly #limits: readonly RateLimit[];
  readonly #pace: QuotePace;
  readonly #windows: readonly OrderWindow[];
  readonly #asked = new SecondCount();
  readonly #held = new SecondCount();
  readonly #quotes = { count: 0, firstNs: 0, lastNs: 0 };

  constructor({ venue, exchange, given, ordersPerSecondMax }: RateTerms) {
    const ofVenue = parseOrderRate(given ?? "") ?? publishedOrderLimits(exchange);
    const ofDesk = ordersPerSecondMax === undefined ? [] : [orderLimit(Math.max(1, ordersPerSecondMax), NS_PER_SECOND)];
    const isByDefault = given === undefined && ordersPerSecondMax === undefined;
    const stated = ofVenue.filter((limit) => limit !== DEFAULT_ORDER_LIMIT || isByDefault);
    this.#venue = venue;
    this.#limits = [...stated, ...ofDesk];
    this.#pace = new QuotePace(this.#limits);
    const watched = new Set(isByDefault ? [...stated, DEFAULT_ORDER_LIMIT] : stated);
    this.#windows = Array.from(watched, (limit) => new OrderWindow(limit));
  }

  get summary(): RateSummary {
    const broken = this.#windows
      .filter(({ limit, peak }) => peak > limit.messages)
      .map(({ limit, peak }) => ({ limit, peak, isOfDesk: limit === DEFAULT_ORDER_LIMIT }));
    return {
      venue: this.#venue,
      limits: this.#limits,
      secondsAsked: this.#asked.count,
      secondsHeld: this.#held.count,
      quotes: this.#quotes.count,
      quotedNs: this.#quotes.lastNs - this.#quotes.firstNs,
      broken,
    };
  }

  allowance(ladder: object, nowNs: Nanos): number {
    const allowance = this.#pace.allowance(ladder, nowNs);
    this.#asked.add(nowNs);
    if (allowance === 0) this.#held.add(nowNs);
    return allowance;
  }

  onQuote(ladder: object, nowNs: Nanos): void {
    this.#pace.onOrder(ladder, nowNs);
    if (this.#quotes.count++ === 0) this.#quotes.firstNs = nowNs;
    this.#quotes.lastNs = nowNs;
  }

  onOrder(nowNs: Nanos): void {
    this.#pace.onOrder(undefined, nowNs);
    for (const window of this.#windows) window.add(nowNs);
  }
}

/** @returns undefined unless it is `AN_ORDER_RATE` */
export function parseOrderRate(text: string): RateLimit[] | undefined {
  if (text === "none") return [];
  const limits: RateLimit[] = [];
  for (const part of text.split(",")) {
    const found = /^([1-9]\d{0,8})\/(\d*)(.+)$/.exec(part);
    const windowNs = found === null ? undefined : parseDuration(`${found[2] || 1}${found[3]}`);
    if (found === null || windowNs === undefined || windowNs === 0 || found[0].includes("/.")) return undefined;
    limits.push(orderLimit(Number(found[1]), windowNs));
  }
  return limits;
}

export function limitsText(limits: readonly RateLimit[]): string {
  return limits.map(({ messages, windowNs }) => `${messages}/${formatDuration(windowNs)}`).join(",") || "none";
}

/** Counts within fixed windows, as Binance does. */
class OrderWindow {
  readonly limit: RateLimit;
  peak = 0;
  #endNs: Nanos = -Infinity;
  #count = 0;

  constructor(limit: RateLimit) {
    this.limit = limit;
  }

  add(nowNs: Nanos): void {
    if (nowNs >= this.#endNs) {
      this.#endNs = nowNs + this.limit.windowNs;
      this.#count = 0;
    }
    this.peak = Math.max(this.peak, ++this.#count);
  }
}

class SecondCount {
  count = 0;
  #last = NaN;

  add(nowNs: Nanos): void {
    const second = Math.floor(nowNs / NS_PER_SECOND);
    if (second !== this.#last) this.count++;
    this.#last = second;
  }
}
