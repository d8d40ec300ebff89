import { laterNs } from "../../core/instants.ts";
import type { Lots, Nanos } from "../../core/units.ts";
import type { BookedTrade } from "../model/entries/portfolio-entry.ts";
import { TRADES_MAX } from "../model/entries/saved-strategy.ts";
import { addEntry, addExit, heldCostOf, netProfit, newTrade, resumeTrade } from "../model/trade-record.ts";
import type { TradeResult } from "../model/trade-result.ts";

/** A change of an agent's position. Money is in whole units of the quote asset. */
export interface BookedStep {
  readonly atNs: Nanos;
  /** Negative for a sale. */
  readonly lots: Lots;
  /** The position afterwards. */
  readonly heldLots: Lots;
  readonly lotPrice: number;
  readonly lotFee: number;
  readonly tradeId: string;
  /** Whether the lots have gone as a fee or as dust, and not in an exit. */
  readonly isCrumb?: boolean | undefined;
}

/**
 * One agent's latest trades in one market, from flat to flat. It follows the books, so it also knows what the strategy is
 * never told: the price of a flatten, or funding that is listed after its trade has ended.
 */
export class TradeResults {
  /** Oldest first. The last one may be open. */
  readonly trades: BookedTrade[];

  /** @param heldLots the position at the time of these trades */
  constructor(trades: readonly BookedTrade[] = [], heldLots: Lots = 0) {
    this.trades = trades.map((trade) => withRecord(structuredClone(trade), heldLots));
  }

  get closed(): TradeResult[] {
    return this.trades.flatMap(({ closedNs, closedBy = "", gain, funding }) =>
      closedNs === undefined
        ? []
        : { id: closedNs, closedBy, net: gain === undefined ? undefined : gain - funding, funding, dividends: 0 },
    );
  }

  /** See `heldCostOf`. Undefined unless a trade is open whose entries are all known. */
  get heldCost(): number | undefined {
    const record = this.trades.at(-1)?.record;
    return record && heldCostOf(record);
  }

  add(step: BookedStep): void {
    const { atNs, lots, heldLots, lotPrice, lotFee, tradeId, isCrumb } = step;
    const beforeLots = heldLots - lots;
    if (beforeLots * heldLots < 0) {
      this.add({ ...step, lots: 0 - beforeLots, heldLots: 0 });
      return this.add({ ...step, lots: heldLots });
    }
    if (beforeLots === 0) this.trades.push({ openedNs: atNs, funding: 0, record: newTrade(lots > 0) });
    const trade = this.#open();
    const { record } = trade;
    if (record !== undefined) {
      // The exchange may have changed the size of a lot since the entry.
      record.heldQty = Math.abs(beforeLots);
      const fill = { price: lotPrice, qty: Math.abs(lots), fee: Math.abs(lots) * lotFee };
      if (lots * beforeLots < 0) addExit(record, fill, isCrumb);
      else addEntry(record, fill);
    }
    if (heldLots !== 0) return;
    if (record !== undefined) trade.gain = netProfit(record) + record.funding;
    delete trade.record;
    // The time names the trade, so no two may share one.
    trade.closedNs = Math.max(atNs, laterNs(this.trades.at(-2)?.closedNs ?? 0));
    trade.closedBy = tradeId;
    if (this.trades.length > TRADES_MAX) this.trades.shift();
  }

  /** Charges the trade that was open at a time. @param amount in the quote asset, of which 1 has that worth */
  payFunding(amount: number, quoteWorth: number, atNs: Nanos): void {
    const trade = this.trades.length === 0 ? this.#open() : this.at(atNs);
    if (trade === undefined) return;
    trade.funding += amount * quoteWorth;
    if (trade.record !== undefined) trade.record.funding += amount;
  }

  /** The last trade that had been opened by a time. */
  at(timeNs: Nanos): BookedTrade | undefined {
    return this.trades.findLast(({ openedNs }) => openedNs <= timeNs);
  }

  /** A position from an earlier release has no trade here yet, and what it has cost is unknown. */
  #open(): BookedTrade {
    if (this.trades.length === 0 || this.trades.at(-1)?.closedNs !== undefined)
      this.trades.push({ openedNs: this.trades.at(-1)?.closedNs ?? 0, funding: 0 });
    return this.trades[this.trades.length - 1];
  }
}

/** Release 0.4.0 stored two sums in place of an open trade's record. */
function withRecord({ heldCost, ...trade }: BookedTrade, heldLots: Lots): BookedTrade {
  const { gain, ...open } = trade;
  if (heldCost === undefined || gain === undefined || trade.closedNs !== undefined) return trade;
  if (heldLots === 0) return open;
  const record = newTrade(heldLots > 0);
  addEntry(record, { price: heldCost / heldLots, qty: Math.abs(heldLots), fee: 0 });
  resumeTrade(record, { heldCost, realised: gain + heldCost });
  return { ...open, record };
}
