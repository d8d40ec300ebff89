import type { Units } from "../core/units.ts";
import type { DeskObserver } from "../desk/model/desk-observer.ts";
import type { DeskEntry } from "../desk/model/entries/desk-entry.ts";
import type { Scope } from "../desk/model/scope.ts";
import { ownBudgetIn } from "../desk/risk/budget.ts";
import { capitalsOf, resizeLosses } from "../desk/risk/capital-changes.ts";
import { isOfAccounts } from "../desk/risk/loss-limit.ts";
import { type Books, lackingCashFor, startingCashFor, startingCashOf } from "./agents/own-cash.ts";
import type { DeskOptions } from "./desk-options.ts";

/** Follows the money that others put into a desk's accounts or take out, for its strategies' equity and its limits in per cent. */
export class MovedMoney implements DeskObserver {
  /** Rises whenever somebody else has changed what the accounts hold. */
  count = 0;
  /** Must hear of a move before the desk's equity does, and this class itself after it. */
  readonly early: DeskObserver = { onMoved: () => (this.#before = capitalsOf(this.#books.path.risk.desk)) };
  readonly #books: Books & { readonly options: DeskOptions };
  /** By scope: its capital before the move that is being booked. */
  #before: readonly Units[] = [];
  /** Whether it is to be worked out anew how much of the budgets the accounts cover. */
  #isDue = true;
  /** Whether money has gone without a record before the accounts were valued. */
  #hasUnseenLoss = false;

  constructor(books: Books & { readonly options: DeskOptions }) {
    this.#books = books;
  }

  onMoved(_venue: number, _asset: number, units: bigint, isRecorded?: boolean): void {
    // Money that is missing without a record may have been lost, and must not take any losses along.
    const isExplained = units > 0n || isRecorded === true;
    this.count++;
    if (this.#books.equity.isOpen) this.#takeCoverage();
    else this.#hasUnseenLoss ||= !isExplained;
    if (isExplained) resizeLosses(this.#books.path.risk.desk, this.#before);
  }

  /** Takes what the desk writes, since observers do not hear of other people's fills. */
  onWritten(entry: DeskEntry): void {
    const isOfOthers = entry.kind === "fillBooked" && entry.fill.isOfOthers === true;
    const cause = entry.kind === "positionTransferred" ? entry.cause : undefined;
    if (isOfOthers || cause === "outside") this.count++;
    this.#isDue ||= isOfOthers || cause === "outside" || cause === "holds" || entry.kind === "capitalKept";
  }

  onReconciled(): void {
    this.onValued();
  }

  onValued(): void {
    if (!this.#isDue || !this.#books.equity.isOpen) return;
    const { desk } = this.#books.path.risk;
    const before = capitalsOf(desk);
    this.#takeCoverage();
    if (!this.#hasUnseenLoss) resizeLosses(desk, before);
    this.#isDue = this.#hasUnseenLoss = false;
  }

  #takeCoverage(): void {
    const { scopes, equity, budget, listing } = this.#books.path.risk.desk;
    const isReal = listing.markets.every(({ listed }) => listed.instrument.isExternal === true);
    const cashUnits = budget !== undefined && isReal ? startingCashOf(this.#books) : 0;
    // An account that shows no cash at all, as some brokers' do, says nothing about the budget.
    for (const scope of scopes.all)
      equity.setLacking(scope.number, cashUnits > 0 ? Math.max(0, Math.round(this.#lackingAt(scope, cashUnits))) : 0);
  }

  /** What the accounts lack of the budget that a scope trades with. */
  #lackingAt(scope: Scope, cashUnits: Units): Units {
    const { desk } = this.#books.path.risk;
    if (isOfAccounts(scope)) return 0;
    const own = ownBudgetIn(desk, scope);
    if (own === undefined) return (desk.budget?.units ?? 0) - cashUnits;
    const { agents, strategyOf } = desk.roster;
    const agent = scope.kind === "agent" ? scope.row : strategyOf.indexOf(scope.row - agents.length);
    if (this.#books.options.swarm !== undefined) return lackingCashFor(this.#books, agent);
    return own.units - startingCashFor(this.#books, agent);
  }
}
