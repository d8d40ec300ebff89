import { unitsText } from "../../core/units-text.ts";
import type { Units } from "../../core/units.ts";
import type { DeskObserver } from "../model/desk-observer.ts";
import { budgetLeft } from "../risk/budget.ts";
import type { RiskDesk } from "../risk/risk-desk.ts";
import type { AlertCause } from "./alert-book.ts";

/** Fees and dust may leave an account that began with just its budget short by this share of it. */
const SLACK = 0.02;

/** Tells people what others have done to an account of which the desk has only a budget. */
export class SharedAccountAlerts implements DeskObserver {
  readonly #desk: RiskDesk;
  readonly #raise: (cause: AlertCause) => void;
  #isUncovered = false;

  constructor(desk: RiskDesk, raise: (cause: AlertCause) => void) {
    this.#desk = desk;
    this.#raise = raise;
  }

  onMoved(venue: number, asset: number, units: bigint): void {
    const { venues, assets } = this.#desk.listing;
    const { code, decimals } = assets.assets[asset];
    const amount = unitsText(units < 0n ? -units : units, decimals);
    const detail = `${amount} ${code} ${units < 0n ? "left" : "came into"} the account without the desk`;
    this.#raise({ name: "balanceMoved", subject: `${code} at ${venues[venue]}`, detail });
  }

  onReconciled(): void {
    const { budget, listing, valuation, rules } = this.#desk;
    if (budget === undefined || rules.includes(undefined)) return;
    const missingUnits = uncoveredUnits(this.#desk, budget.units + budget.profit());
    this.#isUncovered = missingUnits > SLACK * budget.units;
    if (!this.#isUncovered) return;
    const { code, decimals } = listing.assets.assets[valuation.reportingAsset];
    const amount = unitsText(BigInt(Math.round(missingUnits)), decimals);
    const detail = `the account lacks ${amount} ${code} of the budget, so entries may be cut`;
    this.#raise({ name: "budgetUncovered", subject: "portfolio", detail, isOver: () => !this.#isUncovered });
  }
}

/** How much of the budget's present worth the accounts could not pay for. */
function uncoveredUnits(desk: RiskDesk, worthUnits: Units): Units {
  const { listing, rules, funds, valuation, equity, scopes } = desk;
  const cash = valuation.reportingAsset;
  const paysCash = listing.markets.every(
    ({ number, listed }) => rules[number]?.kind === "spot" && listed.quoteAsset === cash,
  );
  if (!paysCash) return worthUnits - equity.equity(scopes.portfolio.number);
  // Other people's coins are part of the account's equity, but buy nothing.
  return budgetLeft(desk) - listing.venues.reduce((sum, _, venue) => sum + funds.free(venue, cash), 0);
}
