import type { Market } from "../agents/market.ts";
import type { OrderEvent } from "../agents/port.ts";
import { powerOfTen } from "../core/decimal.ts";
import type { Lots, Nanos, Ticks } from "../core/units.ts";
import { mayRest } from "../desk/model/right-of-way.ts";
import type { MeteredMarket } from "../runs/performance/maker/maker-parts.ts";
import { MarketMeter } from "../runs/performance/maker/market-meter.ts";
import { type BarFill, type BarOrder, signOf } from "./bars/bar-order.ts";
import type { MarginAccount } from "./bars/margin-account.ts";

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
    if (order.state === "done") this.#meter.onEnded(nowNs, order);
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

  marketAt(endNs: Nanos, name: string): MeteredMarket {
    const { lot, tick, tickLotUnits } = this.#desk.market.instrument;
    const state = this.#meter.stateAt(endNs);
    return { name, tick: Number(tick.text), lot: Number(lot.text), tickLotUnits: tickLotUnits * this.#rate, state };
  }

  /** The account's units for one of the market's. */
  get #rate(): number {
    const { account, market } = this.#desk;
    return account.rate * powerOfTen(this.decimals - market.instrument.quoteDecimals);
  }
}
