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
}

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
      this.#totals.set(symbol, { journaledUnits: isReadAnew ? 0n : units, received: "0", lastMs });
    }
  }

  get charges(): AccountCharge[] {
    const { terms } = this.#parts;
    return [...terms.markets].flatMap(([symbol, { number: market, listed }]): AccountCharge[] => {
      const total = this.#totals.get(symbol);
      if (total === undefined || total.lastMs === terms.options.originMs) return [];
      const { decimals } = terms.options.listing.assets.assets[listed.quoteAsset];
      const units = total.journaledUnits - nearestUnits(decimals, total.received);
      return [{ market, kind: "funding", units, atNs: terms.nsOf(total.lastMs), isContinued: true }];
    });
  }

  async read(): Promise<void> {
    const { connector } = this.#parts;
    const startMs = connector.nowMs();
    const payments = (await connector.funding?.(this.#sinceMs)) ?? [];
    for (const [symbol, total] of this.#totals) {
      const more = payments.filter((payment) => payment.symbol === symbol && payment.timeMs > total.lastMs);
      total.received = decimalSum(total.received, ...more.map(({ amount }) => amount));
      total.lastMs = Math.max(total.lastMs, ...more.map(({ timeMs }) => timeMs));
    }
    this.#sinceMs = Math.max(this.#sinceMs, Math.floor(startMs) - LAG_MS);
  }
}
