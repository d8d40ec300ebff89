import { DAY_MS, HOUR_MS } from "../../core/bar-interval.ts";
import { firstFrom } from "../../core/first-from.ts";
import type { Bar } from "../bar.ts";
import type { Market } from "../market.ts";

const USUAL_INTERVAL_MS = 8 * HOUR_MS;

/** One funding payment: the share of a position's value that longs paid to shorts. */
export interface PaidRate {
  readonly timeMs: number;
  readonly rate: number;
  /** The price at which it was paid, if the exchange says so. */
  readonly markPrice?: number;
}

/** The funding payments of one market, oldest first. */
export interface PaidRates {
  readonly timeMs: ArrayLike<number>;
  readonly rate: ArrayLike<number>;
}

/** Exchanges stamp a payment a few milliseconds after it was due. */
export function dueMsOf(stampMs: number): number {
  return Math.round(stampMs / 1_000) * 1_000;
}

/** A payment that is due at the very close does not count yet, since no exchange has published it by then. */
export function ratePaidBefore({ timeMs, rate }: PaidRates, closeMs: number): number | undefined {
  const count = firstFrom(timeMs, closeMs);
  return count === 0 ? undefined : rate[count - 1];
}

export function withFundingRate(bar: Bar, paid: PaidRates | undefined): Bar {
  const fundingRate = paid && ratePaidBefore(paid, bar.closeMs);
  return fundingRate === undefined ? bar : barWithRate(bar, fundingRate);
}

/**
 * Gives the bars of a backtest their funding from whole tables. It searches from the last bar's place, so bars in order
 * cost a step each.
 */
export class RateCursor {
  readonly #paid: PaidRates;
  readonly #summed: PaidRates | undefined;
  /** When the payment after the last one of `#summed` would have been due. */
  readonly #endMs: number;
  /** How many rows of each table came before the last bar's close. */
  #count = 0;
  #summedCount = 0;
  #closeMs = Infinity;

  /** @param paid the table for `fundingRate` @param summed the one for `fundingPaid`, which is usually the same */
  constructor(paid: PaidRates, summed: PaidRates | undefined) {
    this.#paid = paid;
    this.#summed = summed;
    this.#endMs = summed === undefined ? -Infinity : nextDueMs(summed);
  }

  /** A payment between two bars goes to the later one, so this must get each of a market's bars. */
  withRate(bar: Bar): Bar {
    const sinceMs = this.#closeMs < bar.closeMs ? this.#closeMs : bar.openMs;
    this.#closeMs = bar.closeMs;
    this.#count = countBefore(this.#paid, bar.closeMs, this.#count);
    if (this.#count === 0) return bar;
    return barWithRate(bar, this.#paid.rate[this.#count - 1], this.#sumSince(sinceMs));
  }

  /** The next bars as `withRate` will give them. The cursor stays where it is. */
  ahead(bars: readonly Bar[]): Bar[] {
    const closeMs = this.#closeMs;
    const coming = bars.map((bar) => this.withRate(bar));
    this.#closeMs = closeMs;
    return coming;
  }

  /** Up to the last bar's close; NaN beyond the table. */
  #sumSince(sinceMs: number): number {
    const summed = this.#summed;
    if (summed === undefined || sinceMs >= this.#endMs) return NaN;
    const from = countBefore(summed, sinceMs, this.#summedCount);
    this.#summedCount = countBefore(summed, this.#closeMs, from);
    return sumOfRates(summed, from, this.#summedCount);
  }
}

/**
 * Gives the bars of one agent on a desk their `fundingPaid`, close by close.
 * @param paidIn the payments that are known by now, if the market has any
 */
export function paymentsCounter(
  paidIn: (market: Market) => PaidRates | undefined,
): (bars: readonly Bar[]) => readonly Bar[] {
  const counters = new Map<Market, PaymentCounter>();
  return (bars) => {
    const counted = new Map<Bar, Bar>();
    // A past may have come in any order, which stays as it is.
    for (const bar of bars.toSorted((one, other) => one.closeMs - other.closeMs)) {
      const paid = paidIn(bar.market);
      if (paid === undefined) continue;
      const counter = counters.get(bar.market) ?? new PaymentCounter();
      counters.set(bar.market, counter);
      counted.set(bar, counter.withPaid(bar, paid));
    }
    return counted.size === 0 ? bars : bars.map((bar) => counted.get(bar) ?? bar);
  };
}

/** Counts each payment of one market once. One that is listed late goes to the next bar. */
class PaymentCounter {
  /** Each payment before this time has been counted, or came before the first bar. */
  #countedMs: number | undefined;
  #last: Bar | undefined;

  /** @param bar with its `fundingRate`, unless the rates are not known up to its close. Bars come oldest first. */
  withPaid(bar: Bar, paid: PaidRates): Bar {
    const last = this.#last;
    // A strategy ignores a bar that it has had, so that one must not take a late payment.
    if (last !== undefined && bar.closeMs <= last.closeMs) return bar.closeMs === last.closeMs ? { ...last } : bar;
    this.#last = bar;
    if (bar.fundingRate === undefined) return bar;
    this.#countedMs ??= bar.openMs;
    const from = firstFrom(paid.timeMs, this.#countedMs);
    const to = firstFrom(paid.timeMs, bar.closeMs);
    if (to > from) this.#countedMs = paid.timeMs[to - 1] + 1;
    this.#last = barWithRate(bar, bar.fundingRate, sumOfRates(paid, from, to));
    return { ...this.#last };
  }
}

/** A spread that adds a field is slow, and a backtest with funding does this at every bar. @param fundingPaid NaN if unknown */
export function barWithRate(bar: Bar, fundingRate: number, fundingPaid = NaN): Bar {
  const isKnown = !Number.isNaN(fundingPaid);
  if (bar.adjustment !== undefined) return { ...bar, fundingRate, ...(isKnown && { fundingPaid }) };
  const { market, openMs, closeMs, open, high, low, close, volume } = bar;
  if (isKnown) return { market, openMs, closeMs, open, high, low, close, volume, fundingRate, fundingPaid };
  return { market, openMs, closeMs, open, high, low, close, volume, fundingRate };
}

/** How many payments came before a time. @param near where the search begins */
function countBefore({ timeMs }: PaidRates, endMs: number, near: number): number {
  let count = near;
  while (count < timeMs.length && timeMs[count] < endMs) count++;
  while (count > 0 && timeMs[count - 1] >= endMs) count--;
  return count;
}

function sumOfRates({ rate }: PaidRates, from: number, to: number): number {
  let sum = 0;
  for (let at = from; at < to; at++) sum += rate[at];
  return sum;
}

/** By the table's last interval. One of over a day is a hole. */
function nextDueMs({ timeMs }: PaidRates): number {
  const last = timeMs.length - 1;
  if (last < 0) return -Infinity;
  const dueMs = (at: number): number => dueMsOf(timeMs[at]);
  const intervalMs = last === 0 ? Infinity : dueMs(last) - dueMs(last - 1);
  return Math.max(timeMs[last] + 1, dueMs(last) + (intervalMs > DAY_MS ? USUAL_INTERVAL_MS : intervalMs));
}

/** From an exchange's history, which is read in parts that overlap and come in any order. */
export class ListedRates implements PaidRates {
  readonly timeMs: number[] = [];
  readonly rate: number[] = [];

  add(timeMs: number, rate: number): void {
    const at = firstFrom(this.timeMs, timeMs);
    if (this.timeMs[at] === timeMs) return;
    this.timeMs.splice(at, 0, timeMs);
    this.rate.splice(at, 0, rate);
  }
}

/** From a feed that announces the next payment. The last announcement before its time is what is paid. */
export class AnnouncedRates implements PaidRates {
  readonly timeMs: number[] = [];
  readonly rate: number[] = [];

  announce(dueMs: number, rate: number): void {
    const timeMs = dueMsOf(dueMs);
    if (timeMs > (this.timeMs.at(-1) ?? -Infinity)) this.timeMs.push(timeMs);
    if (timeMs === this.timeMs.at(-1)) this.rate[this.timeMs.length - 1] = rate;
  }
}
