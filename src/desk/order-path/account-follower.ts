import { NS_PER_MINUTE, NS_PER_SECOND } from "../../core/units.ts";
import type { Nanos, Ticks } from "../../core/units.ts";
import { Side } from "../../model/side.ts";
import { parseClientOrderId } from "../execution/client-order-id.ts";
import type { FillOutcome } from "../model/fill-outcome.ts";
import type { DeskMarket } from "../model/listing.ts";
import { closableUnder } from "../model/market-rules.ts";
import { isSettled } from "../model/order-status.ts";
import type { Mismatch, Reconciliation } from "../model/reconciliation.ts";
import { isUsualSplit } from "../model/share-split.ts";
import type { VenueAccount } from "../model/venue-account.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import { accountDifferences, isAlike, isRounding, surplusOf } from "../portfolio/account-differences.ts";
import type { Difference } from "../portfolio/account-differences.ts";
import { fillKey } from "../portfolio/portfolio.ts";
import { resolutionOf } from "../portfolio/reconcile.ts";
import { holdersOf, mayHaveSplit } from "../risk/price-jump.ts";
import { sharesCoins } from "../risk/risk-desk.ts";
import type { AccountSyncOptions } from "./account-sync-options.ts";
import { OthersOrders, unavailableLots } from "./others-orders.ts";
import { coinsBeyond, lostThrough } from "./own-lots.ts";
import type { SeenAccount } from "./path-memory.ts";
import { isOfShares, shareChangeOf } from "./share-changes.ts";
import type { VenueCharges } from "./venue-charges.ts";
import { hasSession } from "../model/venue-state.ts";

/** An exchange's lists may be this late, so each request for fills overlaps the last. */
const OVERLAP_NS = 30 * NS_PER_SECOND;
/** A difference counts once it has lasted so long. Until then it may be a late list. */
const CONFIRM_NS = 3 * NS_PER_SECOND;
/** Fills that would explain a difference are looked for so long. */
const SEARCH_NS = 10 * NS_PER_MINUTE;
/** After a start or a stall, exits wait this long at most to learn what has become of their positions. */
const BLIND_NS = 10 * NS_PER_SECOND;
/** And so much longer while the exchange has yet to be asked for lost orders, which begins with a wait of 15 s. */
const LOST_ORDERS_NS = 20 * NS_PER_SECOND;
/** So much of that wait is left for asking about single orders, if the account has not come. */
const QUERIES_NS = 6 * NS_PER_SECOND;

/**
 * Keeps the books equal to an account at a real exchange, on which the owner and the exchange act too. A difference that
 * nothing explains blocks entries until it goes away or an operator accepts it. It never blocks an exit. On a shared
 * account it does so only if it touches the desk's own coins, contracts or orders.
 */
export class AccountFollower {
  /** The differences that block entries. */
  unexplained: readonly Difference[] = [];
  /** When the last account was read whose holdings have been compared. */
  comparedNs: Nanos = -Infinity;
  readonly #venue: number;
  readonly #seen: SeenAccount;
  readonly #charges: VenueCharges;
  readonly #options: AccountSyncOptions;
  readonly #markets: readonly DeskMarket[];
  readonly #others: OthersOrders;
  #suspected: readonly Difference[] = [];
  #suspectedNs: Nanos = Infinity;
  #hasAnswer = false;
  /** Whether an order of the desk may have traded more than the books know. */
  #hasOrderInDoubt = false;
  #askNs: Nanos = Infinity;
  #blindUntilNs: Nanos = Infinity;
  #isAccountLate = false;
  #acceptsUntilNs: Nanos = -Infinity;
  /** By asset: the last deposit. If it was a payment whose record came late, it is taken back. */
  readonly #deposits = new Map<number, { readonly units: bigint; readonly atNs: Nanos }>();

  constructor(venue: number, seen: SeenAccount, charges: VenueCharges, options: AccountSyncOptions) {
    this.#charges = charges;
    this.#venue = venue;
    this.#seen = seen;
    this.#options = options;
    this.#others = new OthersOrders(options.risk.desk, venue);
    this.#markets = options.portfolio.listing.markets.filter((market) => market.venue === venue);
  }

  /** Trades by hand count however long the desk was away. Older versions forgot orders two hours after their end. */
  get fillsSinceNs(): Nanos {
    const { settledNs, takenOverNs = -Infinity, resumedNs = -Infinity } = this.#seen;
    return Math.max(settledNs - OVERLAP_NS, takenOverNs, resumedNs - this.#options.executionPolicy.fillsNs);
  }

  /** Whether the last comparison has found a difference that the next one must confirm. */
  get isUndecided(): boolean {
    return this.#suspected.length > 0 && this.unexplained.length === 0;
  }

  /** Whether cash has come in that the next comparison must confirm. */
  get awaitsDeposit(): boolean {
    const { reportingAsset } = this.#options.risk.desk.valuation;
    const isDeposit = (each: Difference): boolean =>
      each.kind === "balanceDiffers" && each.asset === reportingAsset && surplusOf(each) > 0n;
    return this.isUndecided && this.#suspected.some(isDeposit);
  }

  /** Whether the desk has just started or stalled, and loses nothing by waiting for the account's fills. */
  get awaitsAccount(): boolean {
    return !this.#options.risk.desk.arePositionsKnown[this.#venue] && !this.#isAccountLate;
  }

  /** What the last comparison has found, confirmed or not. */
  get differences(): readonly Difference[] {
    return this.#suspected;
  }

  /** Takes the account's number of a market's shares, which have split. They are no deposit. */
  takeShares(market: number): void {
    const { desk } = this.#options.risk;
    const isOther = (each: Difference): boolean => !isOfShares(desk, market, each);
    for (const each of this.#suspected) if (!isOther(each) && each.kind === "balanceDiffers") this.#take(each);
    this.#suspected = this.#suspected.filter(isOther);
    this.unexplained = this.unexplained.filter(isOther);
    desk.missingLots[market] = 0;
    this.#askNs = this.#options.host.nowNs;
  }

  /** Has the next comparisons book whatever differs. */
  accept(): void {
    this.#acceptsUntilNs = this.#options.host.nowNs + OVERLAP_NS;
  }

  tick(nowNs: Nanos): void {
    const { risk, execution, inner, portfolio } = this.#options;
    const { arePositionsKnown, references } = risk.desk;
    const untilNs = nowNs + BLIND_NS + (execution.health[this.#venue].awaitsLostOrders ? LOST_ORDERS_NS : 0);
    this.#blindUntilNs = arePositionsKnown[this.#venue] ? Infinity : Math.min(this.#blindUntilNs, untilNs);
    this.#isAccountLate = nowNs >= this.#blindUntilNs - QUERIES_NS;
    if (nowNs >= this.#blindUntilNs) arePositionsKnown[this.#venue] = true;
    for (const { number } of this.#markets) {
      // Older journals have such fees in their positions, and a fee may be paid in the coin of another market.
      if (portfolio.positions[number].lots === 0 || references[number].bidTicks === 0) continue;
      for (const agent of portfolio.subAccounts.keys()) inner.takeFees(agent, number, references[number].bidTicks);
    }
    if (nowNs < this.#askNs) return;
    this.#askNs = Infinity;
    execution.requestAccount(this.#venue);
  }

  /** Whether a fill of an order that the desk does not know is somebody else's business. */
  isOfOthers({ market, clientOrderId, isFlatten, bustOf = clientOrderId }: VenueFill): boolean {
    const { risk, name } = this.#options;
    return sharesCoins(risk.desk, market) && isFlatten !== true && parseClientOrderId(name, bustOf) === undefined;
  }

  /** The books may lack coins that others have just deposited, so only a snapshot can tell that a sale took the desk's. */
  bookForOthers(reported: VenueFill): FillOutcome {
    const { books, host, risk, execution } = this.#options;
    const fill: VenueFill = { ...reported, isOutside: true, isOfOthers: true };
    const outcome = books.book(fill, undefined);
    if (outcome.kind !== "booked") return outcome;
    host.write({ kind: "fillBooked", order: 0, fill });
    this.#others.onFill(fill);
    if (unavailableLots(risk.desk, fill.market) > 0) execution.requestAccount(this.#venue);
    return outcome;
  }

  /** The first snapshot may have been asked for before the venue was known to be a real one, with too few fills. */
  lacksFills({ fillsSinceNs }: VenueAccount): boolean {
    const isFirst = !this.#hasAnswer;
    this.#hasAnswer = true;
    return isFirst && fillsSinceNs > Math.max(0, this.fillsSinceNs);
  }

  onAccount(account: VenueAccount): Reconciliation {
    const { risk, host, reconciliationPolicy } = this.#options;
    const { venue, asOfNs } = account;
    const found = [...this.#bookFills(account), ...this.#compareOrders(account)];
    const mismatches = found.map((mismatch) => ({
      mismatch,
      resolution: resolutionOf(mismatch, reconciliationPolicy),
    }));
    if (account.balances !== undefined)
      for (const mismatch of this.#compareHoldings(account)) mismatches.push({ mismatch, resolution: "venueWins" });
    for (const mismatch of this.unexplained) mismatches.push({ mismatch, resolution: "halt" });
    this.#countMissing(account);
    const isStale = !this.#seen.isOpen;
    const isHalted = mismatches.some(({ resolution }) => resolution === "halt");
    if (isStale) this.#askNs = host.nowNs;
    else if (this.#suspected.length === 0 || asOfNs - this.#suspectedNs > SEARCH_NS) this.#settle(asOfNs);
    const health = risk.desk.health[venue];
    health.onCompared({ isStale, isHalted: isHalted || !hasSession(health.state) });
    risk.desk.arePositionsKnown[venue] = true;
    return { venue, mismatches, isStale, isHalted };
  }

  #bookFills(account: VenueAccount): Mismatch[] {
    const { portfolio, execution } = this.#options;
    const missed: Mismatch[] = [];
    const unconfirmed = portfolio.unconfirmed[this.#venue];
    for (const fill of account.fills) {
      const outcome = execution.bookFill(fill);
      if (outcome.kind !== "duplicate" && !this.isOfOthers(fill)) missed.push({ kind: "fillMissed", fill, outcome });
      unconfirmed.delete(fillKey(fill));
    }
    // A fill that the exchange has busted shows as a difference from then on.
    const listedFromNs = Math.max(account.fillsSinceNs, account.asOfNs - OVERLAP_NS);
    for (const [key, { venueTimeNs }] of unconfirmed) if (venueTimeNs < listedFromNs) unconfirmed.delete(key);
    // An account is opened again after a change of instruments.
    this.#charges.book(account, (market) => this.#seen.isOpen || portfolio.positions[market].hasTraded);
    return missed;
  }

  /** A list may be late, so it never ends an order: the desk asks about it. */
  #compareOrders({ orders, asOfNs }: VenueAccount): Mismatch[] {
    const { execution, ports, portfolio, executionPolicy, name, isExclusive } = this.#options;
    const listed = new Map(orders.map((order) => [order.clientOrderId, order]));
    const beforeNs = asOfNs - executionPolicy.arrivalNs;
    this.#hasOrderInDoubt = false;
    for (const order of execution.orders.unfinished) {
      if (portfolio.listing.markets[order.plan.market].venue !== this.#venue) continue;
      const { filledLots = Infinity } = listed.get(order.clientOrderId) ?? {};
      const mayHaveTraded = order.earlierLots + filledLots > order.filledLots && (order.sentNs ?? Infinity) < beforeNs;
      if (mayHaveTraded && isSettled(order)) execution.doubt(order);
      // A stop that waits for its entry cannot have traded, and a list may leave it out.
      if (execution.orders.carrierOf(order) === undefined)
        this.#hasOrderInDoubt ||= mayHaveTraded || order.status === "unknown";
    }
    const foreign: Mismatch[] = [];
    for (const order of orders) {
      const { market, clientOrderId } = order;
      if (parseClientOrderId(name, clientOrderId) === undefined) foreign.push({ kind: "orderNotOurs", order });
      else if ((execution.orders.of(clientOrderId)?.closedNs ?? -Infinity) < beforeNs)
        ports[this.#venue].cancel(market, clientOrderId);
    }
    return isExclusive === true ? foreign : [];
  }

  /** @returns the differences that were booked */
  #compareHoldings(account: VenueAccount): readonly Difference[] {
    const { portfolio, host, risk } = this.#options;
    const all = accountDifferences(portfolio, account);
    this.comparedNs = account.asOfNs;
    for (const each of all) if (isRounding(each)) this.#take(each);
    const isOpening = !this.#seen.isOpen;
    if (isOpening)
      this.#book(
        all.filter((each) => !isRounding(each)),
        account,
      );
    const found = this.#seen.isOpen ? all.filter((each) => !isRounding(each)) : [];
    if (!this.#seen.isOpen || this.#seen.chargesSinceNs === undefined) {
      this.#seen.chargesSinceNs = account.asOfNs;
      host.write({ kind: "accountOpened", venue: this.#venue, chargesSinceNs: account.asOfNs });
    }
    this.#seen.isOpen = true;
    const isKnown = (one: Difference): boolean => this.#suspected.some((other) => subjectOf(one) === subjectOf(other));
    if (found.length === 0 || !found.every(isKnown)) this.#suspectedNs = account.asOfNs;
    const isConfirmed = account.asOfNs - this.#suspectedNs >= CONFIRM_NS;
    const isBooked = isConfirmed && !this.#mayBeSplit(found) && found.every((each) => this.#mayBook(each, account));
    if (isBooked) this.#book(found, account);
    this.#suspected = isBooked ? [] : found;
    if (this.#suspected.length === 0) this.#acceptsUntilNs = -Infinity;
    if (isConfirmed || found.length === 0) this.unexplained = this.#suspected;
    else this.#askNs = this.#suspectedNs + CONFIRM_NS;
    if (isOpening || isBooked || risk.desk.sharesAccount) this.#closeMissingCoins(account);
    return isBooked ? found : [];
  }

  #countMissing({ orders, balances, asOfNs }: VenueAccount): void {
    const { risk, name, inner, host } = this.#options;
    const { missingLots } = risk.desk;
    for (const { number, listed } of this.#markets) {
      const coins = this.unexplained.find((each) => each.kind === "balanceDiffers" && each.asset === listed.baseAsset);
      missingLots[number] =
        coins === undefined ? 0 : Math.max(0, Math.ceil(Number(-surplusOf(coins)) / listed.lotUnits));
    }
    const { own = [], others = [] } = Object.groupBy(orders, ({ clientOrderId }) =>
      parseClientOrderId(name, clientOrderId) === undefined ? "others" : "own",
    );
    this.#others.count(others);
    if (balances === undefined || this.#suspected.length > 0) return;
    const { lost, isUndecided } = this.#others.judge(own, asOfNs);
    for (const coins of lost) inner.handOver(coins);
    if (isUndecided) this.#askNs = host.nowNs;
  }

  /** An account may show a split before the price does. Booked as a deposit, it would leave nothing to tell that price by. */
  #mayBeSplit(found: readonly Difference[]): boolean {
    const { risk, host } = this.#options;
    return this.#markets.some(({ number }) => {
      if (risk.desk.rules[number]?.maySplit !== true || holdersOf(risk.desk, number).length === 0) return false;
      const change = shareChangeOf(risk.desk, number, found);
      if (change === undefined) return false;
      return mayHaveSplit(risk.desk, number) || (isUsualSplit(change) && host.nowNs >= this.#acceptsUntilNs);
    });
  }

  #mayBook(difference: Difference, account: VenueAccount): boolean {
    const { reconciliationPolicy, host, isExclusive, risk } = this.#options;
    if (difference.kind === "positionDiffers" && this.#priceOf(difference) === 0) return false;
    if (reconciliationPolicy[difference.kind] === "venueWins" || host.nowNs < this.#acceptsUntilNs) return true;
    if (isExclusive === true || difference.kind === "positionDiffers") return false;
    const { asset } = difference;
    const units = surplusOf(difference);
    // A trade that the desk has missed would also have taken something away.
    if (units > 0n) return true;
    const isOwn = this.#hasOrderInDoubt || lostThrough(risk.desk, this.#venue, difference).length > 0;
    if (risk.desk.sharesAccount && !isOwn) return true;
    const deposit = this.#deposits.get(asset);
    if (
      deposit !== undefined &&
      host.nowNs - deposit.atNs < SEARCH_NS &&
      isAlike(account, asset, -deposit.units, units)
    )
      return true;
    if (isRecorded(account, asset, units)) return true;
    // The owner has converted dust.
    return this.#markets.some(({ number, listed }) => {
      const [rules, priceTicks] = [risk.desk.rules[number], risk.desk.references[number].bidTicks];
      if (listed.baseAsset !== asset || rules?.kind !== "spot" || priceTicks === 0) return false;
      return closableUnder(rules, Number(-units) / listed.lotUnits, priceTicks * listed.tickLotUnits) === 0;
    });
  }

  #book(found: readonly Difference[], account: VenueAccount): void {
    const { inner, observers, host } = this.#options;
    for (const each of found) {
      this.#take(each);
      const units = surplusOf(each);
      if (each.kind === "positionDiffers") inner.onPositionTaken(each.market, Number(units), this.#priceOf(each));
      else if (this.#seen.isOpen) {
        this.#deposits.set(each.asset, { units, atNs: host.nowNs });
        observers.onMoved(this.#venue, each.asset, units, isRecorded(account, each.asset, units));
      }
    }
  }

  /** Closes the agents' spot positions as far as their coins are gone, where books and account agree on that. */
  #closeMissingCoins({ venue, fills }: VenueAccount): void {
    const { inner, risk, portfolio } = this.#options;
    // The position in an older journal still includes the coins that went in fees.
    for (const { number: market } of this.#markets)
      for (const agent of portfolio.subAccounts.keys()) inner.takeFees(agent, market, this.#priceOf({ market }));
    for (const asset of new Set(this.#markets.map(({ listed }) => listed.baseAsset))) {
      if (this.#suspected.some((each) => each.kind === "balanceDiffers" && each.asset === asset)) continue;
      for (const lost of coinsBeyond(risk.desk, { venue, asset, units: portfolio.balances[venue].of(asset) })) {
        const { market } = lost;
        const sale = fills.findLast(
          (fill) => fill.market === market && fill.side === Side.sell && this.isOfOthers(fill),
        );
        inner.handOver({ ...lost, priceTicks: this.#priceOf({ market, markTicks: sale?.priceTicks }) });
      }
    }
  }

  #take(difference: Difference): void {
    const { books, host } = this.#options;
    if (difference.kind === "balanceDiffers") {
      books.takeBalance(this.#venue, difference.asset, difference.venues);
      host.write({ kind: "balanceTaken", venue: this.#venue, asset: difference.asset, units: difference.venues });
      return;
    }
    const { market, venues: lots } = difference;
    const markTicks = this.#priceOf(difference);
    books.takePosition(market, lots, markTicks);
    host.write({ kind: "positionTaken", market, lots, markTicks });
  }

  /** The exchange's figure, the market, or else what the position cost; 0 without any. */
  #priceOf({ market, markTicks }: { readonly market: number; readonly markTicks?: Ticks | undefined }): Ticks {
    const { risk, portfolio } = this.#options;
    const { lots, average, listed } = portfolio.positions[market];
    const costTicks = lots === 0 ? 0 : Math.round(Math.abs(Number(average.costUnits) / lots / listed.tickLotUnits));
    return markTicks ?? (risk.desk.references[market].bidTicks || costTicks);
  }

  #settle(asOfNs: Nanos): void {
    const { host, portfolio } = this.#options;
    const venue = this.#venue;
    this.#seen.settledNs = asOfNs;
    host.write({ kind: "accountSettled", venue, asOfNs });
    const beforeNs = asOfNs - SEARCH_NS;
    if (!portfolio.orders[venue].hasOutsideBefore(beforeNs)) return;
    portfolio.orders[venue].forgetOutsideBefore(beforeNs);
    host.write({ kind: "outsideForgotten", venue, beforeNs });
  }
}

/** Whether the latest rows of the exchange's ledger add up to this change of a balance. */
function isRecorded(account: VenueAccount, asset: number, units: bigint): boolean {
  let moved = 0n;
  for (const movement of (account.movements ?? []).toReversed()) {
    if (movement.asset === asset) moved += movement.units;
    if (isAlike(account, asset, moved, units)) return true;
  }
  return false;
}

function subjectOf(difference: Difference): string {
  const sign = surplusOf(difference) > 0n ? "more" : "less";
  return difference.kind === "balanceDiffers" ? `${sign} of ${difference.asset}` : `${sign} in ${difference.market}`;
}
