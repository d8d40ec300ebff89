import type { Market, Quote } from "tradeswarm/agents";
import { defineAgent } from "tradeswarm/agents";

/** Swaps in its pool when the price there beats an order book's, and hedges at the book once the swap is mined. */
export default defineAgent<{ book: string; edgeBps: number; lotsMax: number; priorityFeeGwei: number }>(
  ({ market: pool, markets, parameters }) => {
    const book = markets.find(({ venue }) => venue === parameters.book);
    if (book === undefined) throw new Error(`there is no venue ${parameters.book}`);
    let quote: Quote | undefined;
    /** The markets in which an order is under way. */
    const busy = new Set<Market>();

    return {
      onStart(agent) {
        agent.subscribe(book);
        agent.subscribe(pool, { depth: "levels", mode: "snapshots", levels: 8, intervalNs: 1e9 });
      },
      onQuote(_agent, latest) {
        quote = latest;
      },
      onSnapshot(agent, { bids, asks }) {
        if (quote === undefined || quote.bidTicks === 0 || quote.askTicks === 0 || busy.size > 0) return;
        const unhedged = agent.position(pool) + agent.position(book);
        if (unhedged !== 0) {
          const [side, priceTicks] =
            unhedged > 0 ? (["sell", quote.bidTicks] as const) : (["buy", quote.askTicks] as const);
          busy.add(book);
          agent.submit(book, { side, priceTicks, qtyLots: Math.abs(unhedged), timeInForce: "IOC" });
          return;
        }
        const edgeTicks = Math.ceil((quote.bidTicks * parameters.edgeBps) / 10_000);
        const [buyTicks, sellTicks] = [quote.bidTicks - edgeTicks, quote.askTicks + edgeTicks];
        for (const [side, priceTicks, levels] of [
          ["buy", buyTicks, asks.filter((level) => level.priceTicks <= buyTicks)],
          ["sell", sellTicks, bids.filter((level) => level.priceTicks >= sellTicks)],
        ] as const) {
          const offered = levels.reduce((sum, { lots }) => sum + lots, 0);
          const qtyLots = Math.min(offered, parameters.lotsMax);
          if (qtyLots === 0) continue;
          busy.add(pool);
          agent.submit(pool, {
            side,
            priceTicks,
            qtyLots,
            timeInForce: "FOK",
            priorityFeeGwei: parameters.priorityFeeGwei,
          });
        }
      },
      onOrder(_agent, { market, leavesLots }) {
        if (leavesLots === 0) busy.delete(market);
      },
      onFill(_agent, { market, leavesLots }) {
        if (leavesLots === 0) busy.delete(market);
      },
    };
  },
);
