import { defineAgent } from "tradeswarm/agents";

/** Long one unit while the fast average is above the slow one, by more than two programs may differ in rounding. */
export default defineAgent<{ fast?: number; slow?: number }>(
  ({ market, indicators, parameters: { fast = 20, slow = 50 } }) => {
    const [fastSma, slowSma] = [indicators.sma(fast), indicators.sma(slow)];
    let isLong = false;
    return {
      onBar(agent) {
        if (isLong === fastSma.value > slowSma.value + 1e-6 || agent.isWarmingUp) return;
        isLong = !isLong;
        agent.submit(market, { side: isLong ? "buy" : "sell", qty: "1", orderType: "market" });
      },
    };
  },
);
