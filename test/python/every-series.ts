import { defineAgent } from "../../src/agents/define-agent.ts";
import { onBarsOf } from "../../src/agents/strategy/declared-agent.ts";

export const SERIES_PRICES = {
  closes: {
    A: [99, 98, 97, 99, 98, 97, 99, 98, 97, 96, 95, 104, 106, 96, 95, 105, 104],
    B: [50, 51, 50, 49, 50, 51, 50, 50, 50, 50, 50, 51, 50, 49, 50, 51, 50],
  },
  past: 8,
};

/** The twin of every_series.py. */
export const everySeries = onBarsOf(
  defineAgent<object, { gaps?: number[] }>(({ market, indicators }) => {
    const lead = indicators.price({ market: "B", source: "hl2" });
    const ratio = indicators.series("ratio", (bar) => bar.close / lead.previous.value);
    const bands = indicators.bollinger(2, 1, { source: ratio, sample: true });
    const roof = indicators.sma(2, { source: bands.line("upper") });
    return {
      onBar(agent, { fundingRate = 0 }) {
        if (agent.isWarmingUp) return;
        const gap = 2 * roof.value - bands.ago(2).lower + agent.history("B", 1)[0].close + fundingRate;
        (agent.state.gaps ??= []).push(gap);
        agent.plot("gap", gap);
        agent.plot("roof", roof);
        if (ratio.crossedAbove(bands)) agent.buy(market, { qty: 1 });
        else if (ratio.crossedBelow(2)) agent.close(market);
      },
    };
  }),
  { watch: ["B"], preload: 4 },
);
