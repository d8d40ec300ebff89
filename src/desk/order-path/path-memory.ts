import type { Nanos } from "../../core/units.ts";
import type { Bookkeeping } from "./bookkeeping.ts";
import type { DeskEntry } from "../model/entries/desk-entry.ts";
import type { DurableStage } from "../model/durable-stage.ts";
import type { Execution } from "../execution/execution.ts";
import type { ExecutionEntry } from "../model/entries/execution-entry.ts";
import type { OrderRecord, PlannedReplace } from "../model/order-record.ts";
import { isFinal } from "../model/order-status.ts";
import { endReplace } from "../execution/replace.ts";
import { rememberPortfolio, restorePortfolio } from "../portfolio/portfolio-memory.ts";
import type { Portfolio } from "../portfolio/portfolio.ts";
import type { RiskEngine } from "../risk/risk-engine.ts";

export interface PathMemoryOptions {
  readonly risk: RiskEngine;
  readonly portfolio: Portfolio;
  readonly execution: Execution;
  readonly books: Bookkeeping;
  /** By venue. */
  readonly accounts: readonly SeenAccount[];
}

/** The observed state of a venue's account. */
export interface SeenAccount {
  /** Whether what it began with has been taken over. */
  isOpen: boolean;
  /** The time of the newest snapshot received. */
  asOfNs: Nanos;
  /** Until when both sides have every fill for sure. */
  settledNs: Nanos;
  /** How many answers in a row have not shown a fill that was booked. */
  stales: number;
  /** Fills before this time are part of the opening positions. */
  takenOverNs?: Nanos;
  /** When an earlier epoch wrote its last entry. */
  resumedNs?: Nanos;
  /** Earlier charges for liquidations are in the opening balances, or were booked by a release that kept no list of them. */
  chargesSinceNs?: Nanos;
}

/**
 * The durable state of orders and their results: execution, portfolio and the risk stage's reservations, which change
 * together. An order that is not known to be done may be working: its fate is unknown until the venue has been queried,
 * which `takeOver` does.
 */
export class PathMemory implements DurableStage {
  readonly #options: PathMemoryOptions;

  constructor(options: PathMemoryOptions) {
    this.#options = options;
  }

  follow(entry: DeskEntry, atNs: Nanos): void {
    const { risk, portfolio, books, accounts } = this.#options;
    for (const account of accounts) account.resumedNs = atNs;
    switch (entry.kind) {
      case "orderPlaced":
      case "orderRetried":
      case "cancelWanted":
      case "replaceWanted":
      case "replaceEnded":
      case "fillBooked":
      case "orderClosed":
      case "ordersForgotten":
      case "orderKept":
        this.#followOrder(entry, atNs);
        break;
      case "positionTaken":
        books.takePosition(entry.market, entry.lots, entry.markTicks, atNs);
        break;
      case "positionTransferred":
        books.transfer(entry, atNs);
        break;
      case "feeTakenInKind":
        books.takeFeeInKind(entry, atNs);
        break;
      case "outsideForgotten":
        portfolio.orders[entry.venue].forgetOutsideBefore(entry.beforeNs);
        break;
      case "balanceTaken":
        books.takeBalance(entry.venue, entry.asset, entry.units);
        break;
      case "accountOpened":
        if (entry.chargesSinceNs !== undefined) accounts[entry.venue].chargesSinceNs = entry.chargesSinceNs;
        accounts[entry.venue].isOpen = true;
        break;
      case "accountTakenOver":
        accounts[entry.venue].takenOverNs = entry.asOfNs;
        break;
      case "accountSettled":
        Object.assign(accounts[entry.venue], { asOfNs: entry.asOfNs, settledNs: entry.asOfNs });
        portfolio.unconfirmed[entry.venue].clear();
        break;
      case "orderAdopted":
        portfolio.adopt(entry.order);
        break;
      case "fillQuarantined":
        books.book(entry.fill, undefined);
        break;
      case "fillClaimed":
        books.claim(entry.quarantined, entry.subAccount);
        break;
      case "accountCharged":
        books.charge(entry);
        break;
      case "fundingOffset":
        books.offsetFunding(entry);
        break;
      case "pastHoldingsKept":
      case "tradesKept":
        books.history.restore(entry);
        break;
      case "positionKept":
        // A checkpoint of an earlier release does not go on to say who held what before it.
        books.history.holdings[entry.market].knownSinceNs = atNs;
        restorePortfolio(portfolio, entry);
        break;
      case "fillFinalized":
      case "fillReverted":
        books.resolve(entry);
        break;
      case "provisionalKept":
      case "paymentsKept":
      case "balancesKept":
      case "knownOrderKept":
      case "quarantineKept":
      case "fillUnconfirmed":
        restorePortfolio(portfolio, entry);
        break;
      case "riskKept":
        // The last of a checkpoint that is about orders and money.
        risk.restore(entry);
        books.recount();
        break;
      case "intentsKept":
        risk.desk.lastIntents.splice(0, entry.lastIntents.length, ...entry.lastIntents);
        break;
      default:
    }
  }

  *remembered(): IterableIterator<DeskEntry> {
    const { risk, portfolio, execution, books, accounts } = this.#options;
    for (const [venue, { isOpen, settledNs, takenOverNs, chargesSinceNs }] of accounts.entries()) {
      if (takenOverNs !== undefined) yield { kind: "accountTakenOver", venue, asOfNs: takenOverNs };
      if (isOpen) yield { kind: "accountOpened", venue, ...(chargesSinceNs !== undefined && { chargesSinceNs }) };
      if (settledNs > -Infinity) yield { kind: "accountSettled", venue, asOfNs: settledNs };
    }
    // Fills that no account has shown since then are among what the portfolio remembers.
    yield* rememberPortfolio(portfolio);
    yield* books.history.remembered(accounts.map(({ settledNs }) => settledNs));
    for (const order of [...books.givenUp.all, ...books.done]) yield keptOf(order);
    for (const order of execution.orders.unfinished) yield keptOf(order);
    yield risk.state;
    yield { kind: "intentsKept", lastIntents: [...risk.desk.lastIntents] };
  }

  takeOver(): void {
    this.#options.execution.takeOver();
  }

  #followOrder(entry: ExecutionEntry, atNs: Nanos): void {
    const { risk, execution, books } = this.#options;
    const { orders } = execution;
    if (entry.kind === "orderPlaced") {
      const { plan } = entry;
      books.expect(execution.follow(plan));
      books.reserve(plan, plan.qtyLots);
      if (plan.stop === undefined) risk.countRates(plan.market, plan.agent, atNs);
      return;
    }
    if (entry.kind === "orderKept") {
      this.#restoreOrder(entry);
      return;
    }
    if (entry.kind === "ordersForgotten") {
      books.forgetClosedBefore(entry.closedBeforeNs);
      return;
    }
    if (entry.kind === "fillBooked") {
      // A late fill of a finished order counts too.
      const filled = orders.of(entry.fill.clientOrderId);
      books.book(entry.fill, entry.order);
      if (filled !== undefined) filled.filledLots += entry.fill.qtyLots;
      return;
    }
    const order = orders.find(entry.order);
    if (order === undefined) return;
    if (entry.kind === "orderRetried") {
      orders.name(order, entry.attempt);
      books.expect(order);
    } else if (entry.kind === "cancelWanted") order.isUnwanted = true;
    else if (entry.kind === "replaceWanted") {
      this.#followReplace(order, entry.replacement);
      risk.countRates(order.plan.market, order.plan.agent, atNs);
    } else if (entry.kind === "replaceEnded") {
      endReplace(order, entry.outcome);
      risk.reservations.settle(entry.order, entry.outcome);
    } else {
      Object.assign(order, { status: entry.status, closedNs: atNs, isGivenUp: entry.isGivenUp === true });
      orders.close(order);
      books.close(order);
    }
  }

  #followReplace(order: OrderRecord, replacement: PlannedReplace): void {
    const { risk, books } = this.#options;
    const { revision, limitTicks, qtyLots } = replacement;
    Object.assign(order, { revision, replace: { ...replacement, sentNs: undefined } });
    books.expect(order);
    const leavesLots = Math.max(0, qtyLots - order.filledLots);
    risk.resumeReplace(order.plan.number, { priceTicks: limitTicks, leavesLots });
  }

  #restoreOrder({ plan, closed, ...known }: Extract<ExecutionEntry, { kind: "orderKept" }>): void {
    const { execution, books } = this.#options;
    const { attempt, filledLots, earlierLots = 0, isUnwanted, revision = 0, replacement } = known;
    const order = execution.follow(plan, attempt);
    Object.assign(order, { filledLots, earlierLots, isUnwanted, revision });
    if (closed === undefined) {
      // While it is being replaced, more of it may be filled than it was at first.
      const leavesLots = Math.max(0, plan.qtyLots - filledLots);
      books.reserve(plan, leavesLots);
      if (replacement !== undefined) this.#followReplace(order, replacement);
      return;
    }
    Object.assign(order, { status: closed.status, closedNs: closed.atNs, isGivenUp: closed.isGivenUp === true });
    execution.orders.close(order);
    books.close(order);
  }
}

function keptOf(order: OrderRecord): DeskEntry {
  const { plan, attempt, filledLots, isUnwanted, status, closedNs, isGivenUp } = order;
  const closed = isFinal(status) ? { status, atNs: closedNs, ...(isGivenUp && { isGivenUp }) } : undefined;
  const revision = order.revision === 0 ? undefined : order.revision;
  const replacement = closed === undefined ? replacementOf(order) : undefined;
  const earlierLots = order.earlierLots === 0 ? undefined : order.earlierLots;
  return { kind: "orderKept", plan, attempt, filledLots, earlierLots, isUnwanted, revision, replacement, closed };
}

/** An order's new terms, without the state that is local to this epoch. */
function replacementOf({ replace }: OrderRecord): PlannedReplace | undefined {
  if (replace === undefined) return undefined;
  const { revision, limitTicks, qtyLots, midHalfTicks } = replace;
  return { revision, limitTicks, qtyLots, midHalfTicks };
}
