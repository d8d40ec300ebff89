import { defineAgent } from "tradeswarm/agents";

export const bars = {};

/** Buys once, and never sells. */
export default defineAgent(({ market }) => ({
  onBar(agent) {
    if (agent.holding(market).qty === 0 && agent.orders.length === 0) agent.buy(market, { equity: "95%" });
  },
}));
