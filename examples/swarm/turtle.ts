// The Turtles' System 2: enter at a breakout of 55 days, and leave at one of 20 days the other way.
// One unit gains or loses 1% of the equity on an average day's range, and its stop is two such ranges away.
//
// The numbers are those of the Original Turtle Trading Rules, as told at
//   turtelli.com/articles/55-day-breakout-strategy (entry, exit and stop)
//   currencytradermag.com, "Volatility: The meaning of N" (the range and the unit)
// The Turtles traded during the day, added further units, and held many markets. This decides at the close,
// holds one unit, and measures its stop from that close.
import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d" };

interface Settings {
  readonly entryDays?: number;
  readonly exitDays?: number;
  readonly rangeDays?: number;
  readonly stopRanges?: number;
  readonly unitRisk?: number;
}

export default defineAgent<Settings>(({ market, indicators, parameters }) => {
  const { entryDays = 55, exitDays = 20, rangeDays = 20, stopRanges = 2, unitRisk = 0.01 } = parameters;
  const entry = indicators.donchian(entryDays);
  const exit = indicators.donchian(exitDays);
  const range = indicators.atr(rangeDays);
  return {
    onBar(agent, { close }) {
      // `previous` is the channel without today, which the close has to break.
      const { qty } = agent.holding(market);
      if (qty > 0 && close < exit.previous.lower) agent.close(market);
      if (qty < 0 && close > exit.previous.upper) agent.close(market);
      if (qty !== 0) return;

      const unit = (unitRisk * agent.equity) / range.value;
      const stopDistance = stopRanges * range.value;
      if (close > entry.previous.upper) agent.buy(market, { qty: unit, exits: { stopPrice: close - stopDistance } });
      if (close < entry.previous.lower) agent.sell(market, { qty: unit, exits: { stopPrice: close + stopDistance } });
    },
  };
});
