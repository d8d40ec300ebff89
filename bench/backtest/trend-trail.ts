import { defineAgent } from "tradeswarm/agents";

/** Buys a breakout in the trend of a longer interval, and leaves by a trailing stop. Earlier releases can run it too. */
export default defineAgent<{ longer?: string; value?: number }>(
  ({ market, indicators, parameters: { longer = "1w", value = 2_000 } }) => {
    const channel = indicators.donchian(50);
    const trend = indicators.ema(10, { interval: longer });
    const atr = indicators.atr(14);
    return {
      onBar(agent, { close }) {
        if (close <= channel.previous.upper || close <= trend.value || agent.holding(market).qty !== 0) return;
        if (agent.orders.length > 0) return;
        agent.submit(market, { side: "buy", orderType: "market", qty: value / close, exits: { trail: 4 * atr.value } });
      },
    };
  },
);
