import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../core/bar-interval.ts";
import type { AccountCharge } from "../../desk/model/venue-account.ts";
import type { FundingPayment } from "../../connectors/connector.ts";
import { decimalSum, nearestUnits } from "../../connectors/remote/exchange-amounts.ts";
import type { LineParts } from "./line-parts.ts";

/** By then a funding payment is listed. */
const LAG_MS = HOUR_MS;
/** The span of `AccountCharge.recentUnits`. Journals rely on it. */
const RECENT_MS = 5 * MINUTE_MS;
/** Other income is dear to read, so it is read from this long before the desk last agreed with its account. */
const OTHER_LAG_MS = 2 * RECENT_MS;
/** For so long exchanges list payments. */
const LISTED_MS = 89 * DAY_MS;

interface Total {
  /** What the desk had paid up to `floorMs` when the line opened. */
  readonly journaledUnits: bigint;
  /** Payments up to this time are in the total, or will never be. */
  floorMs: number;
  /** The later payments that are in the total. */
  counted: FundingPayment[];
  /** Since the line opened, unrounded. */
  received: string;
  /** The time of the latest payment that is included. */
  lastMs: number;
  /** The total as it was after each earlier payment that the desk may not have booked yet. */
  earlier: Step[];
  /** Whether it sums up anew what an older journal has without times. The desk must not be told of that step by step. */
  readonly isReadAnew: boolean;
}

interface Step extends Pick<Total, "received" | "lastMs"> {
  /** The part of `received` within `RECENT_MS` of `lastMs`; undefined where that is not known. */
  readonly recent: string | undefined;
}

/** The funding and other income of each market, each payment once, continued from the desk's journal. */
export class FundingTotals {
  readonly #parts: LineParts;
  /** By symbol. */
  readonly #totals = new Map<string, Total>();
  #sinceMs: number;
  /** When the last read began. Before the first one, when the desk last agreed with its account. */
  #readMs: number;

  constructor(parts: LineParts) {
    const { connector, terms, books } = parts;
    const { originMs } = terms.options;
    this.#parts = parts;
    const settledMs = this.#settledMs;
    this.#readMs = settledMs;
    this.#sinceMs = Math.max(originMs, settledMs - LAG_MS);
    for (const [symbol, { number }] of terms.markets) {
      const { units, atNs, recentUnits } = books.funding(number);
      const isUndated = units !== 0n && atNs === 0;
      const isReadAnew = isUndated && connector.nowMs() - originMs < LISTED_MS;
      if (isReadAnew) this.#sinceMs = originMs;
      const lastMs = isUndated && !isReadAnew ? settledMs : terms.msOf(atNs);
      const sumsRecentAnew = recentUnits !== undefined && settledMs - lastMs <= RECENT_MS;
      this.#totals.set(symbol, {
        journaledUnits: isReadAnew ? 0n : units - (sumsRecentAnew ? recentUnits : 0n),
        floorMs: sumsRecentAnew ? Math.max(originMs, lastMs - RECENT_MS) : lastMs,
        counted: [],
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
    return this.#chargesOf((total) => (total.lastMs === originMs ? [] : [this.#stepOf(total)]));
  }

  /** The totals before the last payment, oldest first. Positions may have changed between payments that are found together. */
  get unbooked(): AccountCharge[] {
    return this.#chargesOf(({ earlier }) => earlier);
  }

  async read(): Promise<void> {
    const { connector, terms, books } = this.#parts;
    const startMs = Math.floor(connector.nowMs());
    const otherSinceMs = Math.max(this.#sinceMs, Math.min(this.#readMs, this.#settledMs) - OTHER_LAG_MS);
    const lists = await Promise.all([connector.funding?.(this.#sinceMs), connector.otherIncome?.(otherSinceMs)]);
    const payments = Map.groupBy(
      lists.flatMap((list) => list ?? []),
      ({ symbol }) => symbol,
    );
    for (const [symbol, { number }] of terms.markets) {
      const total = this.#totals.get(symbol);
      if (total === undefined) continue;
      const bookedNs = books.funding(number).atNs;
      for (const payment of uncounted(total, payments.get(symbol) ?? [])) this.#count(total, payment);
      total.floorMs = Math.max(total.floorMs, total.lastMs - LAG_MS);
      total.counted = total.counted.filter(({ timeMs }) => timeMs > total.floorMs);
      const isUndated = total.isReadAnew && bookedNs === 0;
      total.earlier = total.earlier.filter(({ lastMs }) => !isUndated && terms.nsOf(lastMs) > bookedNs);
    }
    this.#readMs = startMs;
    this.#sinceMs = Math.max(this.#sinceMs, startMs - LAG_MS);
  }

  get #settledMs(): number {
    const { terms, books } = this.#parts;
    return Math.max(terms.options.originMs, terms.msOf(books.account().settledNs));
  }

  /** A payment that is listed after a later one joins that one's step. */
  #count(total: Total, payment: FundingPayment): void {
    if (payment.timeMs > total.lastMs) total.earlier.push(this.#stepOf(total));
    total.received = decimalSum(total.received, payment.amount);
    total.lastMs = Math.max(total.lastMs, payment.timeMs);
    total.counted.push(payment);
  }

  #stepOf({ received, lastMs, floorMs, counted }: Total): Step {
    const recentMs = Math.max(this.#parts.terms.options.originMs, lastMs - RECENT_MS);
    if (floorMs > recentMs) return { received, lastMs, recent: undefined };
    const amounts = counted.filter(({ timeMs }) => timeMs > recentMs).map(({ amount }) => amount);
    return { received, lastMs, recent: decimalSum(...amounts) };
  }

  #chargesOf(stepsOf: (total: Total) => readonly Step[]): AccountCharge[] {
    const { terms } = this.#parts;
    return [...terms.markets].flatMap(([symbol, { number: market, listed }]): AccountCharge[] => {
      const total = this.#totals.get(symbol);
      if (total === undefined) return [];
      const { decimals } = terms.options.listing.assets.assets[listed.quoteAsset];
      return stepsOf(total).map(({ received, lastMs, recent }) => ({
        market,
        kind: "funding",
        units: total.journaledUnits - nearestUnits(decimals, received),
        atNs: terms.nsOf(lastMs),
        isContinued: true,
        ...(recent !== undefined && { recentUnits: -nearestUnits(decimals, recent) }),
      }));
    });
  }
}

/** Those of a market's payments that its total lacks, oldest first. Two of them may have the same time and amount. */
function uncounted({ floorMs, counted }: Total, listed: readonly FundingPayment[]): FundingPayment[] {
  const keyOf = ({ timeMs, amount }: FundingPayment): string => `${timeMs} ${decimalSum(amount)}`;
  const known = Map.groupBy(counted, keyOf);
  return listed
    .filter((payment) => payment.timeMs > floorMs && known.get(keyOf(payment))?.pop() === undefined)
    .toSorted((a, b) => a.timeMs - b.timeMs);
}
