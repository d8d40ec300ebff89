import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { FundingRate } from "../../desk/model/funding.ts";
import type { AccountCharge } from "../../desk/model/venue-account.ts";
import type { Listed } from "../../model/listing.ts";
import type { ModelAccount } from "./model-account.ts";

export interface ModelPayment {
  readonly atNs: Nanos;
  /** From then on the account's balance and the exchange's lists show it. */
  readonly listedNs: Nanos;
  readonly rate: number;
  readonly priceTicks: Ticks;
  /** The account's position, which is all that the exchange knows. */
  readonly netLots: Lots;
}

/** The funding of a model exchange's contract. As at a real one, an account without a position gets no payment. */
export class ModelFunding {
  /** Oldest first, with those that are not listed yet. */
  readonly payments: ModelPayment[] = [];
  /** What the exchange lists: the account's total after each payment, and the public rates. */
  readonly charges: AccountCharge[] = [];
  readonly rates: FundingRate[] = [];
  readonly #account: ModelAccount;
  readonly #listed: Listed;

  constructor(account: ModelAccount, listed: Listed) {
    this.#account = account;
    this.#listed = listed;
  }

  /** A funding time has come. No payment is listed before an earlier one. */
  pay(rate: number, atNs: Nanos, listedNs = atNs): void {
    this.payments.push({ atNs, listedNs, rate, priceTicks: this.#account.bidTicks, netLots: this.#account.lots });
    this.list(atNs);
  }

  list(nowNs: Nanos): void {
    const { market } = this.#account.rules;
    for (const { atNs, listedNs, rate, priceTicks, netLots } of this.payments.slice(this.rates.length)) {
      if (listedNs > nowNs) return;
      this.rates.push({ market, atNs, rate, priceTicks });
      if (netLots === 0) continue;
      const paidUnits = Math.round(netLots * priceTicks * this.#listed.tickLotUnits * rate);
      this.#account.quoteUnits -= paidUnits;
      const units = (this.charges.at(-1)?.units ?? 0n) + BigInt(paidUnits);
      this.charges.push({ market, kind: "funding", units, atNs, isContinued: true });
    }
  }
}
