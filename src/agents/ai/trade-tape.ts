import type { Nanos } from "../../core/units.ts";
import { NS_PER_SECOND } from "../../core/units.ts";
import type { Trade } from "../port.ts";

/** The longest window that can be summed. */
const SECONDS_KEPT = 900;
const LATEST_KEPT = 10;

export interface TradeSum {
  count: number;
  lots: number;
  boughtLots: number;
  soldLots: number;
  tickLots: number;
}

/** A market's public trades, summed by the second, so that memory does not grow with their number. */
export class TradeTape {
  readonly latest: (Trade & { readonly atNs: Nanos })[] = [];
  readonly #seconds: (TradeSum & { readonly second: number })[] = [];

  add(trade: Trade, atNs: Nanos): void {
    if (this.latest.push({ ...trade, atNs }) > LATEST_KEPT) this.latest.shift();
    const second = Math.floor(atNs / NS_PER_SECOND);
    if (this.#seconds.at(-1)?.second !== second && this.#seconds.push({ second, ...noTrades() }) > SECONDS_KEPT)
      this.#seconds.shift();
    const sum = this.#seconds[this.#seconds.length - 1];
    sum.count++;
    sum.lots += trade.qtyLots;
    sum.tickLots += trade.qtyLots * trade.priceTicks;
    if (trade.side !== "none") sum[trade.side === "buy" ? "boughtLots" : "soldLots"] += trade.qtyLots;
  }

  since(fromNs: Nanos): TradeSum {
    const total = noTrades();
    for (const sum of this.#seconds) {
      if (sum.second * NS_PER_SECOND < fromNs) continue;
      for (const key of ["count", "lots", "boughtLots", "soldLots", "tickLots"] as const) total[key] += sum[key];
    }
    return total;
  }
}

function noTrades(): TradeSum {
  return { count: 0, lots: 0, boughtLots: 0, soldLots: 0, tickLots: 0 };
}
