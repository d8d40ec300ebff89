import { assert } from "../../core/assert.ts";
import { DAY_MS, periodInUtc } from "../../core/bar-interval.ts";
import { powerOfTen } from "../../core/decimal.ts";
import type { Units } from "../../core/units.ts";
import {
  duesOf,
  faded,
  NO_RETURNS,
  type PastReturns,
  saleShareOf,
  shareDecimalsOf,
  transfersOf,
  withReturn,
} from "../../desk/strategies/swarm-capital.ts";
import type { Rebalancing } from "../../loading/inputs/swarm-file.ts";
import type { MemberRun } from "./member-run.ts";

/** A giver whose sales are denied, or fall short, tries this often for one rebalancing. */
const SALES_MAX = 3;

/** Money that has reached or left a member's account, after its mark of that close. */
export interface Transfer {
  readonly timeMs: number;
  readonly member: string;
  /** Negative for a giver. */
  readonly amount: number;
}

/** What the swarm knows of one member. The member itself may be ahead, in a row that closes later. */
interface Ledger {
  readonly run: MemberRun;
  /** At its last close, with all that has been credited to it since. */
  equity: number;
  /** Positive while it is to receive, and negative while it owes. */
  dueUnits: Units;
  /** Paid to it by others, and booked at its next close. */
  arrivingUnits: Units;
  sales: number;
  returns: PastReturns;
  /** Its equity when the day began, moved with the transfers since. */
  dayStart: number;
}

/** Brings the members' equities back to their weights, at the end of each period. */
export class Rebalancer {
  readonly transfers: Transfer[] = [];
  rebalancings = 0;
  readonly #rebalancing: Rebalancing;
  readonly #ledgers: readonly Ledger[];
  readonly #scale: number;
  #periodEndMs: number;
  #dayEndMs: number;

  /** @param runs the members that have money, in the order of their names */
  constructor(runs: readonly MemberRun[], rebalancing: Rebalancing, cash: number) {
    const startMs = Math.min(...runs.map(({ stage }) => stage.startMs));
    this.#rebalancing = rebalancing;
    this.#scale = powerOfTen(Math.min(shareDecimalsOf(cash), ...runs.map(({ account }) => account.decimals)));
    this.#periodEndMs = periodInUtc(startMs, rebalancing.everyMs).endMs;
    this.#dayEndMs = periodInUtc(startMs, DAY_MS).endMs;
    this.#ledgers = runs.map((run) => ({
      run,
      equity: run.cash,
      dueUnits: 0,
      arrivingUnits: 0,
      sales: 0,
      returns: NO_RETURNS,
      dayStart: run.cash,
    }));
  }

  /** The members that wait at this close have not decided yet. */
  onClose(closeMs: number): void {
    for (const ledger of this.#ledgers)
      if (ledger.run.pausedMs === closeMs)
        ledger.equity = ledger.run.account.equity + ledger.arrivingUnits / this.#scale;
    if (closeMs >= this.#dayEndMs) this.#endDay(closeMs);
    if (closeMs >= this.#periodEndMs) this.#endPeriod(closeMs);
    if (this.#ledgers.some(({ dueUnits }) => dueUnits < 0)) this.#collect(closeMs);
    for (const ledger of this.#ledgers)
      if (ledger.arrivingUnits !== 0 && ledger.run.pausedMs === closeMs) this.#book(ledger, closeMs);
  }

  #endDay(closeMs: number): void {
    this.#dayEndMs = periodInUtc(closeMs, DAY_MS).endMs;
    for (const ledger of this.#ledgers) {
      if (ledger.dayStart > 0) ledger.returns = withReturn(ledger.returns, ledger.equity / ledger.dayStart - 1);
      ledger.dayStart = ledger.equity;
    }
  }

  #endPeriod(closeMs: number): void {
    const { everyMs, rule } = this.#rebalancing;
    this.#periodEndMs = periodInUtc(closeMs, everyMs).endMs;
    // One that is ruined, or whose data has ended, keeps what it has.
    const active = this.#ledgers.filter(
      ({ run, equity }) => !run.isOverAt(closeMs) && !run.account.hasLostVenue && equity > 0,
    );
    const stakes = active.map(({ run, equity, returns }) => ({
      weight: run.weight,
      equityUnits: Math.floor(equity * this.#scale),
      returns,
    }));
    const dues = duesOf(stakes, rule);
    for (const ledger of this.#ledgers) {
      ledger.dueUnits = active.includes(ledger) ? dues[active.indexOf(ledger)] : 0;
      ledger.sales = 0;
      ledger.returns = faded(ledger.returns);
    }
    this.rebalancings++;
  }

  /** The givers at this close pay from their free cash, and sell for the rest. */
  #collect(closeMs: number): void {
    const ledgers = this.#ledgers;
    const isGiver = ({ run, dueUnits }: Ledger): boolean => dueUnits < 0 && run.pausedMs === closeMs;
    const freeUnits = ledgers.map((ledger) => (isGiver(ledger) ? this.#freeUnitsOf(ledger) : 0));
    const transfers = transfersOf(
      ledgers.map(({ dueUnits }) => dueUnits),
      freeUnits,
    );
    for (const [at, ledger] of ledgers.entries()) {
      const amount = transfers[at] / this.#scale;
      ledger.dueUnits -= transfers[at];
      ledger.arrivingUnits += transfers[at];
      ledger.equity += amount;
      ledger.dayStart += amount;
      if (isGiver(ledger)) this.#sellForRest(ledger, Math.min(0, freeUnits[at]));
    }
  }

  #freeUnitsOf({ run, arrivingUnits }: Ledger): Units {
    return run.account.freeCash * this.#scale + arrivingUnits;
  }

  /** @param lackingUnits how far its free cash is below 0 */
  #sellForRest(ledger: Ledger, lackingUnits: Units): void {
    const { account } = ledger.run;
    if (account.isSelling) return;
    const owedUnits = 0 - ledger.dueUnits - lackingUnits;
    const share = saleShareOf(owedUnits, account.invested * this.#scale, ledger.equity * this.#scale);
    if (share === 0 || ledger.sales === SALES_MAX) ledger.dueUnits = 0;
    else {
      ledger.sales++;
      account.saleShare = share;
    }
  }

  #book(ledger: Ledger, closeMs: number): void {
    const { account, name } = ledger.run;
    const before = account.transferred;
    assert(Number.isInteger(ledger.arrivingUnits), "money moves in whole units");
    account.transfer(ledger.arrivingUnits / this.#scale);
    ledger.arrivingUnits = 0;
    this.transfers.push({ timeMs: closeMs, member: name, amount: account.transferred - before });
  }
}
