import type { Lots, Nanos, Ticks } from "../../core/units.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { Side } from "../../model/side.ts";
import type { Intent } from "../model/intent.ts";
import { AMOUNT_CHECKS, RISK_CHECKS } from "./checks.ts";
import type { DeniedReason } from "../model/denied-reason.ts";
import { takingTicks } from "./exit-price.ts";
import type { Giving } from "./given.ts";
import { assetGiven, unitsGivenForLot } from "./given.ts";
import type { Finding, RiskVerdict } from "../model/intent-outcome.ts";
import type { RiskCheck, RiskRequest } from "./request.ts";
import { dearestTicks } from "../model/reference.ts";
import type { Reservation } from "./reservations.ts";
import { lotsOf, Reservations } from "./reservations.ts";
import type { RiskDesk } from "./risk-desk.ts";
import type { RiskEntry } from "../model/entries/risk-entry.ts";
import { rowsOf } from "./scope.ts";
import type { Scope } from "../model/scope.ts";
import type { LimitName, Limits } from "../model/limits.ts";
import { opensHedge } from "../model/order-label.ts";

/** The decision on an intent. It is valid until the next decision. */
export type RiskDecision =
  | {
      readonly kind: "allowed";
      /** The desk's number of the order, for which everything it could cost is set aside now. */
      readonly order: number;
      /** As much as was wanted, or less. */
      readonly lots: Lots;
      /** The worst price that was reckoned with. */
      readonly priceTicks: Ticks;
      /** Which check took the most away last; undefined where the order is as it was wanted. */
      readonly clampedBy: DeniedReason | undefined;
      readonly finding: Readonly<Finding>;
    }
  | {
      readonly kind: "denied";
      readonly reason: DeniedReason;
      readonly finding: Readonly<Finding>;
      /** With `minNotional`: the check that cut the order below it. */
      readonly clampedBy?: DeniedReason | undefined;
    };

/** An order that was approved in an earlier epoch. */
export interface EarlierOrder {
  readonly number: number;
  readonly agent: number;
  readonly intent: number;
  readonly market: number;
  readonly side: Side;
  /** The worst price that was reckoned with. */
  readonly priceTicks: Ticks;
  readonly leavesLots: Lots;
}

interface ChecksInForce {
  /** Those of each scope, when the checks were chosen. */
  readonly limits: readonly Limits[];
  readonly checks: readonly RiskCheck[];
}

type RiskState = Extract<RiskEntry, { kind: "riskKept" }>;

/**
 * Looks at intents before they become orders: allows them, makes them smaller, or denies them, and sets aside what an
 * allowed one could cost before it leaves. Reservations end with the order, so the sum of what is held and what may
 * still come never passes a limit, whatever the venues do in which order.
 */
export class RiskEngine {
  readonly desk: RiskDesk;
  readonly reservations: Reservations;
  /** Chooses the number of an agent's order, from the next free one on. */
  numberFor = (_agent: number, _market: number, next: number): number => next;
  readonly #checks: readonly RiskCheck[];
  readonly #finding: Finding = { scope: undefined, limit: 0, found: 0 };
  readonly #request: RiskRequest;
  /** By the scopes of an agent and a market. */
  readonly #inForce = new Map<readonly Scope[], ChecksInForce>();
  #clampedBy: DeniedReason | undefined;
  #nextOrder: number;

  /** @param nextOrder the number of the next order: numbers of earlier epochs are not reused */
  constructor(
    desk: RiskDesk,
    { checks = RISK_CHECKS, nextOrder = 1 }: { checks?: readonly RiskCheck[]; nextOrder?: number } = {},
  ) {
    this.desk = desk;
    this.reservations = new Reservations(desk);
    this.#checks = checks;
    this.#nextOrder = nextOrder;
    this.#request = emptyRequest(desk, this.#finding);
  }

  /** The last three are as in `RiskRequest`. */
  decide(intent: Intent, nowNs: Nanos, yieldingLots = 0, filledLots = 0, yieldingUnits = 0): RiskDecision {
    if (!this.#isOfDesk(intent))
      return { kind: "denied", reason: "invalidIntent", finding: { scope: undefined, limit: 0, found: 0 } };
    const request = this.#fill(intent, nowNs, yieldingLots, yieldingUnits);
    request.filledLots = filledLots;
    const replaced = this.#replacedBy(intent);
    // Exclude the replaced order, so that only the difference is checked.
    if (replaced !== undefined) this.reservations.lift(replaced);
    const reason = isPartOf(request, replaced) ? undefined : this.#reasonAgainst(request);
    if (replaced !== undefined) this.reservations.lower(replaced);
    if (reason !== undefined) return this.#deny(intent, reason);
    return {
      kind: "allowed",
      order: this.#reserve(request, replaced),
      lots: request.lots,
      priceTicks: request.priceTicks,
      clampedBy: this.#clampedBy,
      finding: this.#finding,
    };
  }

  /** What `decide` would answer, without reserving or counting anything. */
  preview(intent: Intent, nowNs: Nanos, yieldingLots = 0, yieldingUnits = 0): RiskVerdict {
    if (!this.#isOfDesk(intent)) return { lots: 0, rule: "invalidIntent", finding: undefined };
    const request = this.#fill(intent, nowNs, yieldingLots, yieldingUnits);
    const replaced = this.#replacedBy(intent);
    if (replaced !== undefined) this.reservations.lift(replaced);
    const reason = this.#reasonAgainst(request);
    if (replaced !== undefined) this.reservations.lower(replaced);
    return {
      lots: reason === undefined ? request.lots : 0,
      rule: reason ?? this.#clampedBy,
      finding: this.lastFinding,
    };
  }

  /** The lots that all checks but those of cash would allow. */
  lotsWithinCaps(intent: Intent, nowNs: Nanos, checks = this.#checks): Lots {
    if (!this.#isOfDesk(intent)) return 0;
    const request = this.#fill(intent, nowNs);
    const caps = checks.filter(({ reason }) => reason !== "freeBalance" && reason !== "budget");
    return this.#reasonAgainst(request, caps) === undefined ? request.lots : 0;
  }

  /** The limit that the last decision met. */
  get lastFinding(): Finding {
    return { ...this.#finding };
  }

  /** Takes a request through all checks, which may leave less of it. @returns why nothing is left */
  #reasonAgainst(request: RiskRequest, checks = this.#checksFor(request.scopes)): DeniedReason | undefined {
    const { intent, market } = request;
    const isHedge = opensHedge(intent);
    for (const check of checks) {
      if (isHedge && check.sparesHedges === true) continue;
      if (intent.isExit === true && check.sparesExits === true) continue;
      // Once more after each cut, because a check looks no further than the first limit that it meets.
      for (let lots = check.lotsAllowed(request, this.desk); lots !== request.lots;) {
        // Written so that NaN is denied too.
        const isEnough = lots >= market.listed.instrument.qtyLotsMin && intent.timeInForce !== TimeInForce.FOK;
        if (!isEnough) return check.reason;
        request.lots = lots;
        this.#clampedBy = check.reason;
        lots = check.lotsAllowed(request, this.desk);
      }
    }
    const isMore = intent.replaces === undefined && intent.isExit !== true;
    return isMore && this.reservations.isFull ? "tooManyWorking" : undefined;
  }

  /** All checks but those whose limits none of these scopes has. A scope's limits are replaced when they change, never edited. */
  #checksFor(scopes: readonly Scope[]): readonly RiskCheck[] {
    // A backtest has chosen its own, and changes its limits with each order.
    if (this.#checks !== RISK_CHECKS) return this.#checks;
    const known = this.#inForce.get(scopes);
    if (known?.limits.every((limits, at) => limits === scopes[at].limits) === true) return known.checks;
    const limits = scopes.map((scope) => scope.limits);
    const isSet = (name: LimitName): boolean => limits.some((each) => each[name] !== undefined);
    const checks = this.#checks.filter((check) => check.limits?.some(isSet) ?? true);
    this.#inForce.set(scopes, { limits, checks });
    return checks;
  }

  /** Working orders that violate a changed limit. Where several exceed it together, the newest are chosen. */
  ordersBeyondLimits(nowNs: Nanos): readonly number[] {
    const { reservations } = this;
    const { all } = reservations;
    for (const [, reservation] of all) reservations.lift(reservation);
    // One after the other comes back, as if it were new.
    const beyond = all.filter(([, reservation]) => {
      const isWithin = this.#isWithinLimits(reservation, nowNs);
      if (isWithin) reservations.lower(reservation);
      return !isWithin;
    });
    for (const [, reservation] of beyond) reservations.lower(reservation);
    return beyond.map(([order]) => order);
  }

  #isWithinLimits(reservation: Reservation, nowNs: Nanos): boolean {
    const { agent, market, side, terms } = reservation;
    const basis = { sequence: 0, midHalfTicks: 0 };
    const order = { agent, market, side, qtyLots: lotsOf(reservation), limitTicks: terms.priceTicks, basis };
    const request = this.#fill({ ...order, number: 0, madeNs: nowNs, expiresNs: nowNs }, nowNs);
    return AMOUNT_CHECKS.every((check) => check.lotsAllowed(request, this.desk) === request.lots);
  }

  /** A number for the next intent of an agent. */
  nextIntent(agent: number): number {
    return this.desk.lastIntents[agent] + 1;
  }

  /** A fill of an order was booked. */
  onFill(order: number, agent: number, market: number, side: Side, lots: Lots): void {
    this.desk.exposure.hold(agent, market, side === Side.buy ? lots : 0 - lots);
    this.reservations.reduce(order, lots);
  }

  /** An order has reached its final state: nothing of it can be filled any more. */
  onDone(order: number): void {
    this.reservations.close(order);
  }

  /** Counts an order against the rates of the scopes in which it lies. */
  countRates(market: number, agent: number, nowNs: Nanos): void {
    const { scopes, rates } = this.desk;
    for (const { number, limits } of scopes.of(market, agent)) {
      if (limits.ordersPerSecondMax !== undefined) rates.count(number, limits.ordersPerSecondMax, nowNs);
    }
  }

  /** The state that cannot be derived from retained orders. */
  get state(): RiskState {
    const { listing, roster, exposure, rates, scopes } = this.desk;
    const { total } = rowsOf(roster);
    const working = listing.markets.map(
      ({ number }) => [exposure.working(total, number, Side.buy), exposure.working(total, number, Side.sell)] as const,
    );
    const sent = rates.state.map(([scope, fullNs]) => {
      const { kind, name } = scopes.all[scope];
      return [kind, name, fullNs] as const;
    });
    return { kind: "riskKept", nextOrder: this.#nextOrder, working, rates: sent };
  }

  /** Working exposure is restored separately, order by order. */
  restore({ nextOrder, rates }: RiskState): void {
    this.#nextOrder = Math.max(this.#nextOrder, nextOrder);
    for (const [kind, name, fullNs] of rates) {
      const scope = this.desk.scopes.find(kind, name);
      if (scope !== undefined) this.desk.rates.restore(scope.number, fullNs);
    }
  }

  /** Intents are untrusted: one with an unknown agent, market or side has no limits to be checked against. */
  #isOfDesk(intent: Intent): boolean {
    const { agent, market, side, qtyLots, replaces } = intent;
    const { roster, listing } = this.desk;
    const isSide = side === Side.buy || side === Side.sell;
    const isKnown = isSide && agent in roster.agents && market in listing.markets && qtyLots >= 1;
    return isKnown && (replaces === undefined || this.#replacedBy(intent) !== undefined);
  }

  /** The reservation of the order that an intent replaces, if it is the same agent's resting limit order. */
  #replacedBy({ replaces, agent, market, side, limitTicks }: Intent): Reservation | undefined {
    const replaced = replaces === undefined ? undefined : this.reservations.find(replaces);
    const isOwn = replaced?.agent === agent && replaced.market === market && replaced.side === side;
    return isOwn && replaced.instead === undefined && limitTicks !== undefined ? replaced : undefined;
  }

  /** Restores the reservation of an order from an earlier epoch. */
  resume(order: EarlierOrder): void {
    this.#nextOrder = Math.max(this.#nextOrder, order.number + 1);
    this.#remember(order.agent, order.intent);
    const giving = { market: this.desk.listing.markets[order.market], side: order.side, priceTicks: order.priceTicks };
    this.#setAside({ order: order.number, agent: order.agent, lots: order.leavesLots, giving });
  }

  #deny({ agent, number }: Intent, reason: DeniedReason): RiskDecision {
    this.#remember(agent, number);
    return {
      kind: "denied",
      reason,
      finding: this.#finding,
      clampedBy: reason === "minNotional" ? this.#clampedBy : undefined,
    };
  }

  #remember(agent: number, number: number): void {
    const { lastIntents } = this.desk;
    lastIntents[agent] = Math.max(lastIntents[agent], number);
  }

  /** Reserves for a replace that needs no decision: one of an earlier epoch, or a cut. */
  resumeReplace(order: number, { priceTicks, leavesLots }: Pick<EarlierOrder, "priceTicks" | "leavesLots">): void {
    const replaced = this.reservations.find(order);
    if (replaced !== undefined) this.#widen(replaced, priceTicks, leavesLots);
  }

  #widen(replaced: Reservation, priceTicks: Ticks, leavesLots: Lots): void {
    const giving = { market: this.desk.listing.markets[replaced.market], side: replaced.side, priceTicks };
    this.reservations.widen(replaced, { priceTicks, leavesLots, unitsOfLot: unitsGivenForLot(giving) });
  }

  #reserve(request: RiskRequest, replaced: Reservation | undefined): number {
    const { intent, nowNs, lots } = request;
    this.#remember(intent.agent, intent.number);
    this.countRates(intent.market, intent.agent, nowNs);
    if (replaced !== undefined && intent.replaces !== undefined) {
      this.#widen(replaced, request.priceTicks, lots);
      return intent.replaces;
    }
    const order = this.numberFor(intent.agent, intent.market, this.#nextOrder);
    this.#nextOrder = order + 1;
    this.#setAside({ order, agent: intent.agent, lots, giving: request });
    return order;
  }

  #setAside({ order, agent, lots, giving }: { order: number; agent: number; lots: Lots; giving: Giving }): void {
    const { market, side, priceTicks } = giving;
    this.reservations.add(order, {
      agent,
      venue: market.venue,
      market: market.number,
      side,
      asset: assetGiven(giving),
      terms: { priceTicks, unitsOfLot: unitsGivenForLot(giving), leavesLots: lots },
      instead: undefined,
    });
  }

  #fill(intent: Intent, nowNs: Nanos, yieldingLots = 0, yieldingUnits = 0): RiskRequest {
    const { desk } = this;
    const request = this.#request;
    request.intent = intent;
    request.side = intent.side;
    request.nowNs = nowNs;
    request.market = desk.listing.markets[intent.market];
    request.scopes = desk.scopes.of(intent.market, intent.agent);
    request.reference = desk.references[intent.market];
    request.lots = intent.qtyLots;
    request.yieldingLots = intent.reduceOnly === true ? yieldingLots : 0;
    request.yieldingUnits = intent.reduceOnly === true ? yieldingUnits : 0;
    request.filledLots = 0;
    // 0 for a market order if the opposite side is empty.
    request.priceTicks = intent.limitTicks ?? takingTicks(desk, intent) ?? 0;
    const dearest = dearestTicks(request.reference, intent.side, request.priceTicks);
    request.unitsOfLot = desk.valuation.unitsOfLot(request.market, dearest);
    this.#finding.scope = undefined;
    this.#finding.limit = 0;
    this.#finding.found = 0;
    this.#clampedBy = undefined;
    return request;
  }
}

/** Whether a request only reduces an order's quantity, which is always allowed. */
function isPartOf({ intent, market }: RiskRequest, replaced: Reservation | undefined): boolean {
  if (replaced === undefined || intent.limitTicks !== replaced.terms.priceTicks) return false;
  const { qtyLots } = intent;
  const isWhole = Number.isInteger(qtyLots) && qtyLots >= market.listed.instrument.qtyLotsMin;
  return isWhole && qtyLots < replaced.terms.leavesLots;
}

/** Every field is written before it is read. */
function emptyRequest({ listing, references }: RiskDesk, finding: Finding): RiskRequest {
  return {
    intent: {
      number: 0,
      agent: 0,
      market: 0,
      side: Side.buy,
      qtyLots: 0,
      limitTicks: undefined,
      madeNs: 0,
      expiresNs: 0,
      basis: { sequence: 0, midHalfTicks: 0 },
    },
    side: Side.buy,
    nowNs: 0,
    market: listing.markets[0],
    scopes: [],
    reference: references[0],
    lots: 0,
    yieldingLots: 0,
    yieldingUnits: 0,
    filledLots: 0,
    priceTicks: 0,
    unitsOfLot: 0,
    finding,
  };
}
