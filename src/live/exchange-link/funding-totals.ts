import { DAY_MS } from "../../core/bar-interval.ts";
import type { AccountCharge } from "../../desk/model/venue-account.ts";
import { decimalSum, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import type { LineParts } from "./line-parts.ts";

/** By then a funding payment is listed. */
const LAG_MS = 3_600_000;
/** For so long exchanges list payments. */
const LISTED_MS = 89 * DAY_MS;

interface Total {
  /** What the desk had paid when the line opened. */
  readonly journaledUnits: bigint;
  /** Since then, unrounded. */
  received: string;
  /** The time of the last payment that is included. */
  lastMs: number;
  /** `received` and `lastMs` as they were after each earlier payment that the desk may not have booked yet. */
  earlier: Step[];
  /** Whether it sums up anew what an older journal has without times. The desk must not be told of that step by step. */
  readonly isReadAnew: boolean;
}

type Step = Pick<Total, "received" | "lastMs">;

/** The funding of each market, continued from the desk's journal. */
export class FundingTotals {
  readonly #parts: LineParts;
  /** By symbol. */
  readonly #totals = new Map<string, Total>();
  #sinceMs: number;

  constructor(parts: LineParts) {
    const { connector, terms, books } = parts;
    const { originMs } = terms.options;
    const settledMs = Math.max(originMs, terms.msOf(books.account().settledNs));
    this.#parts = parts;
    this.#sinceMs = Math.max(originMs, settledMs - LAG_MS);
    for (const [symbol, { number }] of terms.markets) {
      const { units, atNs } = books.funding(number);
      const isUndated = units !== 0n && atNs === 0;
      const isReadAnew = isUndated && connector.nowMs() - originMs < LISTED_MS;
      if (isReadAnew) this.#sinceMs = originMs;
      const lastMs = isUndated && !isReadAnew ? settledMs : terms.msOf(atNs);
      this.#totals.set(symbol, {
        journaledUnits: isReadAnew ? 0n : units,
        received: "0",
        lastMs,
        earlier: [],
        isReadAnew,
      });
    }
  }

  /** The total of each market. */
  get charges(): AccountCharge[] {
    const { originMs } = this.#parts.terms.options;
    return this.#chargesOf((total) => (total.lastMs === originMs ? [] : [total]));
  }

  /** The totals before the last payment, oldest first. Positions may have changed between payments that are found together. */
  get unbooked(): AccountCharge[] {
    return this.#chargesOf(({ earlier }) => earlier);
  }

  async read(): Promise<void> {
    const { connector, terms, books } = this.#parts;
    const startMs = connector.nowMs();
    const payments = (await connector.funding?.(this.#sinceMs)) ?? [];
    for (const [symbol, { number }] of terms.markets) {
      const total = this.#totals.get(symbol);
      if (total === undefined) continue;
      const bookedNs = books.funding(number).atNs;
      const more = payments.filter((payment) => payment.symbol === symbol && payment.timeMs > total.lastMs);
      for (const { amount, timeMs } of more.sort((a, b) => a.timeMs - b.timeMs)) {
        if (timeMs > total.lastMs) total.earlier.push({ received: total.received, lastMs: total.lastMs });
        total.received = decimalSum(total.received, amount);
        total.lastMs = timeMs;
      }
      const isUndated = total.isReadAnew && bookedNs === 0;
      total.earlier = total.earlier.filter(({ lastMs }) => !isUndated && terms.nsOf(lastMs) > bookedNs);
    }
    this.#sinceMs = Math.max(this.#sinceMs, Math.floor(startMs) - LAG_MS);
  }

  #chargesOf(stepsOf: (total: Total) => readonly Step[]): AccountCharge[] {
    const { terms } = this.#parts;
    return [...terms.markets].flatMap(([symbol, { number: market, listed }]): AccountCharge[] => {
      const total = this.#totals.get(symbol);
      if (total === undefined) return [];
      const { decimals } = terms.options.listing.assets.assets[listed.quoteAsset];
      return stepsOf(total).map(({ received, lastMs }) => {
        const units = total.journaledUnits - nearestUnits(decimals, received);
        return { market, kind: "funding", units, atNs: terms.nsOf(lastMs), isContinued: true };
      });
    });
  }
}
