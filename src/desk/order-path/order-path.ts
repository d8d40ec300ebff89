import type { Nanos } from "../../core/units.ts";
import type { TimerHandle } from "../../kernel/actor.ts";
import { TimeInForce } from "../../model/order-flags.ts";
import { SIDE_NAMES, Side } from "../../model/side.ts";
import type { ExecutionHost } from "../execution/execution-host.ts";
import type { ExecutionPolicy } from "../execution/execution-policy.ts";
import { Execution, type Yielding } from "../execution/execution.ts";
import type { RateLimit } from "../execution/send-budget.ts";
import type { DeskObservers } from "../model/desk-observer.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { Transfer } from "../model/entries/ensemble-entry.ts";
import type { IntentOutcome } from "../model/intent-outcome.ts";
import type { Intent } from "../model/intent.ts";
import type { OrderPlan, OrderRecord } from "../model/order-record.ts";
import type { ReconciliationPolicy } from "../model/reconciliation.ts";
import { mayRest } from "../model/right-of-way.ts";
import type { VenueFill } from "../model/venue-fill.ts";
import type { FinalityEvent, VenueEvent, VenuePort } from "../model/venue-port.ts";
import type { Portfolio } from "../portfolio/portfolio.ts";
import { ordersInTheWay } from "../risk/in-the-way.ts";
import type { RiskDecision, RiskEngine } from "../risk/risk-engine.ts";
import { AccountSync } from "./account-sync.ts";
import { Bookkeeping } from "./bookkeeping.ts";
import { ExitWatch } from "./exit-watch.ts";
import { PathMemory } from "./path-memory.ts";
import { openLotsOf, yieldedLots, yieldingOrders } from "./yielding-orders.ts";

/** The order path's dependencies. */
export interface OrderPathHost {
  readonly nowNs: Nanos;
  /** Appends to the journal. @returns the entry's number, for `onDurable` */
  write(entry: DeskEntry): number;
  setTimer(delayNs: Nanos, tag: number): TimerHandle;
  cancelTimer(timer: TimerHandle): void;
}

export interface OrderPathOptions {
  /** The desk's name in client order ids. */
  readonly name: string;
  readonly risk: RiskEngine;
  readonly portfolio: Portfolio;
  /** By venue. */
  readonly ports: readonly VenuePort[];
  readonly rateLimits: readonly (readonly RateLimit[])[];
  readonly executionPolicy: ExecutionPolicy;
  readonly reconciliationPolicy: ReconciliationPolicy;
  readonly host: OrderPathHost;
  /** Observers of order events. */
  readonly observers: DeskObservers;
}

/**
 * The one way from an intent to money: risk, execution and portfolio, joined. An order that leaves the desk has passed
 * the risk stage, is in the journal, and is known to the portfolio, in this order.
 */
export class OrderPath {
  readonly risk: RiskEngine;
  readonly portfolio: Portfolio;
  readonly execution: Execution;
  readonly exits: ExitWatch;
  /** Its durable state. */
  readonly memory: DurableStage;
  readonly #options: OrderPathOptions;
  readonly #books: Bookkeeping;
  readonly #accounts: AccountSync;

  constructor(options: OrderPathOptions) {
    this.#options = options;
    this.risk = options.risk;
    this.portfolio = options.portfolio;
    this.execution = new Execution({
      desk: options.name,
      listing: options.portfolio.listing,
      ports: options.ports,
      rateLimits: options.rateLimits,
      health: options.risk.desk.health,
      policy: options.executionPolicy,
      host: this.#executionHost(options),
    });
    const { risk, portfolio } = options;
    const { execution } = this;
    this.exits = new ExitWatch(risk.desk, (alarm) => options.observers.onAlarm(alarm));
    this.#books = new Bookkeeping({ risk, portfolio, orders: execution.orders });
    this.#accounts = new AccountSync({ ...options, execution, books: this.#books });
    this.memory = new PathMemory({ risk, portfolio, execution, books: this.#books, accounts: this.#accounts.seen });
  }

  /** Whether it forgets finished orders early, because there were too many. */
  get isCrowded(): boolean {
    return this.#accounts.isCrowded;
  }

  /** By venue. */
  get seenAccounts(): AccountSync["seen"] {
    return this.#accounts.seen;
  }

  /** Lets an intent become an order, if nothing speaks against it. */
  onIntent(intent: Intent): IntentOutcome {
    const venue = this.portfolio.listing.markets[intent.market]?.venue;
    if (intent.isExit !== true && venue !== undefined && !this.#hasRoom(venue)) {
      return { kind: "denied", reason: "tooManyWorking", finding: { scope: undefined, limit: 0, found: 0 } };
    }
    if (intent.isExit !== true && mayRest(intent) && this.exits.isStopping(intent)) {
      return { kind: "denied", reason: "flattening", finding: { scope: undefined, limit: 0, found: 0 } };
    }
    const { orders } = this.execution;
    const yielding =
      intent.side in SIDE_NAMES && venue !== undefined ? yieldingOrders(intent, this.execution, this.risk.desk) : [];
    const filledLots = intent.replaces === undefined ? 0 : orders.find(intent.replaces)?.filledLots;
    const decision = this.risk.decide(intent, this.#options.host.nowNs, yieldedLots(yielding), filledLots);
    if (intent.isExit === true) {
      const [rule, lots] = decision.kind === "denied" ? [decision.reason, 0] : [decision.clampedBy, decision.lots];
      for (const order of ordersInTheWay(this.risk, intent, { rule, lots })) this.execution.cancel(order);
    }
    if (decision.kind === "denied") {
      this.exits.onDenied(intent, decision.reason);
      return decision;
    }
    for (const each of yielding) if (each.keptLots > 0) this.#cut(each);
    const outcome = this.#execute(intent, decision, yielding);
    for (const { order, keptLots } of yielding)
      if (keptLots === 0 && mayRest(order.plan)) this.execution.cancel(order.plan.number);
    return outcome;
  }

  #hasRoom(venue: number): boolean {
    return this.execution.hasRoom(venue) && this.portfolio.orders[venue].hasRoom;
  }

  #cut({ order: { plan, filledLots, restsAtTicks = plan.worstTicks }, keptLots }: Yielding): void {
    const leavesLots = keptLots - filledLots;
    this.risk.resumeReplace(plan.number, { priceTicks: restsAtTicks, leavesLots });
    this.execution.replace(plan.number, { limitTicks: restsAtTicks, midHalfTicks: plan.midHalfTicks, leavesLots });
  }

  #execute(
    intent: Intent,
    decision: Extract<RiskDecision, { kind: "allowed" }>,
    after: readonly Yielding[],
  ): IntentOutcome {
    const { replaces, limitTicks } = intent;
    if (replaces !== undefined && limitTicks !== undefined) {
      const { midHalfTicks } = intent.basis;
      const order = this.execution.replace(replaces, { limitTicks, midHalfTicks, leavesLots: decision.lots }, after);
      return { kind: "replacing", order, clampedBy: decision.clampedBy };
    }
    this.#options.observers.stopwatch?.allowed(decision.order);
    // Only a closing order passes the risk stage with such a price.
    const meetsOwn = this.risk.desk.ownPrices[intent.market].wouldMeet(intent.side, decision.priceTicks);
    const plan: OrderPlan = {
      number: decision.order,
      agent: intent.agent,
      intent: intent.number,
      market: intent.market,
      side: intent.side,
      qtyLots: decision.lots,
      limitTicks: intent.limitTicks,
      worstTicks: decision.priceTicks,
      midHalfTicks: intent.basis.midHalfTicks,
      timeInForce: intent.timeInForce ?? TimeInForce.GTC,
      postOnly: intent.postOnly ?? false,
      reduceOnly: intent.reduceOnly ?? false,
      handling: intent.handling,
      cancelsOwn: meetsOwn || intent.isExit,
      exits: intent.exits,
      part: intent.part,
      parent: intent.parent,
    };
    return { kind: "placed", order: this.execution.place(plan, after), clampedBy: decision.clampedBy };
  }

  onVenueEvent(venue: number, event: VenueEvent): void {
    switch (event.kind) {
      case "account":
        this.#accounts.onAccount(event.account);
        break;
      case "fillFinalized":
      case "fillReverted":
        this.#onFinality(event);
        break;
      case "rules":
        break;
      case "funded":
        // At once, so that each funding is reported separately and allocated by the positions at that time.
        this.requestAccount(venue);
        break;
      case "sessionUp":
        // Reconcile before taking new risk.
        this.#accounts.doubt(venue);
        this.execution.onSession(venue, "up");
        this.execution.requestAccount(venue);
        break;
      case "sessionDown":
        this.#accounts.doubt(venue);
        this.execution.onSession(venue, "down");
        break;
      default:
        this.execution.onEvent(venue, event);
    }
  }

  onTimer(tag: number): void {
    this.execution.onTimer(tag);
  }

  /** The journal holds everything up to that entry. */
  onDurable(entry: number): void {
    this.execution.onDurable(entry);
  }

  /** Asks a venue for the account; new risk there waits for nothing but its answer. */
  requestAccount(venue: number): void {
    this.execution.requestAccount(venue);
  }

  /** Takes no new risk anywhere until all accounts have been compared. */
  distrust(): void {
    for (const venue of this.#options.ports.keys()) {
      this.#accounts.doubt(venue);
      this.requestAccount(venue);
    }
  }

  /** Books a quarantined fill for a sub-account. @returns whether there was such a fill */
  claim(quarantined: number, subAccount: number): boolean {
    const isClaimed = this.#books.claim(quarantined, subAccount);
    if (isClaimed) this.#options.host.write({ kind: "fillClaimed", quarantined, subAccount });
    return isClaimed;
  }

  /** Books a trade between two agents. @returns the buyer's fill and the seller's */
  transfer(terms: Omit<Transfer, "kind">): readonly VenueFill[] {
    const { host, observers } = this.#options;
    const { market, buyer, seller, qtyLots, priceTicks, cause } = terms;
    const entry: Transfer = { kind: "positionTransferred", ...terms };
    this.#books.transfer(entry);
    host.write(entry);
    return [buyer, seller].map((agent) => {
      const fill: VenueFill = {
        market,
        fillId: "0",
        clientOrderId: "",
        side: agent === buyer ? Side.buy : Side.sell,
        priceTicks,
        qtyLots,
        feeUnits: 0,
        feeAsset: this.portfolio.listing.markets[market].listed.quoteAsset,
        // Neither side has crossed the spread.
        liquidity: "maker",
        venueTimeNs: host.nowNs,
      };
      observers.onInternalFill(fill, agent, cause);
      this.#takeBackClosers(agent, market);
      return fill;
    });
  }

  #onFinality(event: FinalityEvent): void {
    const { host, observers } = this.#options;
    // Nearly always a duplicate, unless the event has overtaken its fill.
    this.execution.bookFill({ ...event.fill, isProvisional: true });
    host.write(event);
    const reverted = this.#books.resolve(event);
    if (reverted === undefined) return;
    observers.onFillReverted(reverted.fill, reverted.subAccount);
    this.#takeBackClosers(reverted.subAccount, reverted.fill.market);
  }

  /** Cancels closing orders that could open a position now that another order has reduced it. */
  #takeBackClosers(agent: number, market: number, filled?: OrderRecord): void {
    const { exposure } = this.risk.desk;
    for (const order of this.execution.orders.closers) {
      const { plan } = order;
      if (order === filled || !plan.reduceOnly || plan.agent !== agent || plan.market !== market) continue;
      if (openLotsOf([order]) > exposure.closable(agent, market, plan.side)) this.execution.cancel(plan.number);
    }
  }

  /** Whether a reduce-only order has lost its room while it waited: the orders that yielded to it were filled instead. */
  readonly #wouldOpen = ({ plan }: OrderRecord): boolean =>
    plan.reduceOnly && this.risk.desk.exposure.worst(plan.agent, plan.market, plan.side) > 0;

  #executionHost({ host, observers }: OrderPathOptions): ExecutionHost {
    return {
      get nowNs() {
        return host.nowNs;
      },
      write: (entry) => host.write(entry),
      setTimer: (delayNs, tag) => host.setTimer(delayNs, tag),
      cancelTimer: (timer) => host.cancelTimer(timer),
      fillsSinceNs: (venue) => this.#accounts.fillsSinceNs(venue),
      expect: (order) => this.#books.expect(order),
      book: (fill, order) => {
        const outcome = this.#books.book(fill, order?.plan.number);
        if (outcome.kind === "quarantined") host.write({ kind: "fillQuarantined", fill });
        // Of an order that was adopted the execution knows nothing, and writes nothing.
        else if (outcome.kind === "booked" && order === undefined) host.write({ kind: "fillBooked", order: 0, fill });
        observers.onFill(fill, order, outcome);
        if (outcome.kind === "booked" && order !== undefined)
          this.#takeBackClosers(order.plan.agent, fill.market, order);
        return outcome;
      },
      onSent: ({ plan }) => observers.stopwatch?.sent(plan.number),
      onAccepted: (order) => observers.onAccepted(order),
      onReplaced: (order, outcome, reason) => {
        this.risk.reservations.settle(order.plan.number, outcome);
        observers.onReplaced(order, outcome, reason);
      },
      onSettled: (order) => {
        this.execution.releaseHeld(this.#wouldOpen);
        observers.onSettled(order);
      },
      onFinal: (order) => {
        this.#books.close(order);
        this.exits.onFinal(order);
        observers.onFinal(order);
        this.execution.releaseHeld(this.#wouldOpen);
      },
      alarm: (alarm) => observers.onAlarm(alarm),
    };
  }
}
