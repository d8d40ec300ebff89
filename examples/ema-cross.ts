import { defineAgent } from "tradeswarm/agents";

/** Long while the fast average of the closes is above the slow one, otherwise flat. */
export default defineAgent<{ fast?: number; slow?: number; qty?: string }>(({ market, parameters }) => {
  let [fast, slow] = [0, 0];
  return {
    onBar(agent, { close }) {
      fast += (close - fast) * (fast === 0 ? 1 : 2 / ((parameters.fast ?? 20) + 1));
      slow += (close - slow) * (slow === 0 ? 1 : 2 / ((parameters.slow ?? 50) + 1));
      const [held, qty] = [agent.position(market), parameters.qty ?? "1"];
      if (fast > slow && held === 0) agent.submit(market, { side: "buy", qty, orderType: "market" });
      if (fast < slow && held > 0) agent.submit(market, { side: "sell", qtyLots: held, orderType: "market" });
    },
  };
});
