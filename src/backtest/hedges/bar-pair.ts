import { requestOf } from "../../agents/order-request.ts";
import type { Lots, Ticks } from "../../core/units.ts";
import { leastSaleLots, saleRulesOf } from "../../desk/model/dust.ts";
import type { ByLeg, HedgeLeg, HedgeStep, HedgeTerms } from "../../desk/model/hedge.ts";
import {
  hedgeStep,
  lotSizesOf,
  misfitText,
  mostThatFit,
  nearestLots,
  pricesFit,
  slippedTicks,
  unwindStep,
} from "../../desk/model/hedge.ts";
import { FOR_HEDGE, FOR_UNWINDING } from "../../desk/model/order-label.ts";
import { SIDE_NAMES, Side, oppositeOf } from "../../model/side.ts";
import type { LegGuard } from "../orders/bar-desk.ts";
import { type BarOrder, barOrder, leastLotsAt, onlyReduces, signOf, takerTicks } from "../bars/bar-order.ts";
import type { Holding } from "../portfolio/holding.ts";
import type { VenueAccounts } from "../portfolio/venue-accounts.ts";
import { placesOf } from "../../agents/strategy/hedge-rules.ts";
import { UserError } from "../../core/errors.ts";

/** A hedged pair in a backtest. One leg follows the other at once, at its own price of that moment and with a taker's costs. */
export class BarPair implements ByLeg<Holding> {
  readonly lead: Holding;
  readonly hedge: Holding;
  lotSizes: ByLeg<number>;
  terms: HedgeTerms;
  /** Whether each leg has traded in the present or last row. */
  readonly canTrade = { lead: false, hedge: false };
  readonly #account: VenueAccounts;
  /** The hedge's position after the rule's last step. Any other means that a stop, a close or the venue has reduced it. */
  #knownLots: Lots;
  /** Whether the legs' prices fitted together when they were last compared; undefined before the first time. */
  #doPricesFit: boolean | undefined;
  /** Undoes `#reserve`. */
  #release: (() => void) | undefined;

  constructor({ lead, hedge }: ByLeg<Holding>, terms: HedgeTerms, account: VenueAccounts) {
    this.lead = lead;
    this.hedge = hedge;
    this.terms = terms;
    this.#account = account;
    this.#knownLots = hedge.account.lots;
    this.lotSizes = this.#lotSizesAt(terms);
    lead.sleeve.desk.legGuard = {
      reason: "hedgeRoom",
      lotsAllowed: (wanted) => this.#lotsWithHedge(wanted),
      onDecided: () => this.#reserve(),
    };
    hedge.sleeve.desk.legGuard = {
      reason: "hedgeOnly",
      lotsAllowed: ({ side, lots }) => Math.min(lots, Math.max(0, 0 - signOf(side) * hedge.account.lots)),
      onDecided: () => undefined,
    };
  }

  setTerms(terms: HedgeTerms): void {
    this.terms = terms;
    this.lotSizes = this.#lotSizesAt(terms);
  }

  /**
   * Call it when both legs have current prices. Legs that part later on are a finding, and take no entries meanwhile.
   * @throws {UserError} if their first prices do not fit together
   */
  comparePrices(): void {
    const { lead, hedge } = this;
    const prices = { lead: priceOf(lead), hedge: priceOf(hedge) };
    const doFit = pricesFit(prices, this.terms);
    if (!doFit && this.#doPricesFit === undefined) {
      const names = placesOf({ lead: lead.sleeve.desk.market, hedge: hedge.sleeve.desk.market });
      throw new UserError(`hedge: ${misfitText(names, prices)}`);
    }
    if (!doFit && this.#doPricesFit === true) hedge.sleeve.desk.note("hedgeMisfit");
    this.#doPricesFit = doFit;
  }

  end(): void {
    this.free();
    this.lead.sleeve.desk.legGuard = undefined;
    this.hedge.sleeve.desk.legGuard = undefined;
  }

  /** Makes the legs equal, at their marks. */
  follow(): void {
    this.free();
    const isCut = this.hedge.account.lots !== this.#knownLots;
    if (isCut && !this.canTrade.lead) return;
    if (isCut) this.#trade(unwindStep(this.legs));
    this.#reduceHedge();
    const step = hedgeStep(this.legs);
    if (step?.opens === true && !isCut && this.canTrade.lead) this.#open(step);
    this.#knownLots = this.hedge.account.lots;
    this.afterStep();
  }

  /** Must follow `free`, whether or not a leg has traded. */
  afterStep(): void {
    this.#endOrdersThatAdd();
    this.#reserve();
  }

  /** How many lots of a step the hedge has room for. */
  lotsToOpen(step: HedgeStep): Lots {
    const lots = this.#roomOfHedge(step.side, step.lots, this.hedge.markTicks);
    return lots >= this.legs.hedge.leastToOpen ? lots : 0;
  }

  #lotSizesAt(terms: HedgeTerms): ByLeg<number> {
    const [lead, hedge] = [this.lead, this.hedge].map(({ sleeve }) => sleeve.desk.market.instrument);
    return lotSizesOf({ lead, hedge }, terms);
  }

  #open(step: HedgeStep): void {
    const lots = this.lotsToOpen(step);
    if (lots > 0) this.#trade({ ...step, lots });
    if (hedgeStep(this.legs) === undefined) return;
    this.lead.sleeve.desk.note("unhedged");
    this.#trade(unwindStep(this.legs));
    this.#reduceHedge();
  }

  #reduceHedge(): void {
    const step = hedgeStep(this.legs);
    if (step?.opens === false) this.#trade(step);
  }

  #trade(step: HedgeStep | undefined): void {
    if (step === undefined || !this.canTrade[step.leg]) return;
    const { leg, side, opens } = step;
    // A backtest's slippage is rounded up to a tick.
    this.force(step, opens ? slippedTicks(side, this[leg].markTicks, this.terms) + signOf(side) : undefined);
  }

  /** Trades as much of a step as is offered up to a price. */
  force({ leg, side, lots }: HedgeStep, worstTicks: Ticks | undefined): void {
    const holding = this[leg];
    const request = { ...plainRequest(side, lots, worstTicks), label: leg === "lead" ? FOR_UNWINDING : FOR_HEDGE };
    this.#account.share(holding);
    holding.sleeve.desk.venue.orders.force(
      barOrder(request, Infinity),
      holding.markTicks,
      leg === "lead" ? "unwind" : "hedge",
    );
    this.#account.value(holding);
  }

  /** Lets the lead's own orders trade between two of its events. */
  tradeLead(trade: () => void): void {
    this.#account.share(this.lead);
    trade();
    this.#account.value(this.lead);
  }

  /** A plain order that was to close the hedge must not open one, now that the rule has taken its lots. */
  #endOrdersThatAdd(): void {
    const { orders } = this.hedge.sleeve.desk.venue;
    for (const order of orders.all)
      if (order.reservation !== undefined && !onlyReduces(order) && this.hedge.risk.worstLots(order.legs[0].side) > 0)
        orders.end(order, "canceled", "reduceOnlyWouldIncrease");
  }

  #lotsWithHedge({ order, side, lots, priceTicks }: Parameters<LegGuard["lotsAllowed"]>[0]): Lots {
    const { lead, hedge } = this;
    const hedgeSide = oppositeOf(side);
    // An offer above the market fills only after a rise, which makes the hedge dearer too.
    const hedgeTicks = Math.ceil(hedge.markTicks * (side === Side.sell ? Math.max(1, priceTicks / lead.markTicks) : 1));
    this.free();
    const fitting = mostThatFit(0, lots, (tried) => {
      const undo = lead.risk.suppose([plainRequest(side, tried, priceTicks)], [order]);
      this.#account.value(lead);
      // Where no hedge is possible at all, not even a crumb of the lead is wanted.
      const hedgeLots = Math.max(hedge.risk.worstLots(hedgeSide) > 0 ? 0 : 1, this.#hedgeLotsFor(side));
      const fits = lead.risk.worstLots(side) <= 0 || this.#roomOfHedge(hedgeSide, hedgeLots, hedgeTicks) === hedgeLots;
      undo();
      return fits;
    });
    this.#account.value(lead);
    this.#account.share(lead);
    return fitting;
  }

  /** How many of these lots the hedge's venue can pay for, within the limits on positions. */
  #roomOfHedge(side: Side, lots: Lots, marketTicks: Ticks): Lots {
    const { account, risk, hasPrice, sleeve } = this.hedge;
    const { rules, isMember } = sleeve.desk;
    if (lots === 0 || !hasPrice || !isMember || this.#doPricesFit === false) return 0;
    this.#account.share(this.hedge);
    const priceTicks = takerTicks({ side, triggerTicks: undefined, limitTicks: undefined }, marketTicks, rules);
    const paidLots = account.affordableLots(
      signOf(side),
      priceTicks,
      rules.takerMillionths,
      rules.fixed,
      account.otherTiedUnits,
    );
    return Math.min(paidLots, risk.lotsWithinPositionLimits(barOrder(plainRequest(side, lots), Infinity), marketTicks));
  }

  /** The lots that the hedge must trade if all of the lead's orders on one side fill. */
  #hedgeLotsFor(leadSide: Side): Lots {
    const amount = this.lead.risk.worstLots(leadSide) * this.lotSizes.lead;
    const wantedLots = nearestLots(amount, { lotSize: this.lotSizes.hedge, stepLots: 1 });
    return wantedLots && Math.max(0, wantedLots + signOf(leadSide) * this.hedge.account.lots);
  }

  /** Counts those lots as a working order, so that other markets leave their buying power alone. */
  #reserve(): void {
    const { lead, hedge } = this;
    const leadSide = lead.risk.worstLots(Side.buy) >= lead.risk.worstLots(Side.sell) ? Side.buy : Side.sell;
    const lots = this.#hedgeLotsFor(leadSide);
    if (lots === 0 || this.#release !== undefined) return;
    this.#release = hedge.risk.suppose([plainRequest(oppositeOf(leadSide), lots, hedge.markTicks)], []);
    this.#account.value(hedge);
  }

  /** Frees what is kept for the hedges of the lead's orders. */
  free(): void {
    if (this.#release === undefined) return;
    this.#release();
    this.#release = undefined;
    this.#account.value(this.hedge);
  }

  get legs(): ByLeg<HedgeLeg> {
    return { lead: legOf(this.lead, this.lotSizes.lead), hedge: legOf(this.hedge, this.lotSizes.hedge) };
  }
}

/** In the account's currency. */
function priceOf({ markTicks, ticksPerUnit, account }: Holding): number {
  return (markTicks / ticksPerUnit) * account.rate;
}

function legOf({ account: { lots }, markTicks, sleeve }: Holding, lotSize: number): HedgeLeg {
  const { rules } = sleeve.desk;
  const leastToOpen = leastSaleLots(saleRulesOf(rules.instrument), markTicks * rules.instrument.tickLotUnits);
  return { lots, lotSize, stepLots: 1, leastToOpen, leastToClose: lots > 0 ? leastLotsAt(rules, markTicks) : 1 };
}

function plainRequest(side: Side, qtyLots: Lots, limitTicks?: Ticks): BarOrder["request"] {
  return { ...requestOf("hedge", { side: SIDE_NAMES[side], orderType: "market", qtyLots }, 0), limitTicks };
}
