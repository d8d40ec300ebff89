import { assert } from "../../core/assert.ts";
import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import type { ProvisionalFill } from "../engine/backtest-books.ts";
import { paidByTaker, signOf } from "../bars/bar-order.ts";
import type { Impact, OwnImpact } from "../bars/own-impact.ts";
import { type Flow, flowOf, impactOf } from "../layers/impact-laws.ts";
import type { LayerPlan } from "../layers/market-layers.ts";
import { shareImpact } from "../layers/open-market.ts";
import type { Sleeve } from "../engine/sleeve.ts";
import type { OrderPart } from "./joint-order.ts";
import type { MemberRun } from "./member-run.ts";

/** A member's fill as a taker, until the swarm has given it its final price. */
export interface Taking extends OrderPart {
  readonly member: MemberImpact;
  readonly provisional: ProvisionalFill;
  readonly leg: Leg;
  /** Twice the rows that had closed, plus 1 if the next had opened. */
  readonly step: number;
  /** Whether it came after the opening of its candle, as a stop's fill does. */
  readonly isInside: boolean;
  readonly nowNs: Nanos;
  /** The member's position before it. */
  readonly heldLots: Lots;
  /** What it would pay for each lot if the member's orders were the only ones. */
  readonly aloneTicks: Ticks;
}

interface Asked {
  readonly leg: Leg;
  readonly touchTicks: Ticks;
  readonly filledLots: Lots;
  readonly lots: Lots;
  readonly heldLots: Lots;
  readonly aloneTicks: Ticks;
}

/**
 * A swarm's impact in one market, as one member meets it. The member cannot know what the others trade at the same
 * moment, so it gets a provisional price, from all that the swarm has settled and its own fills since.
 */
export class MemberImpact implements Impact {
  readonly run: MemberRun;
  readonly sleeve: Sleeve;
  /** Oldest first. */
  readonly takings: Taking[] = [];
  /** Its position, as far as the swarm has settled it. */
  settledLots: Lots = 0;
  /** In the account's currency. */
  causedByOthers = 0;
  /** Members with less cash may have a finer lot, and the swarm counts in the finest. */
  readonly #sharedPerLot: number;
  readonly #nowNs: () => Nanos;
  readonly #hasTicks: boolean;
  readonly #provisional: OwnImpact;
  readonly #alone: OwnImpact;
  #othersLots: Lots = 0;
  #shiftTicks: Ticks = 0;
  #aloneShiftTicks: Ticks = 0;
  #asked: Asked | undefined;

  /** @param shared the swarm's flow in this market */
  constructor(run: MemberRun, sleeve: Sleeve, plan: LayerPlan, shared: Flow) {
    const { desk, terms, books } = sleeve;
    const own = flowOf({ bars: terms.bars, desk, originMs: run.stage.originMs });
    const offsetNs = (own.originMs - shared.originMs) * 1e6;
    this.run = run;
    this.sleeve = sleeve;
    this.#sharedPerLot = Math.round(shared.lotsPerUnit / own.lotsPerUnit);
    this.#nowNs = () => desk.nowNs + offsetNs;
    this.#hasTicks = plan.hasTicks;
    this.#alone = impactOf(plan, own);
    const positionLots = (): Lots => this.#othersLots + this.heldLots;
    this.#provisional = impactOf(plan, { ...shared, nowNs: this.#nowNs, positionLots });
    books.onProvisional = (fill) => this.takings.push(this.#takingOf(fill));
    shareImpact(sleeve, this);
  }

  get heldLots(): Lots {
    return this.sleeve.desk.account.lots * this.#sharedPerLot;
  }

  shiftTicks(priceTicks: Ticks): Ticks {
    this.#aloneShiftTicks = this.#alone.shiftTicks(priceTicks);
    this.#shiftTicks = this.#provisional.shiftTicks(priceTicks);
    return this.#shiftTicks;
  }

  priceTicks(leg: Leg, touchTicks: Ticks, filledLots: Lots, lots: Lots): Ticks {
    const sign = signOf(leg.side);
    const lawTicks = sign * (this.#alone.priceTicks(leg, touchTicks, filledLots, lots) - touchTicks);
    const aloneTicks = this.#hasTicks ? Math.max(lawTicks, sign * this.#aloneShiftTicks) : lawTicks;
    this.#asked = { leg, touchTicks, filledLots, lots, heldLots: this.heldLots, aloneTicks };
    return this.#provisional.priceTicks(leg, touchTicks, filledLots * this.#sharedPerLot, lots * this.#sharedPerLot);
  }

  add(lots: Lots): void {
    this.#alone.add(lots);
    this.#provisional.add(lots * this.#sharedPerLot);
  }

  /** Goes on from what the swarm has settled. @param swarmLots the settled position of all members */
  follow(settled: OwnImpact, swarmLots: Lots): void {
    this.#provisional.copy(settled);
    this.#othersLots = swarmLots - this.settledLots;
  }

  /** Gives a fill its final price. @param moveTicks from the recorded price @returns whether the price has changed */
  finalise({ provisional, leg, touchTicks, aloneTicks }: Taking, moveTicks: Ticks): boolean {
    const sign = signOf(leg.side);
    const impactTicks = sign * moveTicks;
    this.causedByOthers += (impactTicks - aloneTicks) * provisional.tickMoney;
    if (impactTicks === provisional.fill.impactTicks) return false;
    const paidTicks = paidByTaker(leg, touchTicks + moveTicks, this.sleeve.desk.rules);
    const slippageTicks = Math.abs(sign * (paidTicks - touchTicks) - impactTicks);
    provisional.reprice({ paidTicks, slippageTicks, impactTicks });
    return true;
  }

  #takingOf(provisional: ProvisionalFill): Taking {
    assert(this.#asked !== undefined, "a taker asks for its price before it fills");
    const { touchTicks, filledLots, lots, heldLots, aloneTicks } = this.#asked;
    const { order, side, qtyLots } = provisional.fill;
    // A hedge asks without its limit, and then keeps to it all the same.
    const leg = order?.legs.length === 1 && order.legs[0].side === side ? order.legs[0] : this.#asked.leg;
    const { ticker, openTicks } = this.sleeve.loop;
    const sign = signOf(side);
    return {
      member: this,
      provisional,
      leg,
      step: 2 * ticker.rows + (openTicks === undefined ? 0 : 1),
      isInside: !this.#hasTicks && openTicks !== undefined && touchTicks !== openTicks,
      nowNs: this.#nowNs(),
      heldLots,
      aloneTicks,
      lots: sign * qtyLots * this.#sharedPerLot,
      askedLots: sign * lots * this.#sharedPerLot,
      earlierLots: sign * filledLots * this.#sharedPerLot,
      touchTicks,
      roomTicks: leg.limitTicks === undefined ? Infinity : sign * (leg.limitTicks - touchTicks),
      shiftTicks: this.#hasTicks ? this.#shiftTicks : undefined,
    };
  }
}
