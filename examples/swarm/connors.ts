// Connors' RSI(2): above the average of 200 days, buy when the RSI of two days closes below 5.
// Sell when the price closes above its average of five days. There is no stop.
//
// The rule is from Larry Connors, "Short Term Trading Strategies That Work" (2008), chapter 9, as told at
//   moshferatu.dev/moshferatu/ninjatrader, strategies/2-period-rsi/README.md
// Connors trades funds of shares such as SPY, at the close. This trades at the next price, with all its equity.
import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1d" };

interface Settings {
  readonly oversold?: number;
  readonly trendDays?: number;
  readonly exitDays?: number;
}

export default defineAgent<Settings>(({ market, indicators, parameters }) => {
  const { oversold = 5, trendDays = 200, exitDays = 5 } = parameters;
  const rsi = indicators.rsi(2);
  const trend = indicators.sma(trendDays);
  const recent = indicators.sma(exitDays);
  return {
    onBar(agent, { close }) {
      const { qty } = agent.holding(market);
      if (qty === 0 && close > trend.value && rsi.value < oversold) agent.target({ [market.symbol]: 1 });
      else if (qty > 0 && close > recent.value) agent.close(market);
    },
  };
});
