import { requestOf } from "../../agents/order-request.ts";
import { powerOfTen } from "../../core/decimal.ts";
import type { Lots } from "../../core/units.ts";
import { FOR_REBALANCING, isForRebalancing } from "../../desk/model/order-label.ts";
import type { Restraint } from "../orders/bar-desk.ts";
import { signOf } from "../bars/bar-order.ts";
import type { Portfolio } from "../portfolio/portfolio.ts";
import { markAloneAnew, type Sleeve } from "../engine/sleeve.ts";
import type { Stage } from "../engine/stage.ts";
import type { Started } from "../engine/started-backtest.ts";
import type { VenueAccount } from "../portfolio/venue-accounts.ts";

/** A member's money at one venue. */
interface Part {
  /** Of its starting cash, and so of each transfer. */
  readonly share: number;
  /** The market in whose books transfers stand: one in the account's own currency, if there is one. */
  readonly home: Sleeve;
}

/** A member's money as its swarm sees and moves it, at a close. Amounts are in the account's currency. */
export class MemberAccount {
  /** The share of each position that is sold once the member has decided. */
  saleShare = 0;
  readonly #stage: Stage;
  readonly #sleeves: readonly Sleeve[];
  readonly #portfolio: Portfolio | undefined;
  /** By venue. */
  readonly #parts: readonly Part[];
  /** That of the first venue. */
  readonly #home: Sleeve;
  #restraint: Restraint | undefined;

  constructor(stage: Stage, { sleeves, portfolio }: Started) {
    this.#stage = stage;
    this.#sleeves = sleeves;
    this.#portfolio = portfolio;
    this.#parts = stage.venues.map(({ name, settings }) => {
      const there = sleeves.filter(({ desk }) => name === undefined || desk.market.venue === name);
      const share = stage.venues.length === 1 ? 1 : settings.cash / stage.settings.cash;
      return { share, home: there.find(({ rate }) => rate === undefined) ?? there[0] };
    });
    this.#home = this.#parts[0].home;
  }

  /** Of the smallest amount that it can pay. */
  get decimals(): number {
    return this.#home.desk.market.instrument.quoteDecimals;
  }

  get equity(): number {
    if (this.#portfolio !== undefined) return this.#portfolio.account.equity;
    const { books, desk } = this.#home;
    return books.equityAt(desk.ticker.closeTicks);
  }

  /** What it has received, less what it has given. */
  get transferred(): number {
    return this.#stage.recorder.transferred;
  }

  get isRuined(): boolean {
    return this.#home.loop.isRuined;
  }

  /** Whether one of several venues has liquidated it. Money that it received there could not trade. */
  get hasLostVenue(): boolean {
    const accounts = this.#portfolio?.account.all ?? [];
    return accounts.length > 1 && accounts.some(({ liquidatedMs }) => liquidatedMs !== undefined);
  }

  /** The part of the equity that its positions take. */
  get invested(): number {
    const { leverage } = this.#stage.venues[0].settings;
    if (this.#portfolio !== undefined)
      return this.#portfolio.account.all.reduce((sum, there) => sum + investedAt(there), 0);
    const { account, ticker } = this.#home.desk;
    const exposureUnits = (Math.abs(account.lots) + account.dustLots) * account.exposureOfLot(ticker.closeTicks);
    return exposureUnits / powerOfTen(this.decimals) / leverage;
  }

  /** What neither positions nor resting orders take. It is below 0 where a short position has outgrown the equity. */
  get freeCash(): number {
    const { leverage } = this.#stage.venues[0].settings;
    if (this.#portfolio !== undefined) {
      // What it gives away leaves each venue by its share, so the tightest venue decides.
      const free = this.#portfolio.account.all.map(
        ({ account, venue }) => account.roomFor([]) / venue.settings.leverage,
      );
      return Math.min(...free.map((cash, at) => cash / this.#parts[at].share));
    }
    const { risk, ticker } = this.#home.desk;
    const tied = risk.tiedUnits(ticker.closeTicks) / powerOfTen(this.decimals) / leverage;
    return this.equity - this.invested - tied;
  }

  /** Whether a sale for a rebalancing is still under way. */
  get isSelling(): boolean {
    return this.#sleeves.some(
      ({ lane, desk }) =>
        lane.outbox.some((command) => command.kind === "submit" && isForRebalancing(command.request)) ||
        desk.venue.orders.all.some(({ request, state }) => isForRebalancing(request) && state !== "done"),
    );
  }

  /** Pays money in, or out if it is negative. It is no profit, so peaks and the day's opening equity move with it. */
  transfer(amount: number): void {
    for (const { home, share } of this.#parts) this.#pay(home, amount * share);
  }

  #pay(home: Sleeve, amount: number): void {
    const { account, ticker, market } = home.desk;
    const scale = powerOfTen(market.instrument.quoteDecimals);
    const units = Math.round((amount * scale) / account.rate);
    const moved = (units * account.rate) / scale;
    account.pay(0 - units);
    this.#stage.recorder.transferred += moved;
    ticker.wake();
    for (const { desk } of this.#sleeves) {
      const { equity, scopes } = desk.risk.desk;
      equity.shift(scopes.portfolio.number, Math.round(moved * powerOfTen(desk.market.instrument.quoteDecimals)));
    }
    this.#value(home);
  }

  /** Takes in that these markets have paid for their fills after the last mark. */
  markAnew(repriced: Iterable<Sleeve>): void {
    for (const sleeve of repriced) {
      sleeve.desk.ticker.wake();
      this.#value(sleeve);
    }
    if (this.#portfolio === undefined) markAloneAnew(this.#home, this.#stage.recorder);
    else this.#portfolio.markAnew();
  }

  #value(changed: Sleeve): void {
    const holding = this.#portfolio?.holdings.find(({ sleeve }) => sleeve === changed);
    if (holding !== undefined) this.#portfolio?.account.value(holding);
  }

  restrain(restraint: Restraint | undefined): void {
    if (restraint === this.#restraint) return;
    this.#restraint = restraint;
    for (const { desk } of this.#sleeves) desk.restrain(restraint);
  }

  /** They go behind the member's own orders and can only reduce, so they never turn a position around. */
  sendSales(): void {
    if (this.saleShare === 0) return;
    for (const sleeve of this.#sleeves) {
      const { lane, desk } = sleeve;
      const qtyLots = lotsToSell(sleeve, this.saleShare);
      // A hedge follows its lead.
      if (qtyLots <= 0 || desk.legGuard?.reason === "hedgeOnly") continue;
      const side = desk.account.lots > 0 ? "sell" : "buy";
      const order = { side, orderType: "market", qtyLots, reduceOnly: true, tag: FOR_REBALANCING.tag } as const;
      lane.outbox.push({ kind: "submit", request: requestOf(this.#stage.name, order, FOR_REBALANCING.orderId) });
      lane.ticker.wake();
    }
    this.saleShare = 0;
  }
}

function investedAt({ holdings, venue }: VenueAccount): number {
  return holdings.reduce((sum, { exposure }) => sum + exposure, 0) / venue.settings.leverage;
}

/** What the member's own market orders of this close take off the position counts towards the share. */
function lotsToSell({ lane, desk }: Sleeve, share: number): Lots {
  const { lots } = desk.account;
  let ownLots = 0;
  for (const command of lane.outbox) {
    if (command.kind !== "submit") continue;
    const { side, qtyLots, limitTicks, legs } = command.request;
    if ((limitTicks ?? legs) === undefined && signOf(side) * lots < 0) ownLots += qtyLots;
  }
  return Math.ceil(share * Math.abs(lots)) - ownLots;
}
