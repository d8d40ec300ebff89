// The clock of a hedged pair whose legs are apart, for desks and for backtests on order books.
import { NS_PER_MILLISECOND, NS_PER_SECOND, type Nanos, type Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import {
  type ByLeg,
  type HedgeLeg,
  type HedgeStep,
  type HedgeTerms,
  hedgeStep,
  slippedTicks,
  unwindStep,
} from "./hedge.ts";

/** The pause after an attempt that has traded nothing. It doubles each time. */
const PAUSE_NS = 100 * NS_PER_MILLISECOND;
const PAUSE_NS_MAX = 2 * NS_PER_SECOND;
/** After a hedge has failed, a quote that came back at once would only be filled and unwound again. */
export const COOLING_NS = 10 * NS_PER_SECOND;

/** Lasts while the legs are apart by an order's worth. */
export class HedgeGap {
  /** From when `within` counts. */
  sinceNs: Nanos;
  /** When the next order may leave. */
  dueNs: Nanos = -Infinity;
  /** The leg whose last attempt has traded nothing, although its market was there. */
  failedLeg: HedgeStep["leg"] | undefined;
  /** The pause after the next attempt, if that trades nothing. */
  #pauseNs: Nanos = PAUSE_NS;
  /** The hedge's side, and the first best price that it has had. */
  #anchor: { readonly side: Side; readonly ticks: Ticks } | undefined;

  constructor(sinceNs: Nanos) {
    this.sinceNs = sinceNs;
  }

  /** The hedge's worst price. Slippage counts from its first best price, or from the present one if that is better. */
  limitTicks(side: Side, touchTicks: Ticks, terms: HedgeTerms): Ticks {
    if (this.#anchor?.side !== side) this.#anchor = { side, ticks: touchTicks };
    const better = side === Side.buy ? Math.min : Math.max;
    return slippedTicks(side, better(this.#anchor.ticks, touchTicks), terms);
  }

  onTraded(): void {
    this.#pauseNs = PAUSE_NS;
    this.failedLeg = undefined;
  }

  /** @param failedLeg undefined if an obstacle is to blame: once that is gone, the leg gets a fresh attempt */
  onNothingTraded(nowNs: Nanos, failedLeg: HedgeStep["leg"] | undefined): void {
    this.dueNs = nowNs + this.#pauseNs;
    this.#pauseNs = Math.min(2 * this.#pauseNs, PAUSE_NS_MAX);
    this.failedLeg = failedLeg;
  }

  /** The needed order does not leave, because it could not trade at its price. That takes no pause. */
  onPriceMissed(leg: HedgeStep["leg"]): void {
    this.failedLeg = leg;
  }

  /** What is late does not sit out a pause. */
  onLate(): void {
    this.dueNs = -Infinity;
    this.#pauseNs = PAUSE_NS;
  }
}

export interface PairState {
  /** Something other than the rule has reduced the hedge, and the lead has yet to follow. */
  readonly isUnwinding: boolean;
  /** The hedge must not grow, as during a flatten. */
  readonly mustNotOpen: boolean;
  readonly isLate: boolean;
  /** Whether each leg's market is there. */
  readonly canTrade: ByLeg<boolean>;
  readonly failedLeg: HedgeGap["failedLeg"];
}

/** The order that is to make the legs equal; undefined if they are. */
export function wantedStep(legs: ByLeg<HedgeLeg>, state: PairState): HedgeStep | undefined {
  const step = hedgeStep(legs);
  if (step?.opens === false) return step;
  if (state.isUnwinding) return unwindStep(legs);
  if (step === undefined) return undefined;
  if (state.mustNotOpen) return unwindStep(legs);
  // A late hedge is better than none, if the lead cannot get out.
  const isLeadStuck = !state.canTrade.lead || state.failedLeg === "lead";
  const hedges = !state.isLate || (isLeadStuck && state.canTrade.hedge);
  return hedges ? step : (unwindStep(legs) ?? step);
}
