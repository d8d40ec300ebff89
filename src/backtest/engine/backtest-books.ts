import { DAY_MS } from "../../core/bar-interval.ts";
import { numberOnGrid, powerOfTen, stepsPerUnit } from "../../core/decimal.ts";
import type { Lots, Ticks, Units } from "../../core/units.ts";
import type { Instrument } from "../../model/instrument.ts";
import { Side, SIDE_NAMES } from "../../model/side.ts";
import type { TrackFill } from "../../results/performance/track-record.ts";
import type { TrackRecorder } from "../../results/performance/track-recorder.ts";
import { type BarFill, signOf } from "../bars/bar-order.ts";
import type { MarginAccount } from "../bars/margin-account.ts";
import type { Funding } from "../../data/bar-types.ts";
import type { CashInterest } from "./cash-interest.ts";
import { TradeExtremes } from "../results/trade-extremes.ts";
import { ClosedTrades } from "../host/closed-trades.ts";

export interface BooksOptions {
  readonly agent: string;
  readonly marketName: string;
  readonly instrument: Instrument;
  readonly account: MarginAccount;
  readonly recorder: TrackRecorder;
  readonly funding: Funding | undefined;
  /** The yearly rate, and the days that make its year. */
  readonly borrow: number;
  readonly daysPerYear: number;
  /** The whole account's. */
  readonly interest: CashInterest | undefined;
  /** Whether a purchase takes cash, as a share's does and a future's does not. */
  readonly isPaidInCash: boolean;
}

/** A fill that is booked, and whose price the orders of other members of a swarm may yet change. */
export interface ProvisionalFill {
  readonly fill: BarFill;
  /** What one tick of its price comes to, in the account's currency. */
  readonly tickMoney: number;
  /** Corrects the record, and pays the difference in cash. The fee stays. */
  readonly reprice: (final: Pick<BarFill, "paidTicks" | "slippageTicks"> & { readonly impactTicks: Ticks }) => void;
}

/** Charges funding and interest, and writes all that happens to the account into the track record. */
export class BacktestBooks {
  /** Whether there is anything to accrue. */
  readonly hasCarry: boolean;
  /** So far, in the account's currency. `carry` is the funding and interest paid. */
  readonly totals = { fills: 0, fees: 0, carry: 0 };
  readonly isPaidInCash: boolean;
  /** Whether its orders meet a recorded book, tick by tick. */
  isOnBook = false;
  /** Set in a swarm with impact. It gets each fill that has paid some. */
  onProvisional: ((fill: ProvisionalFill) => void) | undefined;
  readonly extremes = new TradeExtremes();
  readonly closed = new ClosedTrades();
  readonly #options: BooksOptions;
  readonly #unitsPerMoney: number;
  #splitFactor: number | undefined;
  #payments = 0;
  #accruedMs = 0;
  /** Interest below one unit is carried forward. */
  #interestUnits = 0;

  constructor(options: BooksOptions) {
    this.#options = options;
    this.isPaidInCash = options.isPaidInCash;
    this.hasCarry = options.funding !== undefined || options.borrow > 0;
    this.#unitsPerMoney = powerOfTen(options.instrument.quoteDecimals);
  }

  /** The time before which `accrue` has nothing to charge, as long as the position stays. */
  get nextChargeMs(): number {
    const { funding, borrow, account, interest } = this.#options;
    // Interest below 0 brings a liquidation nearer at every close.
    if (interest?.isCharge === true && account.lots !== 0) return -Infinity;
    if (borrow > 0 && (account.lots !== 0 || account.dustLots !== 0)) return -Infinity;
    return funding !== undefined && this.#payments < funding.rate.length ? funding.timeMs[this.#payments] : Infinity;
  }

  /** Charges the present position for the time up to and including `timeMs`. */
  accrue(timeMs: number, priceTicks: Ticks): void {
    const { funding, borrow, account, daysPerYear } = this.#options;
    if (funding !== undefined) {
      for (; this.#payments < funding.rate.length && funding.timeMs[this.#payments] <= timeMs; this.#payments++)
        this.#charge("funding", Math.round(account.valueAt(priceTicks) * funding.rate[this.#payments]));
    }
    if (borrow === 0 || timeMs <= this.#accruedMs) return;
    const owedUnits = account.owedAt(priceTicks);
    this.#interestUnits += (owedUnits * borrow * (timeMs - this.#accruedMs)) / (daysPerYear * DAY_MS);
    this.#accruedMs = timeMs;
    const units = Math.round(this.#interestUnits);
    this.#interestUnits -= units;
    this.#charge("borrow", units);
  }

  fill(timeMs: number, fill: BarFill): void {
    const { recorder, instrument, interest } = this.#options;
    const tracked = this.#tracked(timeMs, fill);
    const earlierTrade = recorder.lastTrade;
    const paysImpact = fill.liquidity === "taker" && fill.impactTicks !== undefined;
    if (this.onProvisional !== undefined && paysImpact) this.onProvisional(this.#bookProvisional(fill, tracked));
    else recorder.fill(tracked);
    // The trade ends here. What its dust gains or loses from now on shows in the equity alone.
    if (fill.dustLots !== undefined)
      recorder.transfer({ ...tracked, qty: numberOnGrid(fill.dustLots, instrument.lot), fee: 0 });
    this.closed.onFill(fill.exit, recorder.lastTrade === earlierTrade ? undefined : recorder.lastTrade);
    const marketTicks = Math.round(fill.paidTicks - signOf(fill.side) * (fill.slippageTicks + (fill.impactTicks ?? 0)));
    this.extremes.onFill(
      recorder.openTrades.of(tracked),
      numberOnGrid(marketTicks, instrument.tick),
      tracked.pointValue,
    );
    interest?.onFill(timeMs);
    this.totals.fills++;
    this.totals.fees += this.#money(fill.feeUnits);
  }

  #bookProvisional(fill: BarFill, tracked: TrackFill): ProvisionalFill {
    const { recorder, instrument, account } = this.#options;
    const correct = recorder.fillProvisionally(tracked);
    const tickUnits = fill.qtyLots * instrument.tickLotUnits;
    const { rate } = account;
    const moneyOf = (ticks: Ticks): number => (ticks * tickUnits * rate) / this.#unitsPerMoney;
    return {
      fill,
      tickMoney: moneyOf(1),
      reprice: ({ paidTicks, slippageTicks, impactTicks }) => {
        account.pay(Math.round(signOf(fill.side) * (paidTicks - fill.paidTicks) * tickUnits), rate);
        const price = paidPrice(paidTicks, instrument);
        correct({ price, slippage: moneyOf(slippageTicks), impact: moneyOf(impactTicks) });
      },
    };
  }

  /** Opens a trade with coins that the strategy was given. */
  hold(timeMs: number, qtyLots: Lots, priceTicks: Ticks): void {
    const free = { order: undefined, exit: undefined, liquidity: "taker", feeUnits: 0, slippageTicks: 0 } as const;
    this.#options.recorder.transfer(
      this.#tracked(timeMs, { ...free, side: Side.buy, qtyLots, priceTicks, paidTicks: priceTicks }),
    );
  }

  /** The rate that was last charged. The next one is not known before its time. */
  get fundingRate(): number | undefined {
    return this.#payments === 0 ? undefined : this.#options.funding?.rate[this.#payments - 1];
  }

  /** Pays for a language model, in the account's currency. @returns the amount, rounded to whole units */
  payModel(amount: number): number {
    const { agent, account, recorder } = this.#options;
    const units = Math.round((amount * this.#unitsPerMoney) / account.rate);
    account.pay(units);
    recorder.charge({ kind: "model", agent, amount: this.#money(units) });
    return this.#money(units);
  }

  /** Undefined where it is always 1. */
  get pointValue(): number | undefined {
    const {
      instrument: { multiplier },
      account,
    } = this.#options;
    return account.terms.converts === undefined ? multiplier : (multiplier ?? 1) * account.rate;
  }

  /** @param restLots what the split has left beyond whole lots, which is paid out at that price */
  split(timeMs: number, ratio: number, restLots: number, price: number): void {
    const { agent, instrument, account, recorder } = this.#options;
    this.#splitFactor = (this.#splitFactor ?? 1) * ratio;
    recorder.openTrades.split({ agent, instrument: this.#options.marketName }, ratio);
    if (restLots === 0) return;
    const priceTicks = price * stepsPerUnit(instrument.tick);
    account.pay(0 - Math.round(restLots * priceTicks * instrument.tickLotUnits));
    const rest = {
      side: restLots > 0 ? Side.sell : Side.buy,
      priceTicks,
      paidTicks: priceTicks,
      qtyLots: Math.abs(restLots),
    };
    this.fill(timeMs, { order: undefined, exit: "split", ...rest, liquidity: "taker", feeUnits: 0, slippageTicks: 0 });
  }

  /** A short position pays it. */
  dividend(perShare: number): void {
    const { agent, instrument, account, recorder } = this.#options;
    const units = Math.round(account.valueAt(perShare * stepsPerUnit(instrument.tick)));
    account.pay(0 - units);
    recorder.openTrades.dividend({ agent, instrument: this.#options.marketName }, this.#money(units));
  }

  /** In the account's currency. */
  #money(units: Units): number {
    return (units * this.#options.account.rate) / this.#unitsPerMoney;
  }

  #tracked(
    timeMs: number,
    {
      order,
      exit,
      side,
      paidTicks,
      qtyLots,
      liquidity,
      feeUnits,
      slippageTicks,
      spreadTicks = 0,
      impactTicks = 0,
    }: BarFill,
  ): TrackFill {
    const { agent, instrument } = this.#options;
    return {
      timeMs,
      agent,
      instrument: this.#options.marketName,
      side: SIDE_NAMES[side],
      price: paidPrice(paidTicks, instrument),
      qty: numberOnGrid(qtyLots, instrument.lot),
      exit,
      liquidity: this.isOnBook ? liquidity : undefined,
      pointValue: this.pointValue,
      isMargined: this.#options.account.terms.converts === "profit" || undefined,
      splitFactor: this.#splitFactor,
      tag: exit === undefined ? order?.request.label?.tag : undefined,
      fee: this.#money(feeUnits),
      spread: this.#money(spreadTicks * qtyLots * instrument.tickLotUnits),
      impact: this.#money(impactTicks * qtyLots * instrument.tickLotUnits),
      slippage: this.#money(slippageTicks * qtyLots * instrument.tickLotUnits),
    };
  }

  /** Marks an account that has only this instrument. @returns the equity */
  mark(timeMs: number, priceTicks: Ticks, price: number): number {
    const { recorder, interest } = this.#options;
    const equity = interest === undefined ? this.equityAt(priceTicks) : this.#payInterest(interest, timeMs, priceTicks);
    recorder.mark(timeMs, equity, price);
    return equity;
  }

  /** Of an account that has only this instrument, and earns no interest. */
  equityAt(priceTicks: Ticks): number {
    return this.#options.account.equityAt(priceTicks) / this.#unitsPerMoney;
  }

  /** Whole units of the interest can be spent. @returns the equity with all of it */
  #payInterest(interest: CashInterest, timeMs: number, priceTicks: Ticks): number {
    const { account } = this.#options;
    // An account that has lost everything must stay at 0.
    if (account.equityAt(priceTicks) <= 0) return account.equityAt(priceTicks) / this.#unitsPerMoney;
    const valueUnits = account.valueAt(priceTicks);
    const ownUnits = account.cashUnits + valueUnits;
    const tiedUnits = this.isPaidInCash ? Math.max(0, valueUnits) : 0;
    interest.onClose(timeMs, (ownUnits - tiedUnits) / this.#unitsPerMoney);
    account.otherProfitUnits = Math.floor(interest.earned * this.#unitsPerMoney);
    return ownUnits / this.#unitsPerMoney + interest.earned;
  }

  #charge(kind: "funding" | "borrow", units: Units): void {
    if (units === 0) return;
    const { agent, account, recorder } = this.#options;
    account.pay(units);
    this.totals.carry += this.#money(units);
    recorder.charge({ kind, agent, instrument: this.#options.marketName, amount: this.#money(units) });
  }
}

/** Between two ticks, the last digits are the noise of float64. */
function paidPrice(paidTicks: number, { tick }: Instrument): number {
  const price = numberOnGrid(paidTicks, tick);
  return Number.isInteger(paidTicks) ? price : Number(price.toPrecision(14));
}
