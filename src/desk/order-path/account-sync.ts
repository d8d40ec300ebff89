import type { Nanos } from "../../core/units.ts";
import { Side, oppositeOf } from "../../model/side.ts";
import { SETTLED_FILLS_NS } from "../execution/execution-policy.ts";
import type { MarketRules } from "../model/market-rules.ts";
import type { OrderRecord } from "../model/order-record.ts";
import type { Mismatch } from "../model/reconciliation.ts";
import { HOUSE } from "../model/roster.ts";
import type { VenueAccount } from "../model/venue-account.ts";
import { reconcile } from "../portfolio/reconcile.ts";
import { AccountFollower } from "./account-follower.ts";
import type { AccountSyncOptions } from "./account-sync-options.ts";
import { LostOrders } from "./lost-orders.ts";
import type { SeenAccount } from "./path-memory.ts";
import { PublicDeposits } from "./public-deposits.ts";
import { UnknownPast } from "./unknown-past.ts";
import { VenueCharges } from "./venue-charges.ts";

/** How often an account is asked for again at once. */
const STALES_MAX = 10;

/** Each takes about a kilobyte, and full garbage collections take longer with every one. */
const DONE_ORDERS_MAX = 10_000;

/** How many exits may leave while the disk fails. */
const UNWRITTEN_ORDERS_MAX = 2_000;

/** The first account snapshot sets the opening positions and balances. */
const OPENING_POLICY = { positionDiffers: "venueWins", balanceDiffers: "venueWins" } as const;

export interface NumberedOrder {
  readonly number: number;
  readonly market: number;
  readonly side: Side;
}

/** Reconciles the venues' account snapshots with the desk's books, and blocks new risk while they disagree. */
export class AccountSync {
  /** By venue. */
  readonly seen: readonly SeenAccount[];
  /** Set for good once there are too many finished orders. They are then forgotten early. */
  #isCrowded = false;
  /** By venue, for real exchanges. */
  readonly followers = new Map<number, AccountFollower>();
  readonly unknownPast: UnknownPast;
  readonly lostOrders: LostOrders;
  readonly charges: VenueCharges;
  readonly #options: AccountSyncOptions;
  readonly #deposits: PublicDeposits;
  /** The numbers that the last epoch may have given to unwritten exits, and the markets and sides of such exits. */
  #unwritten: { readonly from: number; readonly to: number; readonly exits: ReadonlySet<string> } | undefined;

  constructor(options: AccountSyncOptions) {
    this.#options = options;
    this.unknownPast = new UnknownPast(options);
    this.lostOrders = new LostOrders(options);
    this.charges = new VenueCharges(options);
    this.#deposits = new PublicDeposits(options);
    this.seen = options.ports.map(() => ({ isOpen: false, asOfNs: -Infinity, settledNs: -Infinity, stales: 0 }));
  }

  /**
   * Fills from before the last settled account need not be reported again, unless one that was booked has not been
   * shown yet. Messages may have been on their way for as long as any can; where that does not help, for longer.
   */
  fillsSinceNs(venue: number): Nanos {
    const follower = this.followers.get(venue);
    if (follower !== undefined) return follower.fillsSinceNs;
    const { host, executionPolicy, portfolio } = this.#options;
    const { settledNs, stales, takenOverNs = -Infinity } = this.seen[venue];
    const earliestNs = Math.max(host.nowNs - executionPolicy.fillsNs, settledNs - this.#settledFillsNs, takenOverNs);
    if (stales > 1) return earliestNs;
    let sinceNs = settledNs;
    for (const { venueTimeNs } of portfolio.unconfirmed[venue].values()) sinceNs = Math.min(sinceNs, venueTimeNs);
    return Math.max(earliestNs, sinceNs - executionPolicy.arrivalNs);
  }

  /** Whether an account shows cash that is about to be booked. Until then it is too early to call the budget uncovered. */
  get awaitsDeposit(): boolean {
    return [...this.followers.values()].some(({ awaitsDeposit }) => awaitsDeposit);
  }

  tick(nowNs: Nanos): void {
    for (const [venue, follower] of this.followers) {
      this.#options.execution.health[venue].awaitsLostOrders = this.lostOrders.isSeekingAt(venue);
      follower.tick(nowNs);
    }
    this.charges.tick(nowNs);
  }

  onRules(venue: number, rules: readonly MarketRules[]): void {
    const { risk, host, execution } = this.#options;
    const isFirst = this.followers.size === 0;
    if (!this.followers.has(venue))
      this.followers.set(venue, new AccountFollower(venue, this.seen[venue], this.charges, this.#options));
    for (const each of rules) {
      risk.desk.rules[each.market] = each;
      if (each.kind === "spot") risk.desk.exposure.leaveOutHouse(each.market);
    }
    const { exposure, roster, listing } = risk.desk;
    const holds = (market: number): boolean => roster.agents.some((_, agent) => exposure.held(agent, market) !== 0);
    const { windows } = this.lostOrders;
    const mayHaveOrders = execution.orders.unfinished.length > 0 || windows.length > 0;
    if (!isFirst || (!mayHaveOrders && ![...listing.markets.keys()].some(holds))) return;
    // The last epoch may have sent exits that its disk did not take. Their ids must not be used again.
    const skipped = { ...risk.state, nextOrder: risk.state.nextOrder + 2 * UNWRITTEN_ORDERS_MAX };
    const from = windows.at(0)?.from ?? risk.state.nextOrder;
    this.#unwritten = { from, to: skipped.nextOrder, exits: new Set(this.#possibleExits()) };
    risk.restore(skipped);
    host.write(skipped);
  }

  /** Whether an order that the journal lacks may be an exit that the last epoch sent while its disk failed. */
  mayBeUnwrittenExit({ number, market, side }: NumberedOrder): boolean {
    if (this.#unwritten === undefined) return false;
    const { from, to, exits } = this.#unwritten;
    return number >= from && number < to && exits.has(`${market} ${side}`);
  }

  /** An unfinished entry counts too, since its fill may be as unwritten as its exit. */
  *#possibleExits(): Iterable<string> {
    const { portfolio, execution } = this.#options;
    for (const { positions } of portfolio.subAccounts)
      for (const [market, { lots }] of positions.entries())
        if (lots !== 0) yield `${market} ${lots > 0 ? Side.sell : Side.buy}`;
    for (const { plan } of execution.orders.working)
      if (!plan.reduceOnly) yield `${plan.market} ${oppositeOf(plan.side)}`;
    for (const { market } of this.lostOrders.windows.flatMap(({ grants }) => grants))
      yield* [`${market} ${Side.buy}`, `${market} ${Side.sell}`];
  }

  /** Lets exits leave for real exchanges while the journal cannot be written. */
  onDisk(state: "failing" | "working"): void {
    const { risk, execution } = this.#options;
    for (const venue of this.followers.keys())
      execution.sendUnwritten(venue, state === "failing" ? risk.state.nextOrder + UNWRITTEN_ORDERS_MAX : 0);
  }

  /** Marks a venue's state as unknown until its account is reconciled. */
  doubt(venue: number): void {
    const { risk } = this.#options;
    risk.desk.health[venue].on("accountDoubted");
    risk.desk.arePositionsKnown[venue] = false;
  }

  get #settledFillsNs(): Nanos {
    return this.#options.executionPolicy.settledFillsNs ?? (this.#isCrowded ? SETTLED_FILLS_NS : Infinity);
  }

  #forgetDone(): void {
    const { host, executionPolicy, books } = this.#options;
    this.#isCrowded ||= books.done.length >= DONE_ORDERS_MAX;
    const settledNs = Math.min(...this.seen.map((account) => account.settledNs));
    // A fill of a forgotten order would pass for a trade by hand.
    const oldestNs =
      this.followers.size > 0 ? settledNs - 2 * SETTLED_FILLS_NS : host.nowNs - 2 * executionPolicy.fillsNs;
    const closedBeforeNs = Math.max(oldestNs, settledNs - 2 * this.#settledFillsNs);
    if (!books.hasClosedBefore(closedBeforeNs)) return;
    host.write({ kind: "ordersForgotten", closedBeforeNs });
    books.forgetClosedBefore(closedBeforeNs);
  }

  onAccount(account: VenueAccount): void {
    const { executionPolicy, reconciliationPolicy, risk, portfolio, execution, ports, host, observers } = this.#options;
    const { venue, asOfNs } = account;
    // An answer that a younger one has overtaken.
    const seen = this.seen[venue];
    if (asOfNs <= seen.asOfNs) return;
    seen.asOfNs = asOfNs;
    risk.desk.health[venue].on("answered");
    for (const { market, liquidationTicks = 0 } of account.positions)
      risk.desk.liquidationTicks[market] = liquidationTicks;
    const follower = this.followers.get(venue);
    if (follower !== undefined) {
      if (follower.lacksFills(account)) return execution.requestAccount(venue);
      observers.onReconciled(follower.onAccount(account));
      return this.#forgetDone();
    }
    const isEarlier = !seen.isOpen;
    // An order may have arrived after the venue made its answer, or be done since: it is missed on one side then.
    const isSettled = ({ plan, status, sentNs }: OrderRecord): boolean =>
      portfolio.listing.markets[plan.market].venue === venue &&
      (status === "accepted" || status === "partiallyFilled") &&
      asOfNs - (sentNs ?? Infinity) > executionPolicy.arrivalNs;
    const isInDoubt = (order: OrderRecord | undefined): boolean =>
      order !== undefined && !isSettled(order) && order.closedNs >= asOfNs;
    const compared = reconcile({
      portfolio,
      account: {
        ...account,
        orders: account.orders.filter(({ clientOrderId }) => !isInDoubt(execution.orders.of(clientOrderId))),
      },
      coverage: ports[venue].coverage,
      working: execution.orders.working
        .filter(isSettled)
        .map(({ plan, clientOrderId }) => ({ market: plan.market, qtyLots: plan.qtyLots, clientOrderId })),
      policy: seen.isOpen ? reconciliationPolicy : { ...reconciliationPolicy, ...OPENING_POLICY },
      book: (fill) => execution.bookFill(fill),
      bookCharges: () => this.charges.book(account, () => !isEarlier),
    });
    const result = account.isPublic === true ? this.#deposits.book(compared) : compared;
    if (!result.isStale && !seen.isOpen) {
      host.write({ kind: "accountOpened", venue });
      seen.isOpen = true;
    }
    for (const { mismatch, resolution } of result.mismatches) {
      if (resolution === "venueWins") this.#takeOver(venue, mismatch);
    }
    if (!result.isStale && !result.isHalted) {
      seen.settledNs = asOfNs;
      host.write({ kind: "accountSettled", venue, asOfNs });
    }
    seen.stales = result.isStale ? seen.stales + 1 : 0;
    // Fills have come since the venue made its answer, so it says nothing of positions and balances: once more. A fill that
    // it never shows is left to the comparisons that come anyway.
    if (result.isStale && seen.stales <= STALES_MAX) execution.requestAccount(venue);
    risk.desk.health[venue].onCompared(result);
    risk.desk.arePositionsKnown[venue] =
      !result.isStale &&
      result.mismatches.every(
        ({ mismatch, resolution }) => resolution !== "halt" || mismatch.kind === "balanceDiffers",
      );
    this.#forgetDone();
    // What an account holds when it is first seen is what the desk begins with, and nothing that went wrong.
    const mismatches = result.mismatches.filter(
      ({ mismatch }) => !("isRounding" in mismatch) && (!isEarlier || !(mismatch.kind in OPENING_POLICY)),
    );
    observers.onReconciled({ ...result, mismatches });
  }

  /** Adopts the venue's state, and notifies the other stages. */
  #takeOver(venue: number, mismatch: Mismatch): void {
    const { host, ports, execution, risk } = this.#options;
    if (mismatch.kind === "orderGone") {
      execution.onEvent(venue, { kind: "canceled", clientOrderId: mismatch.clientOrderId });
    } else if (mismatch.kind === "orderNotOurs") {
      const { market, clientOrderId } = mismatch.order;
      // An order that the desk considers done has no reservation, and no owner to cancel it.
      if (execution.orders.of(clientOrderId) !== undefined) ports[venue].cancel(market, clientOrderId);
      else host.write({ kind: "orderAdopted", order: mismatch.order });
    } else if (mismatch.kind === "positionDiffers" && mismatch.markTicks !== undefined) {
      const { market, markTicks, ours, venues } = mismatch;
      host.write({ kind: "positionTaken", market, lots: venues, markTicks });
      risk.desk.exposure.hold(HOUSE, market, venues - ours);
    } else if (mismatch.kind === "balanceDiffers") {
      const { asset, venues } = mismatch;
      host.write({ kind: "balanceTaken", venue, asset, units: venues });
      risk.desk.funds.setHeld(venue, asset, Number(venues));
    }
  }
}
