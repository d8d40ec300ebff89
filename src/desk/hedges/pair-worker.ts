import { NS_PER_MILLISECOND, NS_PER_SECOND } from "../../core/units.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import { COOLING_NS, HedgeGap, wantedStep } from "../model/hedge-gap.ts";
import type { ByLeg, HedgeLeg, HedgeStep } from "../model/hedge.ts";
import { FOR_HEDGE, FOR_UNWINDING, isOfHedgeRule } from "../model/order-label.ts";
import { type OrderRecord, isRestingOfStrategy, quoting } from "../model/order-record.ts";
import { midHalfTicks } from "../model/reference.ts";
import { mayRest } from "../model/right-of-way.ts";
import type { PricedSwap } from "../order-path/pool-swaps.ts";
import { openLotsOf } from "../order-path/yielding-orders.ts";
import { exitTicks, isTaking } from "../risk/exit-price.ts";
import type { HedgedPair } from "../risk/hedged-pairs.ts";
import { legsOf, misfitOf, mustAwaitOtherLeg, obstacleAt } from "../risk/pair-risk.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import { isClosing } from "../risk/trading-window.ts";
import type { HedgeHost } from "./hedge-host.ts";
import { netAmountOf } from "./pair-text.ts";
import { marketText, aboutPosition } from "../monitor/market-text.ts";

/** A desk that is ending has only seconds left to unwind. */
const SHUTDOWN_NS = 2 * NS_PER_SECOND;
/** A starting desk has this long to reach both venues before `within` counts. */
const START_NS = 10 * NS_PER_SECOND;

class Gap extends HedgeGap {
  /** The last order that was to close all of the gap. */
  closer: { readonly number: number; readonly sentNs: Nanos } | undefined;
  /** Why the last attempt has traded nothing. */
  failure: string | undefined;
}

/** Keeps one pair's legs equal. It goes by positions and working orders, so it needs no memory of fills or of its own attempts. */
export class PairWorker {
  readonly pair: HedgedPair;
  readonly #host: HedgeHost;
  readonly #desk: RiskDesk;
  #gap: Gap | undefined;
  /** Until both venues have been reached once: the latest time from which `within` counts. */
  #startsNs: Nanos | undefined;

  constructor(pair: HedgedPair, host: HedgeHost) {
    this.pair = pair;
    this.#host = host;
    this.#desk = host.path.risk.desk;
  }

  get isApart(): boolean {
    return this.#gap !== undefined;
  }

  /** Takes the step that is due, if there is one. */
  look(): void {
    const { pair } = this;
    const nowNs = this.#host.nowNs();
    const legs = legsOf(this.#desk, pair);
    const working = this.#workingOrders();
    const isReady = this.#obstacle("lead") === undefined && this.#obstacle("hedge") === undefined;
    this.#startsNs = isReady ? -Infinity : (this.#startsNs ?? nowNs + START_NS);
    const gap = this.#stepFor(legs) && (this.#gap ?? new Gap(nowNs));
    this.#gap = gap;
    if (gap !== undefined && nowNs < this.#startsNs) gap.sinceNs = nowNs;

    const wasLate = pair.isLate;
    const withinNs = Math.min(
      pair.terms.withinMs * NS_PER_MILLISECOND,
      this.#host.isShuttingDown() ? SHUTDOWN_NS : Infinity,
    );
    pair.isLate = gap !== undefined && nowNs - gap.sinceNs >= withinNs;
    if (pair.isLate) pair.entriesFromNs = nowNs + COOLING_NS;
    if (gap !== undefined && pair.isLate && !wasLate) this.#onLate(gap, working);
    this.#withdraw(working);
    if (gap === undefined || nowNs < gap.dueNs) return;
    const step = this.#safeStep(legs, this.#workingOrders());
    if (step !== undefined) this.#send(gap, step);
  }

  /** One of the rule's orders has ended. */
  onFinal({ plan, status, reason, words, filledLots }: OrderRecord): void {
    const gap = this.#gap;
    if (gap === undefined) return;
    const leg = plan.market === this.pair.lead ? "lead" : "hedge";
    if (filledLots === 0)
      this.#fail(gap, leg, quoting(`its order was ${status}${reason === "none" ? "" : ` as ${reason}`}`, words));
    // Whatever is still open has come after that order, and gets its own time and price.
    else if (status === "filled" && gap.closer?.number === plan.number) this.#gap = new Gap(gap.closer.sentNs);
    else gap.onTraded();
  }

  #stepFor(legs: ByLeg<HedgeLeg>): HedgeStep | undefined {
    const { isUnwinding, isLate } = this.pair;
    const canTrade = { lead: this.#obstacle("lead") === undefined, hedge: this.#obstacle("hedge") === undefined };
    const failedLeg = this.#gap?.failedLeg;
    return wantedStep(legs, { isUnwinding, mustNotOpen: this.#mustNotOpen(), isLate, canTrade, failedLeg });
  }

  #mustNotOpen(): boolean {
    const desk = this.#desk;
    const { agent, lead, hedge } = this.pair;
    const isBeingClosed = (market: number): boolean => {
      const scopes = desk.scopes.of(market, agent);
      const isFlattened = scopes.some(({ number }) => desk.isFlattening[number]);
      return isFlattened || isClosing(scopes, desk, this.#host.nowNs(), market);
    };
    return isBeingClosed(lead) || isBeingClosed(hedge) || this.#host.isJournalFailing();
  }

  /** What is needed whether or not the orders on their way fill. So one of unknown fate is neither repeated nor unwound. */
  #safeStep(legs: ByLeg<HedgeLeg>, working: readonly OrderRecord[]): HedgeStep | undefined {
    const { pair } = this;
    const step = this.#stepFor(legs);
    if (step === undefined) return undefined;
    if (working.some(({ plan }) => plan.market === pair[step.leg] && isOfHedgeRule(plan))) return undefined;
    const coming = working.filter(({ plan }) => plan.side === step.side && !mayRest(plan));
    const filled = (leg: HedgeStep["leg"]): HedgeLeg => {
      const lots = openLotsOf(coming.filter(({ plan }) => plan.market === pair[leg]));
      return { ...legs[leg], lots: legs[leg].lots + (step.side === Side.buy ? lots : 0 - lots) };
    };
    const after = this.#stepFor({ lead: filled("lead"), hedge: filled("hedge") });
    const isAlike = after?.leg === step.leg && after.side === step.side && after.opens === step.opens;
    return isAlike ? { ...step, lots: Math.min(step.lots, after.lots) } : undefined;
  }

  #send(gap: Gap, step: HedgeStep): void {
    const { exposure, references, listing } = this.#desk;
    const { leg, side, opens } = step;
    const { agent, [leg]: market } = this.pair;
    const nowNs = this.#host.nowNs();
    const next = this.#nextOrder(gap, step);
    if (next === undefined) {
      gap.onPriceMissed(leg);
      gap.failure =
        misfitOf(this.#desk, this.pair) === undefined
          ? "the price has moved further than `slippage` allows"
          : "the prices of the legs do not fit together";
      return;
    }
    const qtyLots: Lots = Math.min(next.qtyLots, listing.markets[market].listed.instrument.qtyLotsMax);
    const outcome = this.#host.send({
      number: this.#host.path.risk.nextIntent(agent),
      agent,
      market,
      side,
      qtyLots,
      limitTicks: next.limitTicks,
      timeInForce: TimeInForce.IOC,
      reduceOnly: !opens,
      // Resting orders that hold the lots give way to a reduce-only order, while an exit would be cut to what they leave.
      isExit: opens || qtyLots <= exposure.reducible(agent, market, side),
      label: leg === "lead" ? FOR_UNWINDING : FOR_HEDGE,
      madeNs: nowNs,
      expiresNs: nowNs,
      basis: { sequence: 0, midHalfTicks: midHalfTicks(references[market]) },
    });
    if (outcome.kind === "denied") return this.#fail(gap, leg, `its order was denied as ${outcome.reason}`);
    const { plan } = outcome.order;
    gap.closer = plan.qtyLots === step.lots ? { number: plan.number, sentNs: nowNs } : undefined;
  }

  /** Undefined if the order could not trade. What must be closed goes at the market once it is late. */
  #nextOrder(gap: Gap, { leg, side, opens, lots }: HedgeStep): PricedSwap | undefined {
    const { pair } = this;
    const order = { agent: pair.agent, market: pair[leg], side, qtyLots: lots };
    if (leg === "lead" || (pair.isLate && !opens)) return this.#host.path.exits.next(order, lots);
    const { bidTicks, askTicks } = this.#desk.references[order.market];
    const touchTicks = side === Side.buy ? askTicks : bidTicks;
    if (touchTicks === 0 || (opens && (this.#obstacle(leg) ?? misfitOf(this.#desk, pair)) !== undefined))
      return undefined;
    const bounds = [gap.limitTicks(side, touchTicks, pair.terms), exitTicks(this.#desk, order) ?? touchTicks];
    const limitTicks = side === Side.buy ? Math.min(...bounds) : Math.max(...bounds);
    return isTaking({ ...order, limitTicks }, this.#desk) ? { qtyLots: lots, limitTicks } : undefined;
  }

  #fail(gap: Gap, leg: HedgeStep["leg"], failure: string): void {
    gap.onNothingTraded(this.#host.nowNs(), this.#obstacle(leg) === undefined ? leg : undefined);
    gap.failure = failure;
  }

  #onLate(gap: Gap, working: readonly OrderRecord[]): void {
    const { pair } = this;
    const desk = this.#desk;
    const leg = pair.isUnwinding ? "lead" : "hedge";
    const own = working.filter(({ plan }) => isOfHedgeRule(plan));
    const isInDoubt = own.some(({ sentNs }) => sentNs !== undefined);
    const why = this.#obstacle(leg) ?? gap.failure ?? "an order is not answered";
    const next = isInDoubt ? "Once it is known whether that order has filled, the excess" : "The excess";
    const { qty, asset } = netAmountOf(desk, pair);
    this.#host.raise({
      name: "unhedged",
      ...aboutPosition(desk, pair.agent, pair.lead),
      detail: `the net position is ${qty} ${asset}, and ${marketText(desk, pair[leg])} has not followed in time: ${why}. ${next} is closed as soon as possible`,
      isOver: () => !pair.isLate || !desk.hedges.all.has(pair),
    });
    // An order that still waits to leave would keep the excess open.
    for (const { plan, sentNs } of own) if (sentNs === undefined) this.#host.path.execution.cancel(plan.number);
    gap.onLate();
  }

  /** Takes back the resting orders whose fills the other leg could not follow. A strategy places them again. */
  #withdraw(working: readonly OrderRecord[]): void {
    const { pair } = this;
    for (const order of working) {
      const { plan } = order;
      const { agent, market, side } = plan;
      if (order.isUnwanted || !mayRest(plan)) continue;
      const opens = !plan.reduceOnly && this.#desk.exposure.worst(agent, market, side) > 0;
      const terms = { market, side, opens, lots: openLotsOf([order]) };
      const addsToHedge = opens && market === pair.hedge;
      if (!addsToHedge && !mustAwaitOtherLeg(this.#desk, pair, terms, this.#host.nowNs())) continue;
      order.isDisplaced ||= !addsToHedge && isRestingOfStrategy(plan);
      this.#host.path.execution.cancel(plan.number);
    }
  }

  #workingOrders(): readonly OrderRecord[] {
    const { agent, lead, hedge } = this.pair;
    const { working } = this.#host.path.execution.orders;
    return working.filter(({ plan }) => plan.agent === agent && (plan.market === lead || plan.market === hedge));
  }

  #obstacle(leg: HedgeStep["leg"]): string | undefined {
    return obstacleAt(this.#desk, { agent: this.pair.agent, market: this.pair[leg] }, this.#host.nowNs());
  }
}
