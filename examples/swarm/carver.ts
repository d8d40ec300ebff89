// Carver's trend rule: the further a fast average is from a slow one, the larger the position, long or short.
//
// The numbers are from Robert Carver's code for his book "Systematic Trading", github.com/robcarver17/pysystemtrade:
//   systems/provided/futures_chapter15/futuresconfig.yaml (16 and 64 days, the scalar of 3.75, the cap of 20)
//   its introduction (a yearly volatility of 25%; the file above has 20%)
// Carver blends several such rules over many markets, and weights the volatility exponentially over 35 days.
// This is one rule, with a plain window of 25 days and a year of 365 trading days. It never holds more than its equity.
import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d" };

/** The scalar makes a forecast 10 on average. It belongs to the two lengths, so change them together. */
const USUAL_FORECAST = 10;
const FORECAST_MAX = 20;

interface Settings {
  readonly fastDays?: number;
  readonly slowDays?: number;
  readonly scalar?: number;
  readonly yearlyVolatility?: number;
  readonly daysPerYear?: number;
}

export default defineAgent<Settings>(({ market, indicators, parameters }) => {
  const { fastDays = 16, slowDays = 64, scalar = 3.75, yearlyVolatility = 0.25, daysPerYear = 365 } = parameters;
  const fast = indicators.ema(fastDays);
  const slow = indicators.ema(slowDays);
  const volatilityPercent = indicators.volatility(25);
  return {
    onBar(agent, { close }) {
      if (agent.isWarmingUp) return;
      const dailyVolatility = volatilityPercent.value / 100;
      const forecast = within((scalar * (fast.value - slow.value)) / (close * dailyVolatility), FORECAST_MAX);
      // With this share of its equity, the member would move as much as it aims to.
      const usualShare = yearlyVolatility / (dailyVolatility * Math.sqrt(daysPerYear));
      const share = within((usualShare * forecast) / USUAL_FORECAST, 1);
      agent.target({ [market.symbol]: share }, { tolerance: Math.min(0.1 * usualShare, 0.5) });
    },
  };
});

function within(value: number, bound: number): number {
  return Math.max(-bound, Math.min(bound, value));
}
