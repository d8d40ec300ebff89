import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d" };

/** Holds while the fast average is above the slow one. */
export default defineAgent<{ fast?: number; slow?: number }>(({ market, indicators, parameters }) => {
  const fast = indicators.sma(parameters.fast ?? 20);
  const slow = indicators.sma(parameters.slow ?? 50);
  return {
    onBar(agent) {
      const { qty } = agent.holding(market);
      if (qty === 0 && fast.value > slow.value) agent.buy(market, { equity: "50%" });
      else if (qty > 0 && fast.value < slow.value) agent.close(market);
    },
  };
});
