import { type Lots, NS_PER_MILLISECOND, NS_PER_SECOND, type Nanos, type Ticks } from "../../core/units.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import { type HedgeBook, closingStepLots, spreadMillionthsOf } from "../model/closing-steps.ts";
import { hedgeStep } from "../model/hedge.ts";
import type { IntentOutcome } from "../model/intent-outcome.ts";
import type { Intent } from "../model/intent.ts";
import type { OrderRecord } from "../model/order-record.ts";
import { midHalfTicks } from "../model/reference.ts";
import { mayRest, reachAt } from "../model/right-of-way.ts";
import { marketText, aboutPosition } from "../monitor/market-text.ts";
import { openLotsOf } from "../order-path/yielding-orders.ts";
import { isTaking } from "../risk/exit-price.ts";
import type { CheckedOrder, HedgedPair } from "../risk/hedged-pairs.ts";
import { legsOf, obstacleAt } from "../risk/pair-risk.ts";
import { type RiskDesk, leastLotsAt } from "../risk/risk-desk.ts";
import type { HedgeHost } from "./hedge-host.ts";

/** A book still shows what the hedge has taken, unless it is newer by so much. A quiet one counts after the longer time. */
const BOOK_LAG_NS = 200 * NS_PER_MILLISECOND;
const BOOK_LAG_NS_MAX = 1_500 * NS_PER_MILLISECOND;
/** A close that makes no step for so long is an alert. */
const BLOCKED_NS = 3 * NS_PER_SECOND;
/** A close that is not tried for so long, although both legs could trade, has been called off. */
const CALLED_OFF_NS = 60 * NS_PER_SECOND;

/** Cuts the orders that close one pair to steps. Whoever has sent such an order sends its rest again. */
export class PairClose {
  readonly #pair: HedgedPair;
  readonly #host: HedgeHost;
  readonly #desk: RiskDesk;
  /** Journals the pair. */
  readonly #save: () => void;
  #triedNs: Nanos | undefined;
  #hedgedNs: Nanos = -Infinity;
  #blockedSinceNs: Nanos | undefined;
  /** The number of the order that is to end the close, because it was not cut. */
  #lastStep: number | undefined;

  constructor(pair: HedgedPair, host: HedgeHost, save: () => void) {
    this.#pair = pair;
    this.#host = host;
    this.#desk = host.path.risk.desk;
    this.#save = save;
  }

  stepLots({ intent, lots, priceTicks }: CheckedOrder): Lots {
    const book = this.#bookFor(intent);
    if (book === undefined) return lots;
    const { lead, hedge } = legsOf(this.#desk, this.#pair);
    // An exchange values the step at its limit.
    const leastToClose = Math.max(lead.leastToClose, leastLotsAt(this.#desk, intent.market, priceTicks));
    return closingStepLots(lots, {
      legs: { lead: { ...lead, leastToClose }, hedge },
      terms: this.#pair.terms,
      spreadMillionths: this.#pair.closeSpreadMillionths ?? spreadMillionthsOf(book),
      book: this.#awaitsHedge() ? undefined : book,
    });
  }

  onDecided(intent: Intent, outcome: IntentOutcome): void {
    const book = this.#bookFor(intent);
    if (book === undefined) return;
    this.#triedNs = this.#host.nowNs();
    if (this.#pair.closeSpreadMillionths === undefined) this.#setSpread(spreadMillionthsOf(book));
    if (outcome.kind !== "denied") {
      this.#blockedSinceNs = undefined;
      this.#lastStep = outcome.clampedBy === "hedgeDepth" ? undefined : outcome.order.plan.number;
    } else if (outcome.reason === "hedgeDepth") this.#onBlocked();
  }

  /** An order in either leg has ended. */
  onFinal({ plan, status, filledLots }: OrderRecord): void {
    if (plan.number === this.#lastStep && status === "filled") this.#end();
    const closes = plan.market === this.#pair.hedge && plan.reduceOnly && filledLots > 0;
    if (closes) this.#hedgedNs = this.#host.nowNs();
  }

  /** Forgets a close that something else has finished, or that nobody wants any more. */
  look(): void {
    const { agent, lead, hedge, closeSpreadMillionths } = this.#pair;
    if (closeSpreadMillionths === undefined) return;
    const nowNs = this.#host.nowNs();
    const isHeldUp = [lead, hedge].some((market) => obstacleAt(this.#desk, { agent, market }, nowNs) !== undefined);
    if (this.#triedNs === undefined || isHeldUp) this.#triedNs = nowNs;
    if (this.#desk.exposure.held(agent, lead) === 0 || nowNs - this.#triedNs >= CALLED_OFF_NS) this.#end();
  }

  #end(): void {
    this.#blockedSinceNs = undefined;
    if (this.#pair.closeSpreadMillionths !== undefined) this.#setSpread(undefined);
  }

  #setSpread(spreadMillionths: number | undefined): void {
    this.#pair.closeSpreadMillionths = spreadMillionths;
    this.#save();
  }

  #onBlocked(): void {
    const { agent, lead, hedge } = this.#pair;
    const nowNs = this.#host.nowNs();
    this.#blockedSinceNs ??= nowNs;
    if (nowNs - this.#blockedSinceNs < BLOCKED_NS) return;
    const why = this.#awaitsHedge() ? "has not followed its last step yet" : "offers nothing within `slippage`";
    this.#host.raise({
      name: "exitBlocked",
      ...aboutPosition(this.#desk, agent, lead),
      detail: `the pair's close waits, because ${marketText(this.#desk, hedge)} ${why}. The desk keeps trying, and stops still work. A flatten closes the pair at any price`,
      isOver: () => this.#blockedSinceNs === undefined || !this.#desk.hedges.all.has(this.#pair),
    });
  }

  /** Whether the last step is still on its way through the lead, the hedge or the hedge's feed. */
  #awaitsHedge(): boolean {
    const desk = this.#desk;
    const { agent, lead, hedge } = this.#pair;
    const isTrading = this.#host.path.execution.orders.working.some(({ plan }) => {
      const isOfPair = plan.agent === agent && (plan.market === lead || plan.market === hedge);
      return isOfPair && (!mayRest(plan) || isTaking(plan, desk));
    });
    const isBookStale =
      desk.references[hedge].updatedNs < this.#hedgedNs + BOOK_LAG_NS &&
      this.#host.nowNs() < this.#hedgedNs + BOOK_LAG_NS_MAX;
    return isTrading || isBookStale || hedgeStep(legsOf(desk, this.#pair)) !== undefined;
  }

  /** Undefined for an order that does not go in steps. Without prices of the hedge, `hedgeWaits` decides. */
  #bookFor(intent: Intent): HedgeBook | undefined {
    const desk = this.#desk;
    const { agent, lead, hedge } = this.#pair;
    if (intent.mayGoInSteps !== true || intent.market !== lead || !isTaking(intent, desk)) return undefined;
    const reference = desk.references[hedge];
    const hasPool = [lead, hedge].some((market) => desk.listing.markets[market].swaps !== undefined);
    const closes = desk.exposure.closable(agent, lead, intent.side) > 0;
    if (hasPool || !closes || reference.isDegraded || midHalfTicks(reference) === 0) return undefined;
    const side = oppositeOf(intent.side);
    const { bidTicks, askTicks } = reference;
    const [touchTicks, facingTicks] = side === Side.buy ? [askTicks, bidTicks] : [bidTicks, askTicks];
    return { side, touchTicks, facingTicks, lotsUpTo: (limitTicks) => this.#othersLots(side, limitTicks) };
  }

  /** What a taker finds in the hedge's book. The desk's own orders there would be canceled, and not trade. */
  #othersLots(side: Side, limitTicks: Ticks): Lots {
    const { hedge } = this.#pair;
    const levels = this.#host.levels(hedge, oppositeOf(side));
    const own = this.#host.path.execution.orders.working.filter(
      ({ plan }) => plan.market === hedge && plan.side !== side && mayRest(plan),
    );
    // If only the best price is known, others may stand right behind an own order.
    const leastLots = levels.length === 1 ? 1 : 0;
    let lots = 0;
    for (const { priceTicks, lots: shownLots } of levels) {
      if (reachAt(side, priceTicks) > reachAt(side, limitTicks)) break;
      lots += Math.max(leastLots, shownLots - openLotsOf(own.filter(({ plan }) => plan.limitTicks === priceTicks)));
    }
    return lots;
  }
}
