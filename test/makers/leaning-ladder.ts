import { defineAgent } from "../../src/agents/define-agent.ts";

const QTY = 0.002;
const STEP = 2;

/** A maker of single orders, without the strategy layer. It leans with the book's imbalance, and against its inventory. */
export const leaningLadder = defineAgent(({ market }) => {
  const tick = Number(market.instrument.tick.text);
  let lastMid = 0;
  let variance = 1;
  return {
    onStart: (agent) => agent.subscribe(market, { depth: "levels", mode: "snapshots", levels: 10, intervalNs: 100e6 }),
    onSnapshot(agent, { bids, asks }) {
      if (bids.length === 0 || asks.length === 0) return agent.cancelAll(market);
      const bid = bids[0].priceTicks * tick;
      const ask = asks[0].priceTicks * tick;
      const mid = (bid + ask) / 2;
      if (lastMid > 0) variance += 0.01 * (10 * (mid - lastMid) ** 2 - variance);
      lastMid = mid;
      const sigma = Math.sqrt(variance);
      const [buying, selling] = [bids, asks].map((side) => side.reduce((sum, level) => sum + level.lots, 0));
      const held = agent.holding(market).qty / QTY;
      const fair = mid + (sigma * (buying - selling)) / (buying + selling) / 2 - 0.3 * sigma * held;
      const wanted = {
        buy: [0, 1, 2].map((level) => STEP * (Math.floor(Math.min(fair - sigma, bid) / STEP) - level)),
        sell: [0, 1, 2].map((level) => STEP * (Math.ceil(Math.max(fair + sigma, ask) / STEP) + level)),
      };
      for (const side of ["buy", "sell"] as const) {
        const resting = agent.orders.filter((order) => order.side === side);
        for (const { id, price = 0 } of resting) if (!wanted[side].includes(price)) agent.cancel(market, id);
        for (const price of wanted[side])
          if (!resting.some((order) => order.price === price))
            agent.submit(market, { side, qty: QTY, price, postOnly: "reject" });
      }
    },
  };
});
