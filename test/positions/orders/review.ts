import type { Ledger } from "./ledger.ts";
import type { OrderLife } from "./order-life.ts";
import type { OrderStep } from "./order-steps.ts";
import type { Records, SentOrder } from "./records.ts";

/** A step, and all that is known at a close after it. */
export class Review {
  readonly step: OrderStep;
  readonly ledger: Ledger;
  readonly records: Records;
  /** Those that the market has had in this step, the present one last. */
  readonly bids: readonly number[];
  readonly isHalted: boolean;
  /** A strategy sees a flatten in its holding, and hears of no fill. */
  readonly isFlattened: boolean;
  readonly #before: Before;

  constructor(step: OrderStep, ledger: Ledger, records: Records, before: Before) {
    this.step = step;
    this.ledger = ledger;
    this.records = records;
    this.bids = records.bids.slice(before.bids - 1).map(({ ticks }) => ticks);
    this.isHalted = step.acts.some((act) => "operator" in act);
    this.isFlattened = step.acts.some((act) => "operator" in act && act.operator === "flatten");
    this.#before = before;
  }

  get bidTicks(): number {
    return this.bids[this.bids.length - 1];
  }

  /** Whether the step is one close's calls, with nothing in their way. */
  get isQuiet(): boolean {
    const { acts, trouble } = this.step;
    const isUntroubled = (trouble === undefined || trouble === "otherSuspended") && !this.hasAlert("orderUnknown");
    return isUntroubled && acts.length === 1 && "calls" in acts[0] && !this.ledger.spell.isNearLimit;
  }

  get hasCrashed(): boolean {
    return typeof this.step.trouble === "object" || this.step.acts.some((act) => "restart" in act);
  }

  get resting(): SentOrder[] {
    return this.records.sent.filter(({ restingLots }) => restingLots > 0);
  }

  /** An alert that is not over yet is not raised again. */
  hasAlert(name: string): boolean {
    const { raised, firing } = this.records;
    return [...raised.slice(this.#before.raised), ...this.#before.firing, ...firing].includes(name);
  }

  /** The exchange's records of a limit order. An earlier market order may have had the same price as its worst. */
  sentFor(life: OrderLife): SentOrder[] {
    return this.records.sent.filter(
      (sent) => !sent.isStop && sent.atMs >= life.calledMs && sent.side === life.side && life.hadPrice(sent.priceTicks),
    );
  }

  /** When an order was called for, or last left the book. Its bounds as a late entry count from then. */
  keptSinceMs(life: OrderLife, nowMs: number): number {
    const cancels = this.sentFor(life).map(({ canceledMs }) => (canceledMs <= nowMs ? canceledMs : 0));
    return Math.max(life.calledMs, ...cancels);
  }

  /** Whether one of an order's recent prices has reached the other side of the book in this step. */
  hasCrossed(life: OrderLife): boolean {
    return life.recent.some(({ priceTicks }) => this.bids.some((bid) => crosses(life.sign, priceTicks, bid)));
  }
}

/** How long the records were when the step began, and the alerts of that time. */
export interface Before {
  readonly bids: number;
  readonly raised: number;
  readonly firing: readonly string[];
}

export function crosses(sign: number, priceTicks: number | undefined, bidTicks: number): boolean {
  if (priceTicks === undefined) return true;
  return sign > 0 ? priceTicks > bidTicks : priceTicks <= bidTicks;
}

export function sumOf<Item>(items: Iterable<Item>, amountOf: (item: Item) => number): number {
  let sum = 0;
  for (const item of items) sum += amountOf(item);
  return sum;
}
