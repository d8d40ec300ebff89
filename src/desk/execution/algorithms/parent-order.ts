import type { Lots, Nanos, Ticks } from "../../../core/units.ts";
import { Side } from "../../../model/side.ts";
import type { Target } from "./plan.ts";
import { durationOf, slicesOf, targetOf } from "./plan.ts";
import type { ExecutionReport } from "./shortfall.ts";
import { executionReport } from "./shortfall.ts";
import type { ParentPlan, ParentProgress } from "../../model/parent-plan.ts";

/** The consolidated view of its markets when a part is sent. */
export interface MarketView {
  readonly nowNs: Nanos;
  readonly bidTicks: Ticks;
  readonly askTicks: Ticks;
  /** Traded since the run's start. */
  readonly volumeLots: Lots;
}

export function progressFrom(view: MarketView): ParentProgress {
  const { nowNs, volumeLots } = view;
  return {
    beganNs: nowNs,
    beganVolumeLots: volumeLots,
    arrivalTicks: midTicks(view),
    filledLots: 0,
    filledTickLots: 0,
  };
}

/** A part of a parent order that is to be sent now. */
export interface Child {
  readonly qtyLots: Lots;
  /** Undefined for a market order. */
  readonly limitTicks: Ticks | undefined;
  /** Whether it rests in the book or takes liquidity. */
  readonly style: "rest" | "take";
}

/**
 * Decides which parts of a parent order are due. In each slice of its time one rests at the best price of its own side;
 * unfilled lots roll into the next slice's part, and in the last slice the rest is taken at the market.
 */
export class ParentOrder {
  readonly plan: ParentPlan;
  readonly #target: Target;
  readonly #slices: number;
  readonly #durationNs: Nanos;
  #progress: ParentProgress;
  /** The last mid that it has seen. */
  #midTicks: number;
  #takenSlice = -1;

  constructor(plan: ParentPlan, progress: ParentProgress) {
    this.plan = plan;
    this.#target = targetOf(plan.algorithm, plan.qtyLots);
    this.#slices = slicesOf(plan.algorithm);
    this.#durationNs = durationOf(plan.algorithm);
    this.#progress = progress;
    this.#midTicks = progress.arrivalTicks;
  }

  get progress(): ParentProgress {
    return this.#progress;
  }

  get filledLots(): Lots {
    return this.#progress.filledLots;
  }

  /** Nothing more is to be sent: all is filled, or the time is over. */
  isOver(nowNs: Nanos): boolean {
    const { qtyLots, expiresNs = Infinity } = this.plan;
    return this.filledLots >= qtyLots || nowNs >= expiresNs || this.#sliceAt(nowNs) >= this.#slices;
  }

  /** When the slice after that time begins, or the order expires. */
  nextSliceNs(nowNs: Nanos): Nanos {
    const { expiresNs = Infinity } = this.plan;
    const nextNs = this.#progress.beganNs + Math.ceil(((this.#sliceAt(nowNs) + 1) * this.#durationNs) / this.#slices);
    return nowNs < expiresNs ? Math.min(nextNs, expiresNs) : nextNs;
  }

  /**
   * The part that is to be sent now, if any.
   * @param openLots the open lots of parts in an unknown state, which count as filled
   */
  nextChild(view: MarketView, openLots: Lots): Child | undefined {
    const { plan, filledLots } = this;
    this.#look(view);
    if (this.isOver(view.nowNs)) return undefined;
    const slice = this.#sliceAt(view.nowNs);
    const marketLots = view.volumeLots - this.#progress.beganVolumeLots;
    const target = this.#target({ slice, filledLots, marketLots });
    const qtyLots = Math.min(target, plan.qtyLots) - filledLots - openLots;
    if (qtyLots <= 0) return undefined;
    const isLast = slice === this.#slices - 1;
    const near = plan.side === Side.buy ? view.bidTicks : view.askTicks;
    if (plan.takesOnly === true) {
      // A part that misses its limit would otherwise be repeated at every round trip.
      if (slice === this.#takenSlice && plan.algorithm.kind !== "sweep") return undefined;
      this.#takenSlice = slice;
    }
    if (isLast || plan.takesOnly === true || near === 0) return { qtyLots, limitTicks: plan.limitTicks, style: "take" };
    return { qtyLots, limitTicks: this.#within(near), style: "rest" };
  }

  onFill(lots: Lots, priceTicks: Ticks): void {
    const { filledLots, filledTickLots } = this.#progress;
    this.#progress = {
      ...this.#progress,
      filledLots: filledLots + lots,
      filledTickLots: filledTickLots + lots * priceTicks,
    };
  }

  report(view: MarketView): ExecutionReport {
    this.#look(view);
    return executionReport({
      side: this.plan.side,
      orderedLots: this.plan.qtyLots,
      ...this.#progress,
      endTicks: this.#midTicks,
    });
  }

  /** A side of the book may be empty when it begins or ends: the nearest mid counts then. */
  #look(view: MarketView): void {
    const mid = midTicks(view);
    if (mid === 0) return;
    this.#midTicks = mid;
    if (this.#progress.arrivalTicks === 0) this.#progress = { ...this.#progress, arrivalTicks: mid };
  }

  #sliceAt(nowNs: Nanos): number {
    return Math.floor(((nowNs - this.#progress.beganNs) * this.#slices) / this.#durationNs);
  }

  /** The price, or the order's limit where that is stricter. */
  #within(priceTicks: Ticks): Ticks {
    const { side, limitTicks } = this.plan;
    if (limitTicks === undefined) return priceTicks;
    return side === Side.buy ? Math.min(priceTicks, limitTicks) : Math.max(priceTicks, limitTicks);
  }
}

function midTicks({ bidTicks, askTicks }: MarketView): number {
  return bidTicks === 0 || askTicks === 0 ? 0 : (bidTicks + askTicks) / 2;
}
