import { defineAgent } from "tradeswarm/agents";
import { LadderRule } from "./ladder-rule.ts";

export const books = { every: "100ms", levels: 10 };

const QTY = 0.002;

/** States the same ladder with `agent.quote`. */
export default defineAgent(({ market }) => {
  const rule = new LadderRule(100);
  return {
    onBook(agent) {
      const { bid, ask, bids, asks } = agent.book(market);
      const imbalance = (qtyOf(bids) - qtyOf(asks)) / (qtyOf(bids) + qtyOf(asks));
      const { buy, sell } = rule.prices(bid, ask, imbalance, agent.holding(market).qty / QTY);
      agent.quote(market, { bids: buy.map(levelAt), asks: sell.map(levelAt), tolerance: "0bp" });
    },
  };
});

function levelAt(price: number): { price: number; qty: number } {
  return { price, qty: QTY };
}

function qtyOf(levels: readonly { readonly qty: number }[]): number {
  return levels.reduce((sum, { qty }) => sum + qty, 0);
}
