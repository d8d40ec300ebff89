import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1h" };

/** The example `dip.ts` as release 2c63eb4 had it, so that both can run the same file. */
export default defineAgent<{ oversold?: number; share?: number }>(
  ({ market, indicators, parameters: { oversold = 35, share = 0.25 } }) => {
    const rsi = indicators.rsi(5);
    const atr = indicators.atr(14);
    return {
      onBar(agent, { close }) {
        agent.plot("range %", (100 * atr.value) / close);
        const { qty } = agent.holding(market);
        if (qty === 0 && rsi.value < oversold && agent.orders.length === 0) {
          agent.submit(market, {
            side: "buy",
            orderType: "market",
            qty: (share * agent.equity) / close,
            exits: { stopPrice: close - 4 * atr.value, profitPrice: close + 4 * atr.value },
            tag: "dip",
          });
        } else if (qty > 0 && rsi.value > 85) agent.close(market, { tag: "recovered" });
      },
    };
  },
);
