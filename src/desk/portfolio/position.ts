import type { Lots, Ticks } from "../../core/units.ts";
import type { Listed } from "../../model/listing.ts";
import { AverageCost } from "./average-cost.ts";
import { FifoLots } from "./fifo-lots.ts";
import type { PositionState } from "../model/entries/portfolio-entry.ts";

/** How realized profit is counted where only a part of a position is closed. */
export type CostBasis = "average" | "fifo";

/**
 * A position in one instrument, and its profit before fees and funding. Amounts are bigints in the quote asset's
 * smallest unit.
 */
export class Position {
  readonly listed: Listed;
  readonly average = new AverageCost();
  readonly fifo = new FifoLots();
  /** Received less paid in all trades. */
  cashUnits = 0n;

  constructor(listed: Listed) {
    this.listed = listed;
  }

  /** The average entry price, without fees; 0 when flat. */
  get averageTicks(): number {
    return this.lots === 0 ? 0 : Number(this.average.costUnits) / Math.abs(this.lots) / this.listed.tickLotUnits;
  }

  /** Negative when short. */
  get lots(): Lots {
    return this.average.lots;
  }

  /** Counts a trade of so many lots, negative for a sale. */
  trade(lots: Lots, priceTicks: Ticks): void {
    const unitsOfLot = this.#unitsOfLot(priceTicks);
    this.average.trade(lots, unitsOfLot);
    this.fifo.trade(lots, unitsOfLot);
    this.cashUnits -= BigInt(lots) * unitsOfLot;
  }

  /** A split adds or takes so many lots, and leaves the cost as it is. Its purchases count as one from then on. */
  split(addedLots: Lots): void {
    const lots = this.lots + addedLots;
    if (lots * this.lots <= 0) return this.trade(addedLots, 0);
    const { realizedUnits, costUnits } = this.fifo;
    this.fifo.restore(lots, { realizedUnits, parts: [[Math.abs(lots), costUnits]] });
    this.average.lots = lots;
  }

  get hasTraded(): boolean {
    return this.lots !== 0 || this.cashUnits !== 0n;
  }

  get state(): PositionState {
    const { costUnits, realizedUnits } = this.average;
    return { lots: this.lots, cashUnits: this.cashUnits, average: { costUnits, realizedUnits }, fifo: this.fifo.state };
  }

  restore({ lots, cashUnits, average, fifo }: PositionState): void {
    this.cashUnits = cashUnits;
    Object.assign(this.average, { lots, ...average });
    this.fifo.restore(lots, fifo);
  }

  realizedUnits(basis: CostBasis): bigint {
    return basis === "average" ? this.average.realizedUnits : this.fifo.realizedUnits;
  }

  /** The unrealized profit at this price. */
  unrealizedUnits(basis: CostBasis, markTicks: Ticks): bigint {
    return this.profitUnits(markTicks) - this.realizedUnits(basis);
  }

  /** Realized plus unrealized profit, the same under any cost basis: net cash flow plus the position's value. */
  profitUnits(markTicks: Ticks): bigint {
    return this.cashUnits + this.valueUnits(markTicks);
  }

  /** Negative when short. */
  valueUnits(markTicks: Ticks): bigint {
    return BigInt(this.lots) * this.#unitsOfLot(markTicks);
  }

  #unitsOfLot(priceTicks: Ticks): bigint {
    return BigInt(priceTicks) * BigInt(this.listed.tickLotUnits);
  }
}
