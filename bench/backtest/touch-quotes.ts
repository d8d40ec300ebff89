import { defineAgent, NS_PER_SECOND } from "tradeswarm/agents";

const HELD_LOTS_MAX = 20;

/** Offers one lot at the best bid and the best ask, anew after each second. One lot cannot fill in part. */
export default defineAgent(({ market }) => ({
  onStart: (agent) => {
    agent.subscribe(market, { mode: "snapshots", intervalNs: NS_PER_SECOND });
  },
  onQuote: (agent, { bidTicks, askTicks }) => {
    if (agent.nowNs === 0) return;
    agent.cancelAll(market);
    const held = agent.position(market);
    const order = { qtyLots: 1, postOnly: "reject" } as const;
    if (held < HELD_LOTS_MAX) agent.submit(market, { ...order, side: "buy", priceTicks: bidTicks });
    if (held > -HELD_LOTS_MAX) agent.submit(market, { ...order, side: "sell", priceTicks: askTicks });
  },
}));
