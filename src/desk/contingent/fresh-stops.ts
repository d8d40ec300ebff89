import type { Nanos } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import type { ContingentOrder } from "../model/contingent-order.ts";
import type { Leg } from "../model/order-leg.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { ContingentOrdersHost } from "./contingent-host.ts";
import { isReached, type Touch } from "./leg.ts";

interface HeardFill {
  readonly fill: VenueFill;
  readonly heardNs: Nanos;
  /** The desk's quote when it heard of the fill. */
  readonly touch: Touch;
  /** The stop that has waited because of this fill. */
  waiting?: Leg;
  /** Whether a later quote has been clear of that stop, so that the quotes have caught up. */
  isShown?: boolean;
}

/**
 * In a fast market, a real exchange may report an entry's fill before the move that led to it. The entry's stop can then lie
 * between the old quote and the fill. That stop waits briefly for a newer quote, unless the price gets worse than the old one.
 */
export class FreshStops {
  readonly #host: ContingentOrdersHost;
  readonly #waitNs: Nanos;
  readonly #byMarket = new Map<number, HeardFill>();

  constructor(host: ContingentOrdersHost, waitNs: Nanos) {
    this.#host = host;
    this.#waitNs = waitNs;
  }

  onFill(fill: VenueFill): void {
    const { nowNs, path } = this.#host;
    const { references, rules } = path.risk.desk;
    if (rules[fill.market] === undefined) return;
    // A series of fills must not renew a stop's wait before the stop has had time to fire.
    const last = this.#byMarket.get(fill.market);
    if (last?.waiting !== undefined && last.isShown !== true && nowNs < last.heardNs + 2 * this.#waitNs) return;
    const { bidTicks, askTicks } = references[fill.market];
    this.#byMarket.set(fill.market, { fill, heardNs: nowNs, touch: { bidTicks, askTicks } });
  }

  onQuote(market: number, touch: Touch): void {
    const last = this.#byMarket.get(market);
    if (last?.waiting !== undefined && !isReached(last.waiting, touch)) last.isShown = true;
  }

  /** Whether a leg that has been reached must wait. */
  holdsBack({ isExit, market }: ContingentOrder, leg: Leg): boolean {
    const last = this.#byMarket.get(market);
    if (!isExit || last === undefined || last.isShown === true) return false;
    if (this.#host.nowNs >= last.heardNs + this.#waitNs || !isBetween(leg, last)) return false;
    const { bidTicks, askTicks } = this.#host.path.risk.desk.references[market];
    const isWorse = leg.side === Side.sell ? bidTicks < last.touch.bidTicks : askTicks > last.touch.askTicks;
    if (isWorse) return false;
    last.waiting = leg;
    return true;
  }
}

/** Whether the old quote reaches a stop that the price of its entry does not. */
function isBetween(stop: Leg, { fill, touch }: HeardFill): boolean {
  const atFill = { bidTicks: fill.priceTicks, askTicks: fill.priceTicks };
  return stop.side !== fill.side && isReached(stop, touch) && !isReached(stop, atFill);
}
