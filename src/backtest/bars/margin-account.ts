import { assert } from "../../core/assert.ts";
import type { Lots, Ticks, Units } from "../../core/units.ts";
import type { FixedFees } from "../../model/order-fee.ts";

/** What a position ties up: a share of its value, or an amount for each lot. */
export interface Margin {
  readonly rate: number;
  readonly lotUnits: Units;
}

export interface MarginTerms {
  readonly cashUnits: Units;
  readonly tickLotUnits: Units;
  /** Buying power as a multiple of equity. */
  readonly leverage: number;
  /** To open a position. Without it, one takes its value from the buying power. */
  readonly initial: Margin | undefined;
  /** What equity must exceed. */
  readonly maintenance: Margin;
  /** Whether a position is then closed like any other. Otherwise the venue keeps all that is left. */
  readonly hasMarginCalls: boolean;
  /** Whether only what is held can be sold, as at a spot venue. */
  readonly isLongOnly?: boolean;
  readonly bearsInterest: boolean;
  /** In a foreign currency: what is exchanged at a fill. */
  readonly converts: "value" | "profit" | undefined;
  /** Where its own price is the inverse of the rate, as USDJPY's is for dollars: the ticks of a price of 1. */
  readonly ownRateTicks: Ticks | undefined;
}

/**
 * Cash and one position, long or short, with all of the equity as its margin. Money is in whole units of the instrument's
 * currency: exact up to 2^53 of them, and to 16 digits beyond.
 */
export class MarginAccount {
  readonly terms: MarginTerms;
  /** Below 0 while money is borrowed. */
  cashUnits: Units = NaN;
  lots: Lots = 0;
  /** Rests that were too small to sell. They count in the equity, and are no position. */
  dustLots: Lots = 0;
  /** What they were worth when they were left. */
  dustCostUnits: Units = 0;
  /** What 1 of its currency is worth in the account's. */
  rate = 1;
  /**
   * Where several instruments share the cash: the profit of the others, and the buying power and margin that they use.
   * With -0, V8 expects large numbers from the start. Otherwise it compiles the path of orders anew when the first comes.
   */
  otherProfitUnits: Units = -0;
  otherExposureUnits: Units = 0;
  otherMaintenanceUnits: Units = 0;
  /** The buying power that their resting orders tie up. It bounds new orders, and not the fills of admitted ones. */
  otherTiedUnits: Units = 0;
  /** The value of their positions that bear interest. */
  otherBorrowingUnits: Units = 0;
  /** What the position has cost, without fees. */
  costUnits: Units = 0;
  /** All payments, each at the rate of its time. */
  #exchangedUnits: Units = 0;

  constructor(terms: MarginTerms) {
    this.terms = terms;
    this.cashUnits = terms.cashUnits;
  }

  equityAt(priceTicks: Ticks): Units {
    return this.cashUnits + this.otherProfitUnits + this.valueAt(priceTicks);
  }

  /** Negative for a short position. */
  valueAt(priceTicks: Ticks): Units {
    return (this.lots + this.dustLots) * priceTicks * this.terms.tickLotUnits;
  }

  /** The cash that this instrument has brought, in the account's currency with the instrument's decimals. */
  get earnedUnits(): Units {
    const { converts, cashUnits } = this.terms;
    if (converts === undefined) return this.cashUnits - cashUnits;
    return this.#exchangedUnits - (converts === "profit" ? this.costUnits * this.rate : 0);
  }

  /** The buying power that one lot takes. */
  exposureOfLot(priceTicks: Ticks): Units {
    const { initial, leverage } = this.terms;
    const value = this.#sizeOfLot(priceTicks);
    return initial === undefined ? value : (initial.rate * value + initial.lotUnits) * leverage;
  }

  maintenanceAt(priceTicks: Ticks): Units {
    const { rate, lotUnits } = this.terms.maintenance;
    return Math.abs(this.lots) * (rate * this.#sizeOfLot(priceTicks) + lotUnits);
  }

  /** What bears interest: a short position, or a long one's share of the borrowed cash. */
  owedAt(priceTicks: Ticks): Units {
    const value = this.terms.bearsInterest ? this.valueAt(priceTicks) : 0;
    if (value <= 0) return 0 - value;
    const gross = value + this.otherBorrowingUnits;
    return Math.max(0, gross - this.equityAt(priceTicks)) * (value / gross);
  }

  /** The most that can be bought (sign 1) or sold (-1), fees included. A position can always be closed. */
  affordableLots(sign: number, priceTicks: Ticks, feeMillionths: number, fees: FixedFees, tiedUnits: Units = 0): Lots {
    const { leverage, isLongOnly } = this.terms;
    if (sign < 0 && isLongOnly === true) return this.lots;
    const value = this.#sizeOfLot(priceTicks);
    const ofLot = this.exposureOfLot(priceTicks);
    const power = this.equityAt(priceTicks) * leverage;
    const room = power - this.otherExposureUnits - (sign * this.lots + this.dustLots) * ofLot - tiedUnits;
    const millionths = 1e6 * (ofLot / value) + (Math.max(0, feeMillionths) + (1e6 * fees.lotUnits) / value) * leverage;
    const lots = ((room - fees.orderUnits * leverage) * 1e6) / (value * millionths);
    const atLeastFee = fees.orderUnitsMin > 0 ? (room - fees.orderUnitsMin * leverage) / ofLot : lots;
    return Math.max(0, -sign * this.lots, Math.floor(Math.min(lots, atLeastFee)));
  }

  /** The last tick at which equity covers the maintenance margin: cash + lots * price = rate * |lots * price|. */
  get liquidationTicks(): Ticks {
    const { lots, terms } = this;
    const { rate, lotUnits } = terms.maintenance;
    const freeUnits = this.cashUnits + this.otherProfitUnits - this.otherMaintenanceUnits - Math.abs(lots) * lotUnits;
    const isBelowZero = freeUnits * lots > 0;
    const ticks = freeUnits / (((isBelowZero ? -rate : rate) * Math.abs(lots) - lots) * terms.tickLotUnits);
    return lots > 0 ? Math.ceil(ticks) : Math.floor(ticks);
  }

  /** @param lots negative for a sale @param priceTicks may lie between two ticks */
  trade(lots: Lots, priceTicks: number): void {
    const { tickLotUnits, converts, ownRateTicks } = this.terms;
    const { lots: before, costUnits } = this;
    const units = Math.round(lots * priceTicks * tickLotUnits);
    if (ownRateTicks !== undefined) this.rate = ownRateTicks / priceTicks;
    this.lots += lots;
    if (before * lots >= 0) this.costUnits += units;
    else
      this.costUnits =
        before * this.lots > 0 ? (costUnits * this.lots) / before : this.lots * priceTicks * tickLotUnits;
    this.pay(units);
    if (converts === "profit") this.#exchangedUnits += (this.costUnits - costUnits) * this.rate;
  }

  /** Makes dust of the position. @returns its lots */
  setDustAside(priceTicks: Ticks): Lots {
    const { lots } = this;
    assert(lots > 0, "dust is the rest of a long position");
    this.dustLots += lots;
    this.dustCostUnits += lots * priceTicks * this.terms.tickLotUnits;
    this.lots = 0;
    this.costUnits = 0;
    return lots;
  }

  pay(units: Units, rate: number = this.rate): void {
    assert(Number.isInteger(units), "money is paid in whole units");
    this.cashUnits -= units;
    this.#exchangedUnits -= units * rate;
  }

  /** A lot at a price of 0 or less is as much at risk as one as far above it. */
  #sizeOfLot(priceTicks: Ticks): Units {
    return Math.max(1, Math.abs(priceTicks)) * this.terms.tickLotUnits;
  }
}
