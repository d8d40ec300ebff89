import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1h" };

/** Buys a dip below the lower band and above the longer trend less `slack`. It leaves at the upper band, or by its stop. */
export default defineAgent<{ length?: number; width?: number; oversold?: number; slow?: string; slack?: number }>(
  ({ market, indicators, parameters: { length = 20, width = 2, oversold = 35, slow = "1d", slack = 0 } }) => {
    const rsi = indicators.rsi(14);
    const atr = indicators.atr(14);
    const bands = indicators.bollinger(length, width);
    const trend = indicators.sma(20, { interval: slow });
    return {
      onBar(agent, { close }) {
        const { qty, entryPrice, stopPrice = 0 } = agent.holding(market);
        agent.plot("rsi", rsi.value);
        if (qty === 0 && rsi.value < oversold && close < bands.lower && close > (1 - slack) * trend.value) {
          const exits = { stopPrice: close - 3 * atr.value };
          agent.buy(market, { equity: "50%", exits, tag: "dip" });
        } else if (qty > 0 && close > bands.upper) agent.close(market, { tag: "upper band" });
        else if (qty > 0 && close > entryPrice + 2 * atr.value && stopPrice < entryPrice - atr.value)
          agent.setExits(market, { stopPrice: entryPrice });
      },
    };
  },
);
