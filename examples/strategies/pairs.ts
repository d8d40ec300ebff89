import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1h", warmUp: 50 };

/** When the ratio of two prices is far from its mean, sells the dear one short and buys the cheap one until it is back. */
export default defineAgent<{ length?: number; z?: number; weight?: number }>(
  ({ markets: [a, b], parameters: { length = 20, z = 1.5, weight = 0.2 } }) => ({
    onBars(agent, closed) {
      if (closed.length < 2) return;
      const others = new Map(agent.history(b, length).map(({ closeMs, close }) => [closeMs, close]));
      const ratios = agent
        .history(a, length)
        .flatMap(({ closeMs, close }) => close / (others.get(closeMs) ?? NaN) || []);
      const mean = ratios.reduce((sum, ratio) => sum + ratio, 0) / ratios.length;
      const variance = ratios.reduce((sum, ratio) => sum + (ratio - mean) ** 2, 0) / ratios.length;
      const score = (ratios[ratios.length - 1] - mean) / Math.sqrt(variance);
      const [{ qty }, side] = [agent.holding(a), -Math.sign(score)];
      agent.plot("score", score);
      if (qty === 0 && Math.abs(score) > z)
        agent.target({ [a.symbol]: side * weight, [b.symbol]: -side * weight }, { tag: "apart", late: "skip" });
      else if (qty * score > 0) agent.target({}, { tag: "together" });
    },
  }),
);
