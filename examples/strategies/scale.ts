import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1h" };

/** Buys a fall in up to three parts, and sells the recovery in three. All distances are multiples of `step` per cent. */
export default defineAgent<{ oversold?: number; step?: number }>(({ market, indicators, parameters }) => {
  const { oversold = 35, step = 1 } = parameters;
  const rsi = indicators.rsi(5);
  const exits = {
    stopLoss: `${4 * step}%`,
    targets: [
      { at: `${step}%`, share: 0.5, thenStop: "entry" },
      { at: `${2 * step}%`, share: 0.25 },
    ],
    // The last quarter has no target, and leaves by the trailing stop.
    trail: `${step}%`,
    trailAfter: `${2 * step}%`,
    holdMax: "5d",
  };
  return {
    onBar(agent, { close }) {
      if (agent.orders.length > 0) return;
      const { qty, entries, entryPrice } = agent.holding(market);
      const hasFallen = close < entryPrice * (1 - step / 100);
      if (qty === 0 && rsi.value < oversold) agent.buy(market, { equity: "20%", exits, tag: "first" });
      // An addition shares the position's exits, which follow the new average price.
      else if (qty > 0 && entries < 3 && hasFallen) agent.buy(market, { equity: "20%", tag: "more" });
    },
  };
});
