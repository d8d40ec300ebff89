import { defineAgent, NS_PER_SECOND } from "tradeswarm/agents";

/** Buys and sells in turn with market orders, to try out a venue. It loses the spread on each round trip. */
export default defineAgent<{ lots: number; everySeconds: number }>(({ market, parameters }) => ({
  onStart: (agent) => {
    agent.setTimer(parameters.everySeconds * NS_PER_SECOND);
  },
  onTimer: (agent) => {
    const held = agent.position(market);
    if (held > 0) agent.submit(market, { side: "sell", qtyLots: held, orderType: "market" });
    else agent.submit(market, { side: "buy", qtyLots: parameters.lots, orderType: "market" });
    agent.setTimer(parameters.everySeconds * NS_PER_SECOND);
  },
}));
