import { unitsText } from "../../core/units-text.ts";
import type { Units } from "../../core/units.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import type { OrderPath } from "../order-path/order-path.ts";
import { budgetLeft, worthAt } from "../risk/budget.ts";
import type { Budget, RiskDesk } from "../risk/risk-desk.ts";
import type { AlertBook, AlertCause } from "./alert-book.ts";

/** Fees and dust may leave an account that began with just its budget short by this share of it. */
const SLACK = 0.02;

/** Tells people what others have done to an account of which the desk has only a budget. */
export class SharedAccountAlerts implements DeskObserver {
  readonly #desk: RiskDesk;
  readonly #accounts: OrderPath["accounts"];
  readonly #raise: (cause: AlertCause) => void;
  readonly #alerts: AlertBook;
  /** By subject: the sums of the moves that share its latest alert. */
  readonly #moved = new Map<string, { inUnits: bigint; outUnits: bigint }>();
  /** The subjects of the alerts that last. */
  readonly #uncovered = new Set<string>();

  constructor({ risk, accounts }: OrderPath, raise: (cause: AlertCause) => void, alerts: AlertBook) {
    this.#desk = risk.desk;
    this.#accounts = accounts;
    this.#raise = raise;
    this.#alerts = alerts;
  }

  onMoved(venue: number, asset: number, units: bigint): void {
    const { venues, assets } = this.#desk.listing;
    const { code, decimals } = assets.assets[asset];
    const subject = `${code} at ${venues[venue]}`;
    const earlier = this.#alerts.isActive("balanceMoved", subject) ? this.#moved.get(subject) : undefined;
    const sums = earlier ?? { inUnits: 0n, outUnits: 0n };
    if (units < 0n) sums.outUnits -= units;
    else sums.inUnits += units;
    this.#moved.set(subject, sums);
    const moves = [
      ...(sums.inUnits > 0n ? [`${unitsText(sums.inUnits, decimals)} ${code} came into`] : []),
      ...(sums.outUnits > 0n ? [`${unitsText(sums.outUnits, decimals)} ${code} left`] : []),
    ];
    this.#raise({ name: "balanceMoved", subject, detail: `${moves.join(" and ")} the account without the desk` });
  }

  onReconciled(): void {
    const { budget, listing, rules } = this.#desk;
    if (budget === undefined || rules.includes(undefined) || this.#accounts.awaitsDeposit) return;
    if (budget.shares === undefined) return this.#judge("portfolio", uncoveredUnits(this.#desk, budget), budget.units);
    for (const [venue, share] of budget.shares.entries())
      if (share > 0)
        this.#judge(listing.venues[venue], uncoveredUnits(this.#desk, budget, venue), share * budget.units);
  }

  #judge(subject: string, missingUnits: Units, budgetUnits: Units): void {
    const { listing, valuation } = this.#desk;
    const isUncovered = missingUnits > SLACK * budgetUnits;
    if (!isUncovered) return void this.#uncovered.delete(subject);
    this.#uncovered.add(subject);
    const { code, decimals } = listing.assets.assets[valuation.reportingAsset];
    const amount = unitsText(BigInt(Math.round(missingUnits)), decimals);
    const detail = `the account has ${amount} ${code} less than the desk's budget, so new orders may be made smaller`;
    this.#raise({ name: "budgetUncovered", subject, detail, isOver: () => !this.#uncovered.has(subject) });
  }
}

/** How much of the budget's present worth the accounts could not pay for. @param venue all if left out */
function uncoveredUnits(desk: RiskDesk, budget: Budget, venue?: number): Units {
  const { listing, rules, funds, valuation, equity, scopes } = desk;
  const worthUnits = worthAt(budget, venue);
  const cash = valuation.reportingAsset;
  const venues = venue === undefined ? [...listing.venues.keys()] : [venue];
  const paysCash = listing.markets
    .filter((market) => venues.includes(market.venue))
    .every(({ number, listed }) => rules[number]?.kind === "spot" && listed.quoteAsset === cash);
  const scope = venue === undefined ? undefined : scopes.find("venue", listing.venues[venue]);
  if (!paysCash) return worthUnits - equity.equity((scope ?? scopes.portfolio).number);
  // Other people's coins are part of the account's equity, but buy nothing.
  return budgetLeft(desk, venue) - venues.reduce((sum, each) => sum + funds.free(each, cash), 0);
}
