import { assert } from "../../core/assert.ts";
import type { Nanos } from "../../core/units.ts";
import { Reason } from "../../model/reason.ts";
import { FEE_ACCOUNT } from "../ledger.ts";
import type { RuleSite, VenueRule } from "./rule.ts";

const MILLIONTHS = 1_000_000n;

export interface FundingOptions {
  /** Interval between payments, counted from the run's start. */
  readonly everyNs: Nanos;
  /** What longs pay shorts, in millionths of the position's value; at a negative rate shorts pay longs. */
  readonly rateMillionths: number;
  /** Scheduled rate changes, in order of time. */
  readonly changes: readonly { readonly fromNs: Nanos; readonly rateMillionths: number }[];
}

/**
 * Funding of perpetual contracts: long and short holders pay each other at the last price. An owner pays at most its
 * free money. If the long and short positions differ, the receivers share what was paid, and the venue keeps the
 * rest.
 */
export class Funding implements VenueRule {
  nextWakeNs: Nanos;
  declare private readonly options: FundingOptions;
  declare private readonly site: RuleSite;

  constructor(options: FundingOptions, site: RuleSite) {
    assert(options.everyNs > 0, "funding is paid at intervals");
    this.options = options;
    this.site = site;
    this.nextWakeNs = options.everyNs;
  }

  wake(nowNs: Nanos): void {
    const { everyNs } = this.options;
    this.nextWakeNs = (Math.floor(nowNs / everyNs) + 1) * everyNs;
    const { site } = this;
    const rateMillionths = rateMillionthsAt(this.options, nowNs);
    const receivers: { readonly owner: number; readonly units: bigint }[] = [];
    let paid = 0n;
    let wanted = 0n;
    for (let owner = FEE_ACCOUNT + 1; owner < site.ledger.accountCount; owner++) {
      const units = this.dueOf(owner, rateMillionths);
      if (units > 0n) paid += BigInt(site.charge(owner, Number(units), Reason.funding));
      if (units >= 0n) continue;
      wanted -= units;
      receivers.push({ owner, units: -units });
    }
    for (const { owner, units } of receivers) {
      const share = wanted <= paid ? units : (units * paid) / wanted;
      site.pay(owner, Number(share), Reason.funding);
    }
  }

  /**
   * What an owner pays for its position; negative if it receives. Uses bigint, since this runs only a few times a
   * day.
   */
  private dueOf(owner: number, rateMillionths: number): bigint {
    const { book, listed } = this.site;
    const value = BigInt(book.position(owner)) * BigInt(book.lastPriceTicks) * BigInt(listed.tickLotUnits);
    return (value * BigInt(rateMillionths)) / MILLIONTHS;
  }
}

export function rateMillionthsAt({ rateMillionths, changes }: FundingOptions, timeNs: Nanos): number {
  return changes.findLast(({ fromNs }) => fromNs <= timeNs)?.rateMillionths ?? rateMillionths;
}
