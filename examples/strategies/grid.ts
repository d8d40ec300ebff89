import { defineAgent, type RunningAgent } from "tradeswarm/agents";

export const bars = { interval: "1m" };

/** Buys at steps below its first price, and offers each purchase a step higher. An order's tag is its level. */
export default defineAgent<{ step?: number; levels?: number; qty?: number }, { centre?: number }>(
  ({ market, parameters: { step = 0.01, levels = 5, qty = 0.01 } }) => {
    const place = (agent: RunningAgent<{ centre?: number }>, side: "buy" | "sell", level: number): void => {
      const price = (agent.state.centre ?? 0) * (1 + level * step);
      agent.submit(market, { side, qty, price, reduceOnly: side === "sell", tag: String(level) });
    };
    return {
      onBar(agent, { close }) {
        if (agent.isWarmingUp || agent.state.centre !== undefined) return;
        agent.state.centre = close;
        for (let level = 1; level <= levels; level++) place(agent, "buy", -level);
      },
      onFill(agent, { side, leavesQty, tag }) {
        if (tag === undefined || leavesQty > 0) return;
        if (side === "buy") place(agent, "sell", Number(tag) + 1);
        else place(agent, "buy", Number(tag) - 1);
      },
    };
  },
);
