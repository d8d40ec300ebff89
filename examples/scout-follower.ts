import { defineAgent, messageType, type Quote } from "tradeswarm/agents";

/** What agents of the kind `informant` send. */
const ESTIMATE = messageType<{ valueTicks: number }>("estimate", (content) =>
  Number.isFinite((content as { valueTicks?: unknown } | null)?.valueTicks) ? undefined : "expected valueTicks",
);

/** Buys as soon as a scout values the instrument above the ask, and sells when one values it below the bid. */
export default defineAgent<{ lots?: number; lotsMax?: number; edgeTicks?: number }>(({ market, parameters }) => {
  let quote: Quote | undefined;
  return {
    onStart: (agent) => agent.subscribe(market),
    onQuote: (_agent, latest) => void (quote = latest),
    onPeerMessage: (agent, message) => {
      const { lots = 20, lotsMax = 20, edgeTicks = 5 } = parameters;
      const estimate = ESTIMATE.read(agent, message);
      if (estimate === undefined || quote === undefined || agent.orders.length > 0) return;
      const { bidTicks, askTicks } = quote;
      const heldLots = agent.position(market);
      if (askTicks > 0 && estimate.valueTicks > askTicks + edgeTicks && heldLots + lots <= lotsMax)
        agent.submit(market, { side: "buy", qtyLots: lots, priceTicks: askTicks, timeInForce: "IOC" });
      else if (estimate.valueTicks < bidTicks - edgeTicks && heldLots - lots >= -lotsMax)
        agent.submit(market, { side: "sell", qtyLots: lots, priceTicks: bidTicks, timeInForce: "IOC" });
    },
  };
});
