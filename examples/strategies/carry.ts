import { defineAgent } from "tradeswarm/agents";

export const bars = { interval: "1h" };

const HOUR_MS = 3_600_000;

/** Cash-and-carry: holds a coin and is short its perpetual while shorts are paid. Past funding promises none to come. */
export default defineAgent<{ look?: number; costs?: number; days?: number; weight?: number; riseMax?: number }>(
  ({ markets, indicators, parameters: { look = 168, costs = 0.004, days = 21, weight = 0.4, riseMax = 0.3 } }) => {
    if (markets.length !== 2) throw new Error("carry needs one --symbol at two exchanges: spot, then its perpetual");
    const [spot, perp] = markets;
    const funding = indicators.sma(look, { source: indicators.fundingPaid({ market: perp }) });
    return {
      onStart(agent) {
        agent.hedge(spot, { in: perp, slippage: "0.2%", within: "10s" });
      },
      onBars(agent, [bar]) {
        if (agent.orders.length > 0) return;
        if (agent.holding(spot).qty === 0) {
          // One payment may stand for eight hours, even if the bars span less.
          const hours = Math.max(8, (look * (bar.closeMs - bar.openMs)) / HOUR_MS);
          const paidADay = (funding.value * look * 24) / hours;
          // `costs` are four fees of 0.1%: two legs, in and out. Funding must earn them back within `days`.
          if (paidADay * days > costs) agent.buy(spot, { value: weight * agent.equity, tag: "carry" });
        } else if (agent.holding(perp).gain < -riseMax) {
          // The coin's gain is no margin for the short. The next entry is cut to what the short's exchange has left.
          agent.close(spot, { tag: "rally" });
        } else if (funding.value < 0) agent.close(spot, { tag: "funding turned" });
      },
    };
  },
);
