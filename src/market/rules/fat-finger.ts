import { assert } from "../../core/assert.ts";
import type { Lots } from "../../core/units.ts";
import { CommandWord } from "../../model/command.ts";
import { Reason } from "../../model/reason.ts";
import { RecordKind } from "../../model/record.ts";
import { ReportWord } from "../../model/report.ts";
import type { OrderBounds } from "./order-bounds.ts";
import type { RuleSite, VenueRule } from "./rule.ts";
import { roundDown } from "../../core/nearly-whole.ts";

const { qtyLots: QTY_LOTS } = CommandWord;
const { qtyLots: REPORT_QTY_LOTS } = ReportWord;
const { orderAccepted: ACCEPTED } = RecordKind;
const { none: NONE, fatFinger: FAT_FINGER } = Reason;

export interface FatFingerOptions {
  /** Largest order, as a multiple of the average size. */
  readonly timesAverage: number;
  /** Number of accepted orders, of all owners, over which the average is taken. */
  readonly orders: number;
}

/**
 * Refuses an order that is far larger than those before it, as a probable typing error. Accepts everything until
 * there are enough orders for the average.
 */
export class FatFinger implements VenueRule {
  declare private readonly timesAverage: number;
  declare private readonly bounds: OrderBounds;
  /** Ring of the last orders' sizes, and their sum, in integers so that it never drifts. */
  declare private readonly sizes: Int32Array;
  private next = 0;
  private sum = 0;
  /** Number of sizes still needed before anything is refused. */
  private missing = 0;
  /** The smallest sum for which the bounds given by `narrow` are still safe. */
  private promisedSum = 0;

  constructor({ timesAverage, orders }: FatFingerOptions, { bounds }: Pick<RuleSite, "bounds">) {
    assert(timesAverage >= 1 && orders >= 1, "an order of the average size passes");
    this.timesAverage = timesAverage;
    this.bounds = bounds;
    this.sizes = new Int32Array(orders);
    this.missing = orders;
  }

  admit(words: Int32Array, _doubles: Float64Array, at: number): number {
    return words[at | QTY_LOTS] > this.lotsMax() ? FAT_FINGER : NONE;
  }

  /** The average moves with every order, so the bounds use only half of the largest size. */
  narrow(bounds: OrderBounds): void {
    bounds.lotsMax = Math.min(bounds.lotsMax, Math.floor(this.lotsMax() / 2));
    this.promisedSum = this.sum / 2;
  }

  onOrder(words: Int32Array, _doubles: Float64Array, at: number): void {
    if (words[at] === ACCEPTED) this.take(words[at | REPORT_QTY_LOTS]);
  }

  /** Adds the size of an accepted order. */
  take(lots: Lots): void {
    const { sizes, next } = this;
    const sum = this.sum + lots - sizes[next];
    sizes[next] = lots;
    this.sum = sum;
    this.next = next + 1 === sizes.length ? 0 : next + 1;
    const { missing } = this;
    if (missing > 0) this.missing = missing - 1;
    if (missing === 1 || sum < this.promisedSum) this.bounds.isStale = true;
  }

  /** The largest accepted size. */
  private lotsMax(): Lots {
    return this.missing > 0 ? Infinity : roundDown((this.timesAverage * this.sum) / this.sizes.length);
  }
}
