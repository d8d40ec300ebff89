import { gainAt } from "../../desk/model/trade-record.ts";
import { noteGain, type Position } from "../../results/performance/round-trips.ts";
import type { Row } from "../engine/bar-cursor.ts";

/**
 * Counts each row's prices toward the run-up and drawdown of an instrument's open trade. A row does not say whether an
 * extreme came before or after a fill inside of it, so such an extreme counts only as far as it is certain.
 */
export class TradeExtremes {
  /** Undefined while flat. */
  trade: Position | undefined;
  /** The row that is being traded through; NaN before its opening is done. */
  #open = NaN;
  #high = NaN;
  #low = NaN;
  /** The last fill inside of that row; NaN if there was none. */
  #fillPrice = NaN;
  /** The mildest gains at the row's high and low, over all sizes that the trade has had in the row. */
  #gainAtHigh = NaN;
  #gainAtLow = NaN;

  /** The fills at a row's opening are done. A second call in one row changes nothing. */
  enterRow(row: Row, pointValue: number | undefined): void {
    if (!Number.isNaN(this.#open)) return;
    this.#open = row.open;
    this.#high = row.high;
    this.#low = row.low;
    const { trade } = this;
    if (trade === undefined) return;
    noteGain(trade, gainAt(trade, this.#open, pointValue));
    this.#gainAtHigh = gainAt(trade, this.#high, pointValue);
    this.#gainAtLow = gainAt(trade, this.#low, pointValue);
  }

  /** @param trade what is open after the fill @param price the market's, without slippage */
  onFill(trade: Position | undefined, price: number, pointValue: number | undefined): void {
    const goesOn = trade !== undefined && trade === this.trade;
    this.trade = trade;
    if (Number.isNaN(this.#open)) return;
    this.#fillPrice = price;
    this.#gainAtHigh = goesOn ? milder(this.#gainAtHigh, gainAt(trade, this.#high, pointValue)) : 0;
    this.#gainAtLow = goesOn ? milder(this.#gainAtLow, gainAt(trade, this.#low, pointValue)) : 0;
  }

  /** The price has arrived at the row's close. A row without orders needs no other call. */
  leaveRow(row: Pick<Row, "high" | "low" | "close">, pointValue: number | undefined): void {
    const { trade } = this;
    if (trade !== undefined) {
      // An order fills when its price is first reached, so the extreme beyond it came later.
      const isHighInDoubt = this.#fillPrice <= this.#open;
      const isLowInDoubt = this.#fillPrice >= this.#open;
      noteGain(trade, isHighInDoubt ? this.#gainAtHigh : gainAt(trade, row.high, pointValue));
      noteGain(trade, isLowInDoubt ? this.#gainAtLow : gainAt(trade, row.low, pointValue));
      if (isHighInDoubt || isLowInDoubt) noteGain(trade, gainAt(trade, row.close, pointValue));
    }
    this.#open = NaN;
    this.#fillPrice = NaN;
  }
}

/** The gain or loss that both amounts reach. */
function milder(one: number, other: number): number {
  if (one * other <= 0) return 0;
  return Math.abs(one) < Math.abs(other) ? one : other;
}
