import { cutToFit } from "../../agents/strategy/targets.ts";
import { bySymbol } from "../../agents/strategy/universe.ts";
import type { Lots } from "../../core/units.ts";
import type { BarOrder } from "../bars/bar-order.ts";
import { TRIM_MAX } from "../bar-desk.ts";
import type { BarDesk } from "../bar-desk.ts";
import type { BacktestSettings } from "../settings.ts";
import type { Holding } from "./holding.ts";
import type { CashInterest } from "../cash-interest.ts";

/** The sums over all instruments, in the account's currency. Each keeps its own books, in its own unit. */
export class SharedAccount {
  readonly #settings: BacktestSettings;
  readonly #hasLimits: boolean;
  #interest = 0;
  /** With the interest. */
  #profit = 0;
  #exposure = 0;
  #maintenance = 0;
  #borrowing = 0;

  constructor(settings: BacktestSettings) {
    this.#settings = settings;
    this.#hasLimits = Object.keys(settings.limits).length > 0;
  }

  get equity(): number {
    return this.#settings.cash + this.#profit;
  }

  get isBelowMargin(): boolean {
    return this.equity <= this.#maintenance;
  }

  /** Whether its open row is far too narrow to take the account below its margin. */
  survives({ isFlat, value, cursor }: Holding): boolean {
    return (
      isFlat || 10 * Math.abs((value * (cursor.high - cursor.low)) / cursor.open) < this.equity - this.#maintenance
    );
  }

  mark(holding: Holding, price: number): void {
    holding.markTicks = holding.ticksOf(price);
    holding.hasPrice = true;
    if (!holding.isDozing) {
      if (!holding.isFlat || holding.ticker.mayTrade) this.value(holding);
    } else if (!holding.isFlat) this.#valueStake(holding);
  }

  /** What `value` comes to, to the bit, without a visit to the instrument's account. */
  #valueStake(holding: Holding): void {
    const { markTicks, unitsPerMoney } = holding;
    const { lots, dustLots, earnedUnits, tickLotUnits, marginRate, marginUnits } = holding.stake;
    const valueUnits = (lots + dustLots) * markTicks * tickLotUnits;
    const lotUnits = Math.max(1, Math.abs(markTicks)) * tickLotUnits;
    this.#add(holding, -1);
    holding.profit = (earnedUnits + valueUnits) / unitsPerMoney;
    holding.value = valueUnits / unitsPerMoney;
    holding.exposure = ((Math.abs(lots) + dustLots) * lotUnits) / unitsPerMoney;
    holding.maintenance = (Math.abs(lots) * (marginRate * lotUnits + marginUnits)) / unitsPerMoney;
    this.#add(holding, 1);
  }

  /** Takes in what has changed in an instrument. */
  value(holding: Holding): void {
    const { account, markTicks, rate, unitsPerMoney } = holding;
    account.rate = rate;
    this.#add(holding, -1);
    const valueUnits = account.valueAt(markTicks) * rate;
    holding.profit = (account.earnedUnits + valueUnits) / unitsPerMoney;
    holding.value = valueUnits / unitsPerMoney;
    holding.exposure =
      ((Math.abs(account.lots) + account.dustLots) * account.exposureOfLot(markTicks) * rate) / unitsPerMoney;
    holding.maintenance = (account.maintenanceAt(markTicks) * rate) / unitsPerMoney;
    this.#add(holding, 1);
    holding.isFlat = account.lots === 0 && account.dustLots === 0;
    if (this.#hasLimits) holding.sleeve.desk.risk.share(markTicks);
  }

  /** `recount` must follow. */
  payInterest(interest: CashInterest, closeMs: number, holdings: readonly Holding[]): void {
    let idleCash = this.#settings.cash;
    for (const { profit, value, sleeve } of holdings)
      idleCash += value > 0 && sleeve.books.isPaidInCash ? profit - value : profit;
    interest.onClose(closeMs, idleCash);
    this.#interest = interest.earned;
  }

  /** Sums anew, so that rounding errors do not pile up. */
  recount(holdings: readonly Holding[]): void {
    this.#profit = this.#interest;
    this.#exposure = this.#maintenance = this.#borrowing = 0;
    for (const holding of holdings) this.#add(holding, 1);
  }

  /** Tells an instrument's account about the others. */
  share(holding: Holding): void {
    const { account } = holding;
    const scale = holding.unitsPerMoney / holding.rate;
    account.otherProfitUnits =
      account.terms.converts === undefined
        ? Math.round((this.#profit - holding.profit) * scale)
        : Math.round(this.equity * scale) - account.cashUnits - account.valueAt(holding.markTicks);
    account.otherExposureUnits = Math.round((this.#exposure - holding.exposure) * scale);
    account.otherMaintenanceUnits = (this.#maintenance - holding.maintenance) * scale;
    account.otherBorrowingUnits = Math.round((this.#borrowing - Math.abs(holding.value)) * scale);
  }

  /**
   * All sales of an opening are done. Targets share what cash there is; other orders take it in the order of their symbols.
   * If it is short while a market that opens at another time has yet to sell, all wait for their next opening.
   */
  buy(buyers: Holding[], awaitsSale: () => boolean): void {
    const { leverage, rules } = this.#settings;
    const purchases = buyers.flatMap((holding) => purchasesOf(holding));
    const targets = purchases.filter(({ order }) => order.request.isTarget === true);
    const power = this.equity * leverage;
    const room = Math.max(0, power - this.#exposure - targets.reduce((sum, { orderCost }) => sum + orderCost, 0));
    const lots = cutToFit(targets, room);
    const isTrim = targets.reduce((sum, each) => sum + each.lots * each.lotCost, 0) - room <= TRIM_MAX * power;

    // An order with `size` has no lots yet.
    const cost = purchases.reduce((sum, each) => sum + (each.lots || Infinity) * each.lotCost + each.orderCost, 0);
    if (rules["own-clocks"] && cost > room + TRIM_MAX * power && awaitsSale()) {
      for (const { lane } of buyers) lane.postpone();
    } else for (const [at, { desk, order }] of targets.entries()) desk.cut(order, lots[at], isTrim);
    if (rules["own-clocks"] && (cost > room || this.#hasLimits))
      buyers.sort((a, b) => bySymbol(a.sleeve.desk.market, b.sleeve.desk.market));
    for (const each of buyers) {
      this.share(each);
      each.sleeve.desk.venue.release();
      this.value(each);
    }
  }

  #add({ profit, exposure, maintenance, value, bearsInterest }: Holding, sign: number): void {
    this.#profit += sign * profit;
    this.#exposure += sign * exposure;
    this.#maintenance += sign * maintenance;
    if (value !== 0 && bearsInterest) this.#borrowing += sign * Math.abs(value);
  }
}

/** An order that waits for cash, and the buying power that it takes. */
interface Purchase {
  readonly desk: BarDesk;
  readonly order: BarOrder;
  readonly lots: Lots;
  readonly lotCost: number;
  readonly orderCost: number;
}

function purchasesOf({ sleeve: { desk }, account, markTicks, rate, unitsPerMoney }: Holding): Purchase[] {
  const { slippageMillionths, takerMillionths, fixed } = desk.rules;
  const { leverage, tickLotUnits } = account.terms;
  const ticks = Math.abs(markTicks) + Math.ceil((Math.abs(markTicks) * slippageMillionths) / 1e6);
  const feeUnits = (ticks * tickLotUnits * takerMillionths) / 1e6 + fixed.lotUnits;
  const lotCost = ((account.exposureOfLot(ticks) + feeUnits * leverage) * rate) / unitsPerMoney;
  const orderCost = (Math.max(fixed.orderUnits, fixed.orderUnitsMin) * leverage * rate) / unitsPerMoney;
  return desk.venue.held
    .filter(({ request, state }) => request.reduceOnly !== true && state === "new")
    .map((order) => ({ desk, order, lots: order.leavesLots, lotCost, orderCost }));
}
