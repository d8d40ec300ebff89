import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d" };

interface Settings {
  /** The members that plot a `forecast`, in which 10 is usual. */
  readonly of: readonly string[];
  readonly yearlyVolatility?: number;
  readonly daysPerYear?: number;
}

/** Turns the mean of some members' forecasts into one position, which is larger in a calm market. */
export default defineAgent<Settings>(({ market, indicators, parameters }) => {
  const { of, yearlyVolatility = 0.25, daysPerYear = 365 } = parameters;
  const forecasts = of.map((member) => indicators.column(`${member}.forecast`));
  const volatilityPercent = indicators.volatility(25);
  return {
    onBar(agent) {
      if (agent.isWarmingUp) return;
      const mean = forecasts.reduce((sum, { value }) => sum + value, 0) / forecasts.length;
      const usualShare = (100 * yearlyVolatility) / (volatilityPercent.value * Math.sqrt(daysPerYear));
      const share = Math.max(-1, Math.min(1, (usualShare * mean) / 10));
      agent.target({ [market.symbol]: share }, { tolerance: Math.min(0.1 * usualShare, 0.5) });
    },
  };
});
