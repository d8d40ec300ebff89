import type { CashInterest } from "../engine/cash-interest.ts";
import type { BacktestVenue } from "../venues/backtest-venues.ts";
import type { Holding } from "./holding.ts";
import { SharedAccount } from "./shared-account.ts";
import { isTighter, type ShortMargin } from "./short-margin.ts";

export interface VenueAccount {
  readonly venue: BacktestVenue;
  readonly account: SharedAccount;
  readonly holdings: readonly Holding[];
  /** The opening of the row in which it was liquidated. */
  liquidatedMs: number | undefined;
  /** The close at which the smallest rally would have liquidated it. */
  tightest: ShortMargin | undefined;
}

/** A portfolio's money: an account at each venue. Cash and margin are each one's own, and only limits and sizes go by the sum. */
export class VenueAccounts {
  readonly all: readonly VenueAccount[];

  constructor(venues: readonly BacktestVenue[], holdings: readonly Holding[]) {
    this.all = venues.map((venue, at) => ({
      venue,
      account: new SharedAccount(venue.settings),
      holdings: holdings.filter(({ venueAt }) => venueAt === at),
      liquidatedMs: undefined,
      tightest: undefined,
    }));
  }

  get equity(): number {
    let equity = 0;
    for (const { account } of this.all) equity += account.equity;
    return equity;
  }

  of({ venueAt }: Holding): SharedAccount {
    return this.all[venueAt].account;
  }

  /** The value of all positions but these. */
  valueBeside(own: readonly Holding[]): number {
    let value = 0;
    for (const { account } of this.all) value += account.positionsValue;
    for (const holding of own) value -= holding.value;
    return value;
  }

  /** What all instruments but these have brought in cash. */
  cashBeside(own: readonly Holding[]): number {
    let profit = 0;
    for (const { account } of this.all) profit += account.tradingProfit;
    for (const holding of own) profit -= holding.profit;
    return profit - this.valueBeside(own);
  }

  survives(holding: Holding): boolean {
    return this.of(holding).survives(holding);
  }

  mark(holding: Holding, price: number): void {
    this.of(holding).mark(holding, price);
  }

  value(holding: Holding): void {
    this.of(holding).value(holding);
  }

  /** Tells an instrument's account about the others at its venue, and its risk stage about the other venues. */
  share(holding: Holding): void {
    const own = this.of(holding);
    own.share(holding);
    if (this.all.length > 1)
      holding.risk.elsewhereUnits = Math.round((this.equity - own.equity) * holding.unitsPerMoney);
  }

  /** Each venue gets the part that its own idle cash has earned. `recount` must follow. */
  payInterest(interest: CashInterest, closeMs: number): void {
    if (this.all.length === 1) {
      const [{ account, holdings }] = this.all;
      interest.onClose(closeMs, account.idleCash(holdings));
      account.interest = interest.earned;
      return;
    }
    let allIdle = 0;
    for (const each of this.all) allIdle += earningCashOf(each);
    const before = interest.earned;
    interest.onClose(closeMs, allIdle - before);
    for (const each of this.all) {
      const share = allIdle > 0 ? earningCashOf(each) / allIdle : 1 / this.all.length;
      each.account.interest += share * (interest.earned - before);
    }
  }

  noteMargins(atMs: number): void {
    if (this.all.length === 1) return;
    for (const each of this.all) {
      if (!isTighter(each.account, each.tightest)) continue;
      const { equity, maintenance, shortValue } = each.account;
      each.tightest = { venue: each.venue.name ?? "", atMs, equity, maintenance, shortValue, totalEquity: this.equity };
    }
  }

  recount(): void {
    for (const { account, holdings } of this.all) account.recount(holdings);
  }
}

function earningCashOf({ account, holdings }: VenueAccount): number {
  return Math.max(0, account.idleCash(holdings) + account.interest);
}
