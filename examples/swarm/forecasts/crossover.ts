import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d" };

interface Settings {
  readonly fastDays?: number;
  readonly slowDays?: number;
  readonly scalar?: number;
}

/** Plots the gap between two averages as a forecast from -20 to 20, in which 10 is usual. It never trades. */
export default defineAgent<Settings>(({ indicators, parameters }) => {
  const { fastDays = 16, slowDays = 64, scalar = 3.75 } = parameters;
  const fast = indicators.ema(fastDays);
  const slow = indicators.ema(slowDays);
  const volatilityPercent = indicators.volatility(25);
  return {
    onBar(agent, { close }) {
      const forecast = (100 * scalar * (fast.value - slow.value)) / (close * volatilityPercent.value);
      agent.plot("forecast", Math.max(-20, Math.min(20, forecast)));
    },
  };
});
