import { DAY_MS } from "../../core/bar-interval.ts";
import { UserError } from "../../core/errors.ts";
import { nearest } from "../../core/suggestion.ts";
import type { Lots, Nanos, Ticks, Units } from "../../core/units.ts";
import type { Leg } from "../../desk/model/order-leg.ts";
import { stopOf } from "../../desk/model/exits.ts";
import type { Intent } from "../../desk/model/intent.ts";
import type { RiskVerdict } from "../../desk/model/intent-outcome.ts";
import type { LimitName, Limits } from "../../desk/model/limits.ts";
import { LIMITS, withSharesNamed } from "../../desk/model/limits.ts";
import { DeskListing } from "../../desk/model/listing.ts";
import { Roster } from "../../desk/model/roster.ts";
import { RISK_CHECKS } from "../../desk/risk/checks.ts";
import { takingTicks } from "../../desk/risk/exit-price.ts";
import { limitUse } from "../../desk/risk/limit-use.ts";
import type { RiskCheck } from "../../desk/risk/request.ts";
import { allow } from "../../desk/risk/request.ts";
import { openRiskDesk } from "../../desk/risk/risk-desk.ts";
import type { RiskDecision } from "../../desk/risk/risk-engine.ts";
import { RiskEngine } from "../../desk/risk/risk-engine.ts";
import { sizedLots } from "../../desk/risk/sizing/sized-lots.ts";
import type { Instrument } from "../../model/instrument.ts";
import type { TrackRecorder } from "../../results/performance/track-recorder.ts";
import type { BarFill, BarOrder, FillRules } from "../bars/bar-order.ts";
import { signOf, takerTicks } from "../bars/bar-order.ts";
import type { MarginAccount } from "../bars/margin-account.ts";
import { expectedValue, limitValue } from "../../world/desk/limit-value.ts";
import type { BacktestSettings } from "../settings.ts";
import { powerOfTen } from "../../core/decimal.ts";
import { Side } from "../../model/side.ts";
import { noUsage, SummedLimits } from "./summed-limits.ts";
import type { Ticker } from "../engine/ticker.ts";
import { hasLossLimit, isLossReached } from "../../desk/risk/loss-limit.ts";
import { POSITION_CHECKS } from "../../desk/risk/checks/hedge-room.ts";

const AGENT = 1;
/** These need an order book or a feed. */
export const UNSUPPORTED: ReadonlySet<string> = new Set<LimitName>(["slippageMax", "referenceAgeMax"]);

/** The desk's risk stage over bars. It judges an order at the price at which the order arrives or its stop fires. */
export class BarRisk {
  readonly hasLossLimits: boolean;
  readonly hasWindow: boolean;
  /** The equity at other venues, in the account's currency. Limits and sizes count it, and it pays for nothing. */
  elsewhereUnits: Units = 0;
  readonly #engine: RiskEngine;
  readonly #account: MarginAccount;
  readonly #rules: FillRules;
  readonly #ticker: Ticker;
  readonly #recorder: Pick<TrackRecorder, "markOrder">;
  readonly #limits: Limits;
  /** Shared by all markets; undefined without such limits. */
  readonly #sums: SummedLimits | undefined;
  readonly #usage = noUsage();
  readonly #scale: number;
  readonly #isSigned: boolean;
  /** Of the order that is being judged. */
  #marketTicks = 0;
  #limitTicks: Ticks | undefined;

  /** @param sibling that of another market on the same account */
  constructor(
    account: MarginAccount,
    rules: FillRules,
    {
      limits,
      instrumentLimits,
      currency,
      ticker,
      cashElsewhere,
      originMs,
      recorder,
    }: Pick<BacktestSettings, "limits"> & {
      /** Those that count this market alone. */
      readonly instrumentLimits: BacktestSettings["limits"];
      readonly currency: string;
      readonly ticker: Ticker;
      readonly cashElsewhere: number;
      /** Time 0 of the ticker's clock. */
      readonly originMs: number;
      readonly recorder: Pick<TrackRecorder, "markOrder">;
    },
    sibling?: BarRisk,
  ) {
    const { instrument } = rules;
    // A second market, which never trades, lists the account's currency with the same decimals.
    const home =
      currency === instrument.quote
        ? []
        : [{ ...instrument, symbol: `${instrument.symbol} rate`, base: instrument.quote, quote: currency }];
    const listing = new DeskListing([{ name: "bars", instruments: [instrument, ...home] }]);
    const roster = new Roster([{ name: "agent", strategy: "strategy" }]);
    // Trading windows are in UTC, as on a desk.
    const dayEndNs = (DAY_MS - (originMs % DAY_MS)) * 1e6;
    const own = openRiskDesk({ dayEndNs, listing, roster, reportingAsset: listing.assets.indexOf(currency) });
    const desk = sibling === undefined ? own : { ...own, rates: sibling.desk.rates };
    desk.health[0].on("accountAgreed");
    this.#limits = desk.scopes.portfolio.limits = parseLimits(limits, instrument);
    const ofInstrument = parseLimits(instrumentLimits, instrument);
    for (const scope of desk.scopes.of(0, AGENT)) if (scope.kind === "instrument") scope.limits = ofInstrument;
    this.hasLossLimits = hasLossLimit(desk.scopes.portfolio);
    this.hasWindow = (this.#limits.windowOpens ?? this.#limits.windowCloses) !== undefined;
    const { grossExposureMax, netExposureMax, positionsMax } = this.#limits;
    if ((grossExposureMax ?? netExposureMax ?? positionsMax) !== undefined)
      this.#sums = sibling === undefined ? new SummedLimits() : sibling.#sums;
    this.#scale = powerOfTen(instrument.quoteDecimals);
    this.elsewhereUnits = Math.round(cashElsewhere * this.#scale);
    desk.equity.open(desk.scopes.portfolio.number, account.cashUnits + this.elsewhereUnits);
    this.#isSigned = (instrument.priceTicksMin ?? 1) < 1;
    // Own prices that were shifted at different times cannot be compared. Pairs span two of these stages, so `BarPair` judges them.
    const applies = ({ reason, limits: names }: RiskCheck): boolean =>
      !reason.startsWith("hedge") &&
      !(this.#isSigned && reason === "selfCross") &&
      (names?.some((name) => name in this.#limits || name in ofInstrument) ?? true);
    const checks = RISK_CHECKS.filter(applies).map((check) =>
      check.reason === "freeBalance" ? this.#freeMargin(rules) : check,
    );
    this.#engine = new RiskEngine(desk, { checks });
    this.#account = account;
    this.#rules = rules;
    this.#ticker = ticker;
    this.#recorder = recorder;
  }

  get desk(): RiskEngine["desk"] {
    return this.#engine.desk;
  }

  /** 0 before the first close. */
  get closeTicks(): Ticks {
    return this.#ticker.closeTicks;
  }

  /** Tells the other markets how much of the summed limits this one takes. */
  share(markTicks: Ticks): void {
    if (this.#sums === undefined) return;
    const { exposure } = this.#engine.desk;
    const lot = (Math.abs(markTicks) * this.#account.terms.tickLotUnits * this.#account.rate) / this.#scale;
    this.#sums.update(this.#usage, exposure.worst(AGENT, 0, Side.buy) * lot, exposure.worst(AGENT, 0, Side.sell) * lot);
  }

  /** After a split, a dividend or a roll, none of which is a move of the market. */
  adjust(addedLots: Lots, factor: number, gapTicks: Ticks): void {
    this.#engine.desk.exposure.hold(AGENT, 0, addedLots);
    this.#ticker.closeTicks = Math.round(this.closeTicks * factor) + gapTicks;
  }

  /** For an order whose terms one of those has changed. */
  reserveAnew({ reservation: number, legs: [{ side, limitTicks }], leavesLots }: BarOrder): void {
    const old = number === undefined ? undefined : this.#engine.reservations.find(number);
    if (number === undefined || old === undefined) return;
    const priceTicks = Math.max(1, limitTicks ?? old.terms.priceTicks);
    this.#engine.onDone(number);
    this.#engine.resume({ number, agent: AGENT, intent: 0, market: 0, side, priceTicks, leavesLots });
  }

  /** Values the account. @returns the loss limit that it has reached, if any */
  mark(markTicks: Ticks): "dailyLoss" | "drawdown" | undefined {
    const { desk } = this.#engine;
    const { portfolio } = desk.scopes;
    desk.equity.update(portfolio.number, this.#equityAt(markTicks));
    if (!this.hasLossLimits) return undefined;
    if (isLossReached(desk, portfolio, "drawdown")) return "drawdown";
    return isLossReached(desk, portfolio, "dailyLoss") ? "dailyLoss" : undefined;
  }

  startDay(): void {
    this.#engine.desk.equity.startDay();
  }

  lotsOf({ request, legs: [leg] }: BarOrder, marketTicks: Ticks): Lots {
    const { size, side, exits } = request;
    if (request.isAllEquity === true) return this.#lotsOfAllEquity(leg, marketTicks) || request.qtyLots;
    if (size === undefined) return request.qtyLots;
    this.#moveTo(marketTicks, side);
    const priceTicks = leg.limitTicks ?? leg.triggerTicks ?? marketTicks;
    const [seenTicks, stopTicks] = [this.#seen(priceTicks), exits && stopOf(side, priceTicks, exits)];
    return sizedLots(this.#engine.desk, size, {
      market: 0,
      side,
      priceTicks: seenTicks,
      stopTicks: stopTicks === undefined ? undefined : stopTicks + seenTicks - priceTicks,
    });
  }

  /** What the equity buys with its costs, if no other market took any of it; 0 unless the order opens a position. */
  #lotsOfAllEquity(leg: Leg, marketTicks: Ticks): Lots {
    const account = this.#account;
    if (account.lots !== 0) return 0;
    const { takerMillionths, fixed } = this.#rules;
    const priceTicks = takerTicks(leg, marketTicks, this.#rules);
    const lotUnits = Math.max(1, Math.abs(priceTicks)) * account.terms.tickLotUnits;
    const freedUnits = 0 - account.otherExposureUnits;
    const affordableLots = account.affordableLots(signOf(leg.side), priceTicks, takerMillionths, fixed, freedUnits);
    return Math.max(0, Math.min(Math.floor(account.equityAt(marketTicks) / lotUnits), affordableLots));
  }

  /** What `decide` would say of a plain order at the last close, and the price at which it would value it. */
  preview(order: BarOrder, nowNs: Nanos): RiskVerdict & { readonly worstTicks: Ticks | undefined } {
    const intent = this.#intentOf(order, order.legs[0], order.leavesLots, this.closeTicks, nowNs);
    const verdict = this.#engine.preview(intent, nowNs, this.desk.exposure.working(AGENT, 0, intent.side));
    return { ...verdict, worstTicks: takingTicks(this.desk, intent) };
  }

  /** Counts orders and cancels that are still on their way. @returns what undoes that */
  suppose(sent: readonly BarOrder["request"][], canceled: readonly BarOrder[]): () => void {
    const engine = this.#engine;
    const lifted = canceled.flatMap(({ reservation = 0 }) => engine.reservations.find(reservation) ?? []);
    for (const reservation of lifted) engine.reservations.lift(reservation);
    const numbers = sent.map(({ side, qtyLots: leavesLots, limitTicks = this.closeTicks }) => {
      const [number, priceTicks] = [engine.state.nextOrder, Math.max(1, limitTicks)];
      engine.resume({ number, agent: AGENT, intent: 0, market: 0, side, priceTicks, leavesLots });
      return number;
    });
    this.share(this.closeTicks);
    return () => {
      for (const number of numbers) engine.onDone(number);
      for (const reservation of lifted) engine.reservations.lower(reservation);
      this.share(this.closeTicks);
    };
  }

  /** The lots of a new order that the limits would allow at this price, whatever the cash. */
  lotsWithinCaps(order: BarOrder, lots: Lots, marketTicks: Ticks): Lots {
    const { nowNs } = this.#ticker;
    return this.#engine.lotsWithinCaps(this.#intentOf(order, order.legs[0], lots, marketTicks, nowNs), nowNs);
  }

  /** The same for a hedge, which only the limits on positions bound. */
  lotsWithinPositionLimits(order: BarOrder, marketTicks: Ticks): Lots {
    const { nowNs } = this.#ticker;
    const intent = this.#intentOf(order, order.legs[0], order.leavesLots, marketTicks, nowNs);
    return this.#engine.lotsWithinCaps(intent, nowNs, POSITION_CHECKS);
  }

  /** Counts lots as working, for the other markets' limits too. @returns what undoes that */
  supposeLots(side: Side, lots: Lots, markTicks: Ticks): () => void {
    const { exposure } = this.desk;
    exposure.reserve(AGENT, 0, side, lots);
    this.share(markTicks);
    return () => {
      exposure.release(AGENT, 0, side, lots);
      this.share(markTicks);
    };
  }

  /** The buying power that the worse side's working orders would take beyond the position's. Bids count as a desk reserves for them. */
  tiedUnits(markTicks: Ticks): Units {
    const { exposure, funds, listing } = this.desk;
    const bidLots = exposure.working(AGENT, 0, Side.buy);
    if (bidLots + exposure.working(AGENT, 0, Side.sell) === 0) return 0;
    const account = this.#account;
    const ofLot = account.exposureOfLot(markTicks);
    const reservedUnits = funds.reserved(0, listing.markets[0].listed.quoteAsset);
    const ofBidLot = bidLots && account.exposureOfLot(reservedUnits / bidLots / account.terms.tickLotUnits);
    const longLots = Math.max(0, account.lots);
    const long = longLots * ofLot + Math.max(0, this.worstLots(Side.buy) - longLots) * ofBidLot;
    const short = this.worstLots(Side.sell) * ofLot;
    return Math.max(0, Math.max(long, short) - Math.abs(account.lots) * ofLot);
  }

  /** The position if all working orders of a side fill, counted towards that side. */
  worstLots(side: Side): Lots {
    return this.desk.exposure.worst(AGENT, 0, side);
  }

  /** A limit's value, and how much of it is taken as far as this market knows. */
  standingOf(name: LimitName): { value: number | undefined; used: number | undefined } {
    return { value: this.#limits[name], used: limitUse(this.desk, this.desk.scopes.portfolio, name, 0) };
  }

  #intentOf(order: BarOrder, { side, limitTicks }: Leg, qtyLots: Lots, marketTicks: Ticks, nowNs: Nanos): Intent {
    const { timeInForce, reduceOnly, handling, exits, legs } = order.request;
    const isStop = legs !== undefined;
    this.#moveTo(marketTicks, side);
    this.#limitTicks = limitTicks;
    const priceTicks = limitTicks ?? marketTicks;
    const stopTicks = exits && stopOf(side, priceTicks, exits);
    return {
      number: this.#engine.nextIntent(AGENT),
      agent: AGENT,
      market: 0,
      side,
      qtyLots,
      limitTicks: limitTicks === undefined ? undefined : this.#seen(limitTicks),
      timeInForce,
      reduceOnly,
      handling,
      exits,
      stopTicks: stopTicks === undefined ? undefined : stopTicks + this.#seen(priceTicks) - priceTicks,
      replaces: order.reservation,
      madeNs: nowNs,
      expiresNs: nowNs,
      basis: { sequence: 0, midHalfTicks: 2 * this.#seen(isStop ? marketTicks : this.closeTicks || marketTicks) },
    };
  }

  decide(order: BarOrder, leg: Leg, qtyLots: Lots, marketTicks: Ticks, nowNs: Nanos): RiskDecision {
    const engine = this.#engine;
    const intent = this.#intentOf(order, leg, qtyLots, marketTicks, nowNs);
    const { side, reduceOnly } = intent;
    this.#recorder.markOrder(this.#ticker.nowMs, this.#equityAt(marketTicks) / this.#scale);
    const decision = engine.decide(intent, nowNs, engine.desk.exposure.working(AGENT, 0, side), order.filledLots);
    if (decision.kind === "denied") return decision;
    if (order.reservation !== undefined) engine.reservations.settle(decision.order, "replaced");
    // The venue enforces reduce-only, so a target and a stop may both cover the whole position.
    if (reduceOnly === true) engine.onDone(decision.order);
    else order.reservation = decision.order;
    return decision;
  }

  onFill({ order, side, qtyLots, dustLots }: BarFill): void {
    this.#engine.onFill(order?.reservation ?? 0, AGENT, 0, side, qtyLots);
    if (dustLots !== undefined) this.desk.exposure.hold(AGENT, 0, 0 - dustLots);
  }

  /** The reservations that break a limit after a fill that had none, such as an exit's. */
  beyondLimits({ side, priceTicks }: BarFill, nowNs: Nanos): readonly number[] {
    if (this.#engine.desk.exposure.working(AGENT, 0, side) === 0) return [];
    this.#moveTo(priceTicks, side);
    return this.#engine.ordersBeyondLimits(nowNs);
  }

  release(order: BarOrder): void {
    if (order.reservation !== undefined) this.#engine.onDone(order.reservation);
    order.reservation = undefined;
  }

  #moveTo(marketTicks: Ticks, side: Side): void {
    const { references, equity, scopes, valuation, listing } = this.#engine.desk;
    const reference = references[0];
    if (this.#sums !== undefined)
      scopes.portfolio.limits = this.#sums.leftOf(this.#limits, this.#usage, side, this.#scale);
    this.#marketTicks = marketTicks;
    reference.bidTicks = reference.askTicks = this.#seen(marketTicks);
    valuation.setRate(listing.markets[0].listed.quoteAsset, this.#account.rate);
    reference.volatilityMillionths = this.#ticker.volatilityMillionths ?? reference.volatilityMillionths;
    equity.update(scopes.portfolio.number, this.#equityAt(marketTicks));
  }

  /** Of all venues, in the account's currency. */
  #equityAt(priceTicks: Ticks): Units {
    return this.#account.equityAt(priceTicks) * this.#account.rate + this.elsewhereUnits;
  }

  /** The checks know only prices above 0. They see a market below it as far above, and other prices at their distance from it. */
  #seen(ticks: Ticks): Ticks {
    return this.#isSigned ? Math.max(1, ticks - 2 * Math.min(0, this.#marketTicks)) : ticks;
  }

  /** The balance check of a margin account, whose fee and fill price are known. */
  #freeMargin(rules: FillRules): RiskCheck {
    return {
      reason: "freeBalance",
      lotsAllowed: (request, { exposure }) => {
        const { side, reduceOnly } = request.intent;
        if (reduceOnly === true) return request.lots;
        const priceTicks = takerTicks(
          { side, triggerTicks: undefined, limitTicks: this.#limitTicks },
          this.#marketTicks,
          rules,
        );
        const account = this.#account;
        const { takerMillionths, fixed } = rules;
        const lots = account.affordableLots(signOf(side), priceTicks, takerMillionths, fixed, account.otherTiedUnits);
        const limit = lots - exposure.working(AGENT, 0, side);
        return limit >= request.lots ? request.lots : allow(request, limit, { limit, found: request.lots });
      },
    };
  }
}

function parseLimits(given: BacktestSettings["limits"], { quoteDecimals }: Instrument): Limits {
  const known = LIMITS.filter(({ name }) => !UNSUPPORTED.has(name));
  const entries = Object.entries(withSharesNamed(given)).map(([name, text]) => {
    const entry = known.find((limit) => limit.name === name);
    if (entry === undefined) {
      const names = known.map((limit) => limit.name);
      const meant = nearest(name, names);
      const hint = meant === undefined ? `expected one of ${names.join(", ")}` : `did you mean ${meant}?`;
      throw new UserError(`--limit: a backtest on bars has no limit ${name}; ${hint}`);
    }
    const value = limitValue(entry.unit, text, quoteDecimals);
    if (value === undefined) throw new UserError(`--limit ${name}: ${expectedValue(entry.unit)}, found ${text}`);
    return [name, value] as const;
  });
  return Object.fromEntries(entries);
}
