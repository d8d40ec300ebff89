import { NS_PER_SECOND } from "../../core/units.ts";
import type { Nanos, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { ContingentOrdersHost } from "./contingent-host.ts";
import { FreshStops } from "./fresh-stops.ts";
import type { Touch } from "./leg.ts";

/** No quote is doubted for longer. A real exchange's quote may also be this much older than its time says. */
const LAG_NS_MAX: Nanos = 2 * NS_PER_SECOND;

/**
 * Fills and quotes come by different streams, so a fill may arrive before the move that has caused it. The old quote must then
 * neither start a trail from a price that the position has never seen, nor fire the break-even stop that the fill has set.
 * Besides the stop of an entry that has just filled, no other stop waits for it.
 */
export class LaggingQuotes {
  readonly freshStops: FreshStops;
  readonly #host: ContingentOrdersHost;
  /** By market: a fill that the quotes do not show yet. */
  readonly #ahead = new Map<number, { readonly fill: VenueFill; readonly heardNs: Nanos }>();

  constructor(host: ContingentOrdersHost) {
    this.#host = host;
    this.freshStops = new FreshStops(host, LAG_NS_MAX);
  }

  onFill(fill: VenueFill): void {
    this.freshStops.onFill(fill);
    if (this.#isAhead(fill)) this.#ahead.set(fill.market, { fill, heardNs: this.#host.nowNs });
  }

  isLagging(market: number): boolean {
    return this.#ticksAhead(market) !== undefined;
  }

  holdsBack(order: ContingentOrder, leg: number): boolean {
    if (order.slice?.stop?.reason === "breakEven" && this.isLagging(order.market)) return true;
    return this.freshStops.holdsBack(order, order.legs[leg]);
  }

  /** The prices for a trail to follow: while the quotes lag, none that is better than the fill's. */
  forTrail(market: number, touch: Touch): Touch {
    const ticks = this.#ticksAhead(market);
    if (ticks === undefined) return touch;
    return { bidTicks: Math.min(touch.bidTicks, ticks), askTicks: touch.askTicks && Math.max(touch.askTicks, ticks) };
  }

  #ticksAhead(market: number): Ticks | undefined {
    const ahead = this.#ahead.get(market);
    if (ahead === undefined) return undefined;
    if (this.#host.nowNs < ahead.heardNs + LAG_NS_MAX && this.#isAhead(ahead.fill)) return ahead.fill.priceTicks;
    this.#ahead.delete(market);
    return undefined;
  }

  /** Nobody buys below the bid or sells above the ask, so such a quote is from before the fill or from after it. */
  #isAhead({ market, side, priceTicks, venueTimeNs }: VenueFill): boolean {
    const { references, rules } = this.#host.path.risk.desk;
    const { bidTicks, askTicks, updatedNs } = references[market];
    const isOutside = side === Side.buy ? priceTicks < bidTicks : askTicks > 0 && priceTicks > askTicks;
    const doubtNs = rules[market] === undefined ? 0 : LAG_NS_MAX;
    return isOutside && updatedNs - doubtNs < venueTimeNs;
  }
}
