import { TRADES_MAX } from "../../desk/model/entries/saved-strategy.ts";
import type { TradeResult } from "../../desk/model/trade-result.ts";
import type { RoundTrip } from "../../results/performance/track-record.ts";
import type { BarFill } from "../bars/bar-order.ts";

/** One market's rows of `trades.csv`, as its strategy knows them: a position that was rolled is one trade. */
export class ClosedTrades {
  /** The latest ones, oldest first. */
  readonly results: TradeResult[] = [];
  #count = 0;
  /** The fills that the strategy hears of. Each has its place among them as its `tradeId`. */
  #toldFills = 0;
  /** The sums of the open position's rows so far. */
  #net = 0;
  #funding = 0;
  #dividends = 0;

  /** @param row the one that the fill has ended, if any */
  onFill(exit: BarFill["exit"], row: RoundTrip | undefined): void {
    if (exit !== "roll" && exit !== "split") this.#toldFills++;
    if (row === undefined) return;
    this.#net += row.profit;
    this.#funding += row.funding;
    this.#dividends += row.dividends ?? 0;
    if (exit === "roll") return;
    const closedBy = exit === "split" ? "" : String(this.#toldFills);
    const result = { id: ++this.#count, closedBy, net: this.#net, funding: this.#funding, dividends: this.#dividends };
    if (this.results.push(result) > 2 * TRADES_MAX) this.results.splice(0, TRADES_MAX);
    this.#net = 0;
    this.#funding = 0;
    this.#dividends = 0;
  }
}
