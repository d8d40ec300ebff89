import { defineBridgeAgent } from "tradeswarm/chain";

/** Buys WETH where it is cheap and sells it where it is dear, and evens out both tokens over the bridge. */
export default defineBridgeAgent<{ qty?: number; gainMin?: number }>(({ chains, limits, parameters }) => {
  const { qty = 4, gainMin = 40 } = parameters;
  return {
    onBlock(agent) {
      if (agent.pendingTrades.length > 0) return;
      const [cheap, dear] = chains.toSorted((a, b) => agent.price(a) - agent.price(b));
      const cost = agent.quote({ chain: cheap, side: "buy", qty }) ?? Infinity;
      const proceeds = agent.quote({ chain: dear, side: "sell", qty }) ?? 0;
      if (agent.phase === "trading" && proceeds - cost >= gainMin && agent.free(dear).WETH >= qty) {
        if (agent.buy(cheap, { qty }).refused === undefined) agent.sell(dear, { qty });
        return;
      }

      for (const token of ["WETH", "USDC"] as const) {
        if (agent.openTransfers.some((transfer) => transfer.token === token)) continue;
        const [to, from] = chains.toSorted((a, b) => agent.free(a)[token] - agent.free(b)[token]);
        const surplus = (agent.free(from)[token] - agent.free(to)[token]) / 2;
        const amount = Math.min(surplus, agent.bridgeFree(to)[token]);
        const worth = token === "WETH" ? amount * agent.price(from) : amount;
        if (worth >= limits.transferMin) agent.transfer({ token, from, amount });
      }
    },
    onTransfer(agent, { id, outcome }) {
      agent.log(`transfer ${id}: ${outcome}`);
    },
  };
});
