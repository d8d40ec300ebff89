import { setTimeout as sleep } from "node:timers/promises";

import { DAY_MS } from "../../core/bar-interval.ts";
import type { CandleSpan } from "../../connectors/connector.ts";
import { type PaidRates, ratePaidBefore, type PaidRate } from "../../agents/strategy/paid-rates.ts";

/** An exchange may take this long to publish a payment. */
const PUBLISHING_MS = 120_000;
/** Candles wait for their rates no longer than this: those of a close, and those of the past. */
const WAIT_MS = { close: 2_000, past: 15_000 };

export interface KnownRates {
  /** Undefined where it is not known. */
  readonly before: (closeMs: number) => number | undefined;
  /** Why some may be missing. */
  readonly failure?: unknown;
}

/** The funding rates that one perpetual has paid. It asks the exchange only when a payment may have come. */
export class FundingHistory {
  readonly #read: (fromMs: number, toMs: number) => Promise<readonly PaidRate[]>;
  readonly #stepMs: number;
  readonly #byTime = new Map<number, number>();
  #paid: PaidRates = { timeMs: [], rate: [] };
  /** Every payment from the one to just before the other is known. */
  #fromMs = Infinity;
  #toMs = -Infinity;
  /** As far as the exchange has been asked. It may not have published the last payment yet. */
  #askedMs = -Infinity;
  #reading: Promise<void> | undefined;

  /** @param stepMs payments fall on multiples of it */
  constructor(read: (fromMs: number, toMs: number) => Promise<readonly PaidRate[]>, stepMs: number) {
    this.#read = read;
    this.#stepMs = stepMs;
  }

  /** For the candles of a span. It never rejects, since they must come without rates too. */
  async of(span: CandleSpan): Promise<KnownRates> {
    const isPast = span.toMs - span.fromMs > 3 * span.intervalMs;
    const waitMs = isPast ? WAIT_MS.past : WAIT_MS.close;
    const before = (closeMs: number): number | undefined =>
      closeMs <= Math.max(this.#toMs, this.#askedMs) ? ratePaidBefore(this.#paid, closeMs) : undefined;
    const patience = new AbortController();
    const late = sleep(waitMs, new Error(`no answer within ${waitMs} ms`), { signal: patience.signal });
    try {
      return { before, failure: await Promise.race([this.#cover(span), late]) };
    } catch (error) {
      return { before, failure: error };
    } finally {
      patience.abort();
    }
  }

  async #cover(span: CandleSpan): Promise<void> {
    // The first candle's rate was paid up to a day before it.
    const fromMs = span.fromMs - DAY_MS;
    while (fromMs < this.#fromMs || span.toMs > Math.max(this.#toMs, this.#askedMs)) {
      this.#reading ??= this.#extend(fromMs, span.toMs).finally(() => (this.#reading = undefined));
      await this.#reading;
    }
  }

  async #extend(fromMs: number, wantedMs: number): Promise<void> {
    const toMs = Math.max(wantedMs, this.#askedMs);
    const rows = await this.#read(fromMs < this.#fromMs ? fromMs : this.#toMs, toMs);
    // Exchanges stamp a payment a few milliseconds after it was due.
    for (const { timeMs, rate } of rows) this.#byTime.set(Math.round(timeMs / 1_000) * 1_000, rate);
    const sorted = [...this.#byTime].sort(([a], [b]) => a - b);
    this.#paid = { timeMs: sorted.map(([timeMs]) => timeMs), rate: sorted.map(([, rate]) => rate) };
    this.#fromMs = Math.min(this.#fromMs, fromMs);
    this.#askedMs = toMs;
    this.#toMs = Math.ceil((toMs - PUBLISHING_MS) / this.#stepMs) * this.#stepMs;
  }
}
