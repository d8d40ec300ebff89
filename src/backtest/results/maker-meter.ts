import type { Market } from "../../agents/market.ts";
import type { OrderEvent } from "../../agents/port.ts";
import { powerOfTen, stepsPerUnit } from "../../core/decimal.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { isQuote } from "../../desk/model/order-label.ts";
import { mayRest } from "../../desk/model/right-of-way.ts";
import { type MeteredMarket, valuationOf } from "../../results/performance/maker/maker-parts.ts";
import { MarketMeter } from "../../results/performance/maker/market-meter.ts";
import { type BarFill, type BarOrder, signOf } from "../bars/bar-order.ts";
import type { MarginAccount } from "../bars/margin-account.ts";

interface MeteredDesk {
  readonly market: Market;
  readonly account: MarginAccount;
  readonly nowNs: Nanos;
}

/** Feeds the maker's report from one market of a backtest on a book. */
export class MakerMeter {
  readonly #desk: MeteredDesk;
  readonly #meter: MarketMeter;
  /** The finest of the account's markets. */
  readonly decimals: number;

  constructor(desk: MeteredDesk, decimals: number) {
    this.#desk = desk;
    this.#meter = new MarketMeter(desk.nowNs);
    this.decimals = decimals;
  }

  /** @param halfTicks bid plus ask; 0 while there is no mid */
  onMid(nowNs: Nanos, halfTicks: number): void {
    this.#meter.onMid(nowNs, halfTicks);
  }

  hold(lots: Lots, priceTicks: Ticks): void {
    this.#meter.hold(this.#desk.nowNs, lots, priceTicks);
  }

  onSent(): void {
    this.#meter.onOrder(this.#desk.nowNs);
  }

  onOrder(order: BarOrder, status: OrderEvent["status"]): void {
    const { nowNs } = this.#desk;
    const { side, triggerTicks } = order.legs[0];
    const entersBook = (status === "accepted" || status === "replaced") && triggerTicks === undefined;
    if (order.state === "done" && status === "canceled") this.#meter.onCanceled(nowNs, order);
    else if (order.state === "done") this.#meter.onEnded(nowNs, order);
    else if (status === "replaced" && isQuote(order.request)) this.#meter.onMoved(nowNs, order, side, order.leavesLots);
    else if (entersBook && !order.isExit && mayRest(order.request))
      this.#meter.onResting(nowNs, order, side, order.leavesLots);
  }

  onFill({ order, side, qtyLots, priceTicks, liquidity, feeUnits }: BarFill): void {
    const { nowNs } = this.#desk;
    this.#meter.onFill(nowNs, {
      timeNs: nowNs,
      lots: signOf(side) * qtyLots,
      priceTicks,
      isPassive: liquidity === "maker",
      feeUnits: Math.round(feeUnits * this.#rate),
    });
    if (order?.leavesLots === 0) this.#meter.onEnded(nowNs, order);
  }

  setLeg(leg: MarketMeter["leg"]): void {
    this.#meter.leg = leg;
  }

  setUnhedged(isUnhedged: boolean): void {
    this.#meter.setUnhedged(this.#desk.nowNs, isUnhedged);
  }

  /** @param price at which the profit values the position */
  marketAt(endNs: Nanos, name: string, price: number): MeteredMarket {
    const { instrument } = this.#desk.market;
    const { tick, lot } = instrument;
    const tickLotUnits = instrument.tickLotUnits * this.#rate;
    const state = this.#meter.stateAt(endNs);
    const priceTicks = Math.round(2 * price * stepsPerUnit(tick)) / 2;
    const valuationUnits = valuationOf(state, state.sums.lots, priceTicks) * tickLotUnits;
    return { name, tick: Number(tick.text), lot: Number(lot.text), tickLotUnits, state, valuationUnits };
  }

  /** The account's units for one of the market's. */
  get #rate(): number {
    const { account, market } = this.#desk;
    return account.rate * powerOfTen(this.decimals - market.instrument.quoteDecimals);
  }
}
