import { Listeners } from "../../core/listeners.ts";
import { type Lots, type Nanos, NS_PER_SECOND, type Ticks } from "../../core/units.ts";
import type { Orders } from "../execution/orders.ts";
import { partiesOf, type Transfer } from "../model/entries/ensemble-entry.ts";
import type { ChargeEntry, FeeInKind, FundingOffset, ProvisionalFill } from "../model/entries/portfolio-entry.ts";
import type { FillOutcome } from "../model/fill-outcome.ts";
import type { OrderPlan, OrderRecord } from "../model/order-record.ts";
import { HOUSE } from "../model/roster.ts";
import type { FundingShare } from "../model/funding.ts";
import { reversalOf } from "../model/venue-fill.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { FinalityEvent } from "../model/venue-port.ts";
import type { Portfolio } from "../portfolio/portfolio.ts";
import { hasBothSides } from "../portfolio/past-holdings.ts";
import { PositionHistory } from "../portfolio/position-history.ts";
import type { RiskEngine } from "../risk/risk-engine.ts";
import { GivenUpOrders } from "./given-up-orders.ts";

/** An exchange may stamp a rate this much later than the payment that it belongs to. */
const STAMP_ERROR_NS = 2 * NS_PER_SECOND;

export interface BookkeepingOptions {
  readonly risk: RiskEngine;
  readonly portfolio: Portfolio;
  readonly orders: Orders;
  /** The leader's clock. Whoever follows a journal passes each entry's time instead. */
  readonly nowNs: () => Nanos;
}

/** An agent's position has changed, for whatever reason. */
export interface PositionChange {
  readonly agent: number;
  readonly market: number;
  readonly qtyLots: Lots;
  readonly priceTicks: Ticks;
  /** The desk's order that has filled, if any. */
  readonly order: OrderPlan | undefined;
  /** The number of the purchase whose fee has taken these lots, if any. */
  readonly feeOf?: number | undefined;
  /** Whether the lots have gone as a fee or as dust, and not in a trade. */
  readonly isCrumb?: boolean | undefined;
}

/**
 * Books orders, fills and money in the portfolio and the risk stage together. A leader and its standby both use it, so
 * that their states match.
 */
export class Bookkeeping {
  readonly positionListeners = new Listeners<(change: PositionChange) => void>();
  readonly history: PositionHistory;
  readonly givenUp: GivenUpOrders;
  readonly #options: BookkeepingOptions;
  /** Finished orders whose fills may still be reported, oldest first. */
  readonly #done: OrderRecord[] = [];

  constructor(options: BookkeepingOptions) {
    this.#options = options;
    this.history = new PositionHistory(options.portfolio);
    this.givenUp = new GivenUpOrders(options.risk.desk);
  }

  /** Orders that are done and not forgotten, in the order of their ends. */
  get done(): readonly OrderRecord[] {
    return this.#done;
  }

  expect(order: OrderRecord): void {
    expectFills(this.#options.portfolio, order);
  }

  book(fill: VenueFill, order: number | undefined): FillOutcome {
    const { risk, portfolio } = this.#options;
    const outcome = portfolio.bookFill(fill);
    if (outcome.kind !== "booked") return outcome;
    if (fill.isOfOthers === true) {
      this.#reportFunds(fill);
      return outcome;
    }
    const { market, side, qtyLots } = fill;
    this.history.onFill(fill, outcome.subAccount);
    risk.onFill(order ?? 0, outcome.subAccount, market, side, qtyLots);
    this.#reportFunds(fill);
    this.#tell(outcome.subAccount, fill, this.#options.orders.of(fill.clientOrderId)?.plan);
    return outcome;
  }

  /** Makes a provisional fill final, or reverts it. @returns the booked fill that was reverted, if any */
  resolve(event: FinalityEvent): ProvisionalFill | undefined {
    const reverted = this.#options.portfolio.resolve(event);
    if (reverted === undefined) return undefined;
    const reversal = reversalOf(reverted.fill);
    const { market, side, qtyLots } = reversal;
    this.history.onFill(reversal, reverted.subAccount);
    this.#options.risk.onFill(0, reverted.subAccount, market, side, qtyLots);
    this.#reportFunds(reverted.fill);
    this.#tell(reverted.subAccount, reverted.fill);
    return reverted;
  }

  /** Books a quarantined fill for a sub-account. @returns whether there was such a fill */
  claim(quarantined: number, subAccount: number): boolean {
    const { risk, portfolio } = this.#options;
    const fill = portfolio.claim(quarantined, subAccount);
    if (fill === undefined) return false;
    this.history.onFill(fill, subAccount);
    risk.onFill(0, subAccount, fill.market, fill.side, fill.qtyLots);
    this.#reportFunds(fill);
    this.#tell(subAccount, fill);
    return true;
  }

  /** Books a venue's non-trade charge to the sub-accounts that held the position then. @returns their shares, unless it is the house's */
  charge({ charge, heldLots, heldNs, quoteWorth }: ChargeEntry): readonly FundingShare[] {
    const { portfolio } = this.#options;
    const receivedUnits = portfolio.charge(charge, heldLots);
    // Earlier releases gave both sides their shares of a payment, which must not be offset once more.
    if (charge.kind === "funding" && hasBothSides(heldLots ?? []))
      this.history.holdings[charge.market].offsetUntilNs = charge.atNs + STAMP_ERROR_NS;
    const { venue, listed } = portfolio.listing.markets[charge.market];
    this.#reportFundsOf(venue, listed.quoteAsset);
    if (heldNs === undefined) return [];
    if (charge.kind === "funding") this.history.holdings[charge.market].lastPayment = { atNs: charge.atNs, heldNs };
    return this.#noteFunding({ market: charge.market, atNs: heldNs, party: "venue" }, receivedUnits, quoteWorth);
  }

  offsetFunding(offset: FundingOffset): readonly FundingShare[] {
    const { market, atNs, heldNs, receivedUnits, quoteWorth } = offset;
    this.#options.portfolio.offsetFunding(offset);
    this.history.holdings[market].offsetUntilNs = atNs;
    return this.#noteFunding({ market, atNs: heldNs, party: "members" }, receivedUnits, quoteWorth);
  }

  transfer(transfer: Transfer, atNs = this.#options.nowNs()): void {
    const { risk, portfolio } = this.#options;
    portfolio.transfer(transfer);
    this.history.onTransfer(transfer, atNs);
    const { buyer, market, qtyLots } = transfer;
    const parties = partiesOf(transfer);
    for (const agent of parties) risk.desk.exposure.hold(agent, market, agent === buyer ? qtyLots : 0 - qtyLots);
    for (const agent of parties) this.#tell(agent, transfer);
  }

  takeFeeInKind(fee: FeeInKind, atNs = this.#options.nowNs()): void {
    this.#options.portfolio.takeFeeInKind(fee);
    this.history.onFeeInKind(fee, atNs);
    this.#options.risk.desk.exposure.hold(fee.agent, fee.market, 0 - fee.lots);
    const { agent, market, lots: qtyLots, priceTicks, order: feeOf } = fee;
    for (const listener of this.positionListeners.all)
      listener({ agent, market, qtyLots, priceTicks, order: undefined, feeOf, isCrumb: true });
  }

  /** Reserves for an order that needs no decision. Of a resting stop only its target's price counts, against self-trades. */
  reserve(plan: OrderPlan, leavesLots: Lots): void {
    const { risk } = this.#options;
    risk.resume({ ...plan, priceTicks: plan.worstTicks, leavesLots: plan.stop === undefined ? leavesLots : 0 });
    if (plan.stop !== undefined && plan.stop.targetTicks === undefined) risk.onDone(plan.number);
  }

  /** Adopts a venue's position. */
  takePosition(market: number, lots: Lots, markTicks: Ticks, atNs = this.#options.nowNs()): void {
    const { risk, portfolio } = this.#options;
    const addedLots = lots - portfolio.positions[market].lots;
    risk.desk.exposure.hold(HOUSE, market, addedLots);
    portfolio.adjustPosition(market, lots, markTicks);
    this.history.onPositionTaken(market, addedLots, atNs);
  }

  /** Adopts a venue's balance. */
  takeBalance(venue: number, asset: number, units: bigint): void {
    const balances = this.#options.portfolio.balances[venue];
    balances.add(asset, units - balances.of(asset));
    this.#reportFundsOf(venue, asset);
  }

  /** An order has reached its final state. */
  close(order: OrderRecord): void {
    this.#options.risk.onDone(order.plan.number);
    (order.isGivenUp ? this.givenUp.all : this.#done).push(order);
  }

  /** Whether an order was done before that time and is still remembered. */
  hasClosedBefore(timeNs: Nanos): boolean {
    return this.#done.length > 0 && this.#done[0].closedNs < timeNs;
  }

  forgetClosedBefore(timeNs: Nanos): void {
    const { orders, portfolio } = this.#options;
    const kept = this.#done.findIndex(({ closedNs }) => closedNs >= timeNs);
    const done = this.#done.splice(0, kept < 0 ? this.#done.length : kept);
    for (const order of [...done, ...this.givenUp.dropOld(timeNs)]) {
      for (const id of orders.forget(order)) portfolio.forget(order.plan.market, id);
    }
  }

  /** A checkpoint has been taken up: the risk stage counts what the portfolio holds. */
  recount(): void {
    const { risk, portfolio } = this.#options;
    const { exposure } = risk.desk;
    for (const [agent, { positions }] of portfolio.subAccounts.entries()) {
      for (const [market, { lots }] of positions.entries()) {
        exposure.hold(agent, market, lots - exposure.held(agent, market));
      }
    }
    for (const [venue, balances] of portfolio.balances.entries()) {
      for (const [asset] of balances) this.#reportFundsOf(venue, asset);
    }
  }

  #noteFunding(
    payment: Omit<FundingShare, "agent" | "receivedUnits">,
    byAgent: readonly bigint[],
    quoteWorth: number | undefined,
  ): FundingShare[] {
    const shares = byAgent.flatMap((receivedUnits, agent) =>
      receivedUnits === 0n ? [] : { ...payment, agent, receivedUnits },
    );
    for (const share of shares) this.history.onFunding(share, quoteWorth);
    return shares;
  }

  #tell(
    agent: number,
    trade: Pick<VenueFill, "market" | "qtyLots" | "priceTicks"> & Partial<Pick<Transfer, "cause">>,
    order?: OrderPlan,
  ): void {
    const { market, qtyLots, priceTicks } = trade;
    const isCrumb = trade.cause === "dust";
    for (const listener of this.positionListeners.all) listener({ agent, market, qtyLots, priceTicks, order, isCrumb });
  }

  #reportFunds({ market, feeAsset, otherFees }: VenueFill): void {
    const { venue, listed } = this.#options.portfolio.listing.markets[market];
    for (const asset of [listed.baseAsset, listed.quoteAsset, feeAsset]) this.#reportFundsOf(venue, asset);
    if (otherFees) for (const fee of otherFees) this.#reportFundsOf(venue, fee.feeAsset);
  }

  #reportFundsOf(venue: number, asset: number): void {
    const { risk, portfolio } = this.#options;
    risk.desk.funds.setHeld(venue, asset, Number(portfolio.balances[venue].of(asset)));
  }
}

/** An order may be filled under its present id from now on, and as far as it is to become where it is being replaced. */
export function expectFills(portfolio: Portfolio, { plan, clientOrderId, replace }: OrderRecord): void {
  const { market, side, agent, qtyLots } = plan;
  if (replace === undefined) portfolio.expect({ clientOrderId, market, side, qtyLots, subAccount: agent });
  else portfolio.enlarge(market, clientOrderId, replace.qtyLots);
}
