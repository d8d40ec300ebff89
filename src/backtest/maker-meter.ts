import { powerOfTen, stepsPerUnit } from "../core/decimal.ts";
import { sum } from "../core/statistics/descriptive.ts";
import type { Lots, Nanos, Ticks } from "../core/units.ts";
import type { OrderEvent } from "../agents/port.ts";
import { mayRest } from "../desk/model/right-of-way.ts";
import { makerParts, type MeteredMarket, valuationUnits } from "../runs/performance/maker/maker-parts.ts";
import { type MakerTrack, readByAgents } from "../runs/performance/maker/maker-result.ts";
import { MarketMeter } from "../runs/performance/maker/market-meter.ts";
import { netProfit } from "../runs/performance/performance.ts";
import type { TrackRecord } from "../runs/performance/track-record.ts";
import { type BarFill, type BarOrder, signOf } from "./bars/bar-order.ts";
import type { Sleeve } from "./sleeve.ts";

/** Feeds the maker's report from one market of a backtest on a book. */
export class MakerMeter {
  readonly #sleeve: Sleeve;
  readonly #meter: MarketMeter;
  /** The finest of the account's markets. */
  readonly decimals: number;

  static attach(sleeves: readonly Sleeve[]): void {
    const decimals = Math.max(...sleeves.map(({ desk }) => desk.market.instrument.quoteDecimals));
    for (const sleeve of sleeves) sleeve.desk.meter = new MakerMeter(sleeve, decimals);
  }

  private constructor(sleeve: Sleeve, decimals: number) {
    this.#sleeve = sleeve;
    this.#meter = new MarketMeter(sleeve.desk.nowNs);
    this.decimals = decimals;
  }

  /** @param halfTicks bid plus ask; 0 while there is no mid */
  onMid(nowNs: Nanos, halfTicks: number): void {
    this.#meter.onMid(nowNs, halfTicks);
  }

  hold(lots: Lots, priceTicks: Ticks): void {
    this.#meter.hold(this.#sleeve.desk.nowNs, lots, priceTicks);
  }

  onSent(): void {
    this.#meter.onOrder(this.#sleeve.desk.nowNs);
  }

  onOrder(order: BarOrder, status: OrderEvent["status"]): void {
    const { nowNs } = this.#sleeve.desk;
    const { side, triggerTicks } = order.legs[0];
    const entersBook = (status === "accepted" || status === "replaced") && triggerTicks === undefined;
    if (order.state === "done") this.#meter.onEnded(nowNs, order);
    else if (entersBook && !order.isExit && mayRest(order.request))
      this.#meter.onResting(nowNs, order, side, order.leavesLots);
  }

  onFill({ order, side, qtyLots, priceTicks, liquidity, feeUnits }: BarFill): void {
    const { nowNs } = this.#sleeve.desk;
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
    this.#meter.setUnhedged(this.#sleeve.desk.nowNs, isUnhedged);
  }

  marketAt(endNs: Nanos): MeteredMarket {
    const { desk, terms } = this.#sleeve;
    const { lot, tickLotUnits } = desk.market.instrument;
    const state = this.#meter.stateAt(endNs);
    return { name: terms.bars.symbol, lot: Number(lot.text), tickLotUnits: tickLotUnits * this.#rate, state };
  }

  /** The account's units for one of the market's. */
  get #rate(): number {
    const { account, market } = this.#sleeve.desk;
    return account.rate * powerOfTen(this.decimals - market.instrument.quoteDecimals);
  }
}

interface Ending {
  readonly record: TrackRecord;
  readonly originMs: number;
  /** By symbol: the price at which the profit values a position. */
  readonly marks: ReadonlyMap<string, { readonly price: number }>;
}

/** Undefined without meters. */
export function makerTrackOf(sleeves: readonly Sleeve[], { record, originMs, marks }: Ending): MakerTrack | undefined {
  const meters = sleeves.flatMap(({ desk }) => desk.meter ?? []);
  if (meters.length === 0) return undefined;
  const [{ decimals }] = meters;
  const scale = powerOfTen(decimals);
  const endNs = Math.max(...sleeves.map(({ desk }) => desk.nowNs));
  const markets = meters.map((meter) => meter.marketAt(endNs));
  const valuations = markets.map((market, at) => {
    const { lots } = market.state.sums;
    const ticks = (marks.get(market.name)?.price ?? 0) * stepsPerUnit(sleeves[at].desk.market.instrument.tick);
    return lots === 0 ? 0 : valuationUnits(market, lots, Math.round(2 * ticks) / 2);
  });
  const { funding, borrow, model } = record.costs;
  const dividends = sum([...record.trades, ...record.openTrades].map((trade) => trade.dividends ?? 0));
  const units = makerParts(markets, {
    profit: netProfit(record) * scale,
    netFees: sum(markets.map(({ state }) => state.sums.feeUnits - state.sums.rebateUnits)),
    funding: 0 - funding * scale,
    valuation: sum(valuations),
    other: ((record.interest ?? 0) + dividends - borrow - model) * scale,
    // The record's equity is a float, to which each market adds.
    rounding: (markets.length + 1) * Number.EPSILON * record.startingCash * scale,
  });
  return { reads: readByAgents(sleeves.map(({ host }) => host.agent)), decimals, units, markets, originMs };
}
