import { sum } from "../../../core/statistics/descriptive.ts";
import type { Nanos, Units } from "../../../core/units.ts";
import type { DeskObserver } from "../../../desk/model/desk-observer.ts";
import { hedgeStep } from "../../../desk/model/hedge.ts";
import type { IntentOutcome } from "../../../desk/model/intent-outcome.ts";
import type { MarketEvent } from "../../../desk/model/market-event.ts";
import { isQuote } from "../../../desk/model/order-label.ts";
import type { OrderRecord, ReplaceOutcome } from "../../../desk/model/order-record.ts";
import { midHalfTicks } from "../../../desk/model/reference.ts";
import { mayRest } from "../../../desk/model/right-of-way.ts";
import { sumOfFees, type VenueFill } from "../../../desk/model/venue-fill.ts";
import { legsOf } from "../../../desk/risk/pair-risk.ts";
import { Side } from "../../../model/side.ts";
import type { Desk } from "../../../desk-host/desk.ts";
import { watchFills } from "../../events/desk-fills.ts";
import { type BookedAmounts, makerParts, type MeteredMarket, valuationOf } from "../maker/maker-parts.ts";
import { type MakerReading, readByAgents } from "../maker/maker-result.ts";
import { MarketMeter, type MeterState } from "../maker/market-meter.ts";
import { namesOf } from "../../../agents/find-markets.ts";

/** Feeds the maker's report from a desk, in a simulation, on paper or live. It counts all agents and the house together. */
export class DeskMeter implements DeskObserver {
  readonly #desk: Desk;
  /** Both by market. */
  readonly #names: readonly string[];
  readonly #meters: readonly MarketMeter[];
  #hasPassiveFills: boolean;
  #hasReadBooks: boolean;

  /** @param earlier what the desk's last process has saved */
  constructor(desk: Desk, earlier?: MakerReading) {
    this.#desk = desk;
    this.#names = namesOf(desk.options.markets);
    this.#meters = this.#names.map((_, market) => new MarketMeter(this.#nowNs, this.#savedState(market, earlier)));
    this.#hasPassiveFills = earlier?.markets.some(({ state }) => state.sums.passiveFills > 0) === true;
    this.#hasReadBooks = earlier?.reads === "books";
    this.#catchUp();
    desk.observers.add(this);
    watchFills(desk, (fill, _agent, cause) => this.#onBooked(fill, cause));
  }

  /** If false, a reading is of no use yet. */
  get mayBeMaker(): boolean {
    return this.#hasPassiveFills || this.#reads() === "books";
  }

  /** Mids and fills both go by the venue's time, so that a slow feed does not shift one against the other. */
  onMarketEvent({ market, eventNs, receiveNs }: MarketEvent): void {
    const reference = this.#desk.path.risk.desk.references[market];
    this.#meters[market].onMid(Math.min(eventNs, receiveNs), reference.isDegraded ? 0 : midHalfTicks(reference));
  }

  onFeedState(market: number, isDegraded: boolean): void {
    this.#meters[market].onMid(
      this.#nowNs,
      isDegraded ? 0 : midHalfTicks(this.#desk.path.risk.desk.references[market]),
    );
  }

  onDecided(_intent: unknown, outcome: IntentOutcome): void {
    if (outcome.kind !== "denied") this.#meters[outcome.order.plan.market].onOrder(this.#nowNs);
  }

  onAccepted({ plan, closedNs }: OrderRecord): void {
    const isInBook = mayRest(plan) && plan.stop === undefined && closedNs === Infinity;
    if (isInBook) this.#meters[plan.market].onResting(this.#nowNs, plan.number, plan.side, plan.qtyLots);
  }

  onReplaced(order: OrderRecord, outcome: ReplaceOutcome): void {
    if (outcome !== "replaced") return;
    const { plan, filledLots } = order;
    if (!isQuote(plan)) return this.onAccepted(order);
    this.#meters[plan.market].onMoved(this.#nowNs, plan.number, plan.side, Math.max(0, plan.qtyLots - filledLots));
  }

  onFinal({ plan, status }: OrderRecord): void {
    const meter = this.#meters[plan.market];
    if (status === "canceled") meter.onCanceled(this.#nowNs, plan.number);
    else meter.onEnded(this.#nowNs, plan.number);
  }

  onValued(): void {
    this.#catchUp();
    this.#comparePairs();
  }

  /** @param impact the part of the desk's profit that the report leaves out as its own impact on a twin */
  read(nowNs: Nanos, impact?: { readonly market: number | undefined; readonly units: Units }): MakerReading {
    const { listing, valuation } = this.#desk.path.risk.desk;
    this.#catchUp();
    const markets = listing.markets.map(({ listed }, market): MeteredMarket => {
      const converted = valuation.unitsOf(listed.quoteAsset, listed.tickLotUnits);
      const tickLotUnits = Number.isFinite(converted) ? converted : 0;
      const state = this.#meters[market].stateAt(nowNs);
      const impactUnits = market === impact?.market ? impact.units : 0;
      return {
        name: this.#names[market],
        tick: Number(listed.instrument.tick.text),
        lot: Number(listed.instrument.lot.text),
        tickLotUnits,
        state,
        valuationUnits: this.#valuation(market, state) * tickLotUnits - impactUnits,
      };
    });
    return {
      reads: this.#reads(),
      decimals: this.#decimals,
      units: makerParts(markets, this.#booked(impact?.units ?? 0)),
      markets,
    };
  }

  get #nowNs(): Nanos {
    return this.#desk.context?.nowNs ?? 0;
  }

  get #decimals(): number {
    const { listing, reportingAsset } = this.#desk.options;
    return listing.assets.assets[reportingAsset].decimals;
  }

  /** Sums in other ticks, lots or units cannot be continued. What they held then shows as unmeasured. */
  #savedState(market: number, earlier: MakerReading | undefined): MeterState | undefined {
    const { tick, lot } = this.#desk.options.listing.markets[market].listed.instrument;
    const saved = earlier?.markets.find(({ name }) => name === this.#names[market]);
    const isAlike = saved?.tick === Number(tick.text) && saved.lot === Number(lot.text);
    return isAlike && earlier?.decimals === this.#decimals ? saved.state : undefined;
  }

  /** A maker stays one while its strategy is starting anew. */
  #reads(): MakerReading["reads"] {
    const reads = this.#hasReadBooks ? "books" : readByAgents(this.#desk.agents.members);
    this.#hasReadBooks = reads === "books";
    return reads;
  }

  #onBooked(fill: VenueFill, cause: string | undefined): void {
    if (fill.isOfOthers === true) return;
    const { priceTicks } = fill;
    const meter = this.#meters[fill.market];
    const lots = fill.side === Side.buy ? fill.qtyLots : 0 - fill.qtyLots;
    // Any other cause is a transfer, which leaves the desk's position as it is.
    if (cause === "fee" || cause === "holds" || cause === "split") meter.hold(this.#nowNs, lots, priceTicks);
    else if (cause === undefined) {
      const isPassive = fill.liquidity === "maker";
      const feeUnits = sumOfFees(fill, (fee) => this.#worth(fee.feeAsset, fee.feeUnits));
      const timeNs = Math.min(fill.venueTimeNs, this.#nowNs);
      meter.onFill(this.#nowNs, { timeNs, lots, priceTicks, isPassive, feeUnits });
      this.#hasPassiveFills ||= isPassive;
    }
    this.#comparePairs();
  }

  #catchUp(): void {
    for (const [market, position] of this.#desk.path.portfolio.positions.entries()) {
      const cashTickLots = position.cashUnits / BigInt(position.listed.tickLotUnits);
      const priceTicks = Math.round(position.averageTicks);
      this.#meters[market].catchUp(this.#nowNs, { lots: position.lots, cashTickLots, priceTicks });
    }
  }

  #comparePairs(): void {
    const risk = this.#desk.path.risk.desk;
    const pairs = [...risk.hedges.all];
    for (const { lead, hedge } of pairs) {
      this.#meters[lead].leg = "lead";
      this.#meters[hedge].leg ??= "hedge";
    }
    for (const [market, meter] of this.#meters.entries()) {
      if (meter.leg !== "lead") continue;
      const isApart = pairs.some((pair) => pair.lead === market && hedgeStep(legsOf(risk, pair)) !== undefined);
      meter.setUnhedged(this.#nowNs, isApart);
    }
  }

  /** Each agent's position counts at its own exit price, or at its cost until there is one. */
  #valuation(market: number, state: MeterState): number {
    const { equity, path } = this.#desk;
    const [bidTicks, askTicks] = equity.exitTicksOf(market);
    const positions = path.portfolio.subAccounts.map((account) => account.positions[market]);
    return sum(
      positions.map(({ lots, averageTicks }) =>
        valuationOf(state, lots, (lots > 0 ? bidTicks : askTicks) || averageTicks),
      ),
    );
  }

  #booked(impactUnits: Units): BookedAmounts {
    const { equity, path } = this.#desk;
    const worthOf = (amounts: Iterable<readonly [number, bigint]>): Units =>
      sum(Array.from(amounts, ([asset, units]) => this.#worth(asset, Number(units))));
    const booked = { profit: 0 - impactUnits, netFees: 0, funding: 0, other: 0, rounding: 0 };
    for (const [agent, account] of path.portfolio.subAccounts.entries()) {
      booked.profit += equity.profitOf(agent);
      booked.netFees += worthOf(account.fees);
      booked.funding += worthOf(account.funding);
      booked.other += worthOf(account.delisted) - equity.expensesOf(agent);
      // Each position is converted to the reporting asset by itself.
      booked.rounding += account.positions.filter(({ hasTraded }) => hasTraded).length / 2;
    }
    return booked;
  }

  #worth(asset: number, units: Units): Units {
    return this.#desk.path.risk.desk.valuation.worthOf(asset, units) ?? 0;
  }
}
