import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d" };

/** The rule of examples/strategies/rotation.ts, with a column of own data in place of the rise. */
export default defineAgent<{ top?: number }, { month?: number }>(({ markets, indicators, parameters: { top = 3 } }) => {
  const scores = markets.map((market) => ({ symbol: market.symbol, score: indicators.column("score", { market }) }));
  return {
    onBars(agent, [{ closeMs }]) {
      const month = new Date(closeMs).getUTCMonth();
      if (agent.isWarmingUp || month === agent.state.month) return;
      agent.state.month = month;
      const late = new Set(agent.late);
      const best = scores
        .filter(({ symbol, score }) => score.isReady && !late.has(symbol))
        .sort((a, b) => b.score.value - a.score.value)
        .slice(0, top);
      agent.target(Object.fromEntries(best.map(({ symbol }) => [symbol, 0.95 / top])), { tolerance: 0.02 });
    },
  };
});
